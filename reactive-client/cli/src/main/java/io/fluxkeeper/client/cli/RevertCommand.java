package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.past.RevertWriter;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.RevertStep;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Mono;

@Command(
        name = "revert",
        sortOptions = false,
        description = {
            "Puts a subtree back as it was, after a preview.",
            "On a terminal, it asks first. Otherwise it needs --yes or --confirm, and exits with 1 without them.",
            ""
        })
final class RevertCommand extends ServiceCommand {
    private static final String REOPEN = "--reopen";

    /** The mutually exclusive answers to the preview. */
    private static final class Answer {
        @Option(
                names = {"-y", "--yes"},
                order = 2,
                description = "Revert without asking.")
        private boolean yes;

        @Option(
                names = "--confirm",
                order = 3,
                paramLabel = "CODE",
                description = "Revert only if the plan is still that of the preview that printed this code.")
        private @Nullable String code;

        @Option(names = "--dry-run", order = 4, description = "Only print the preview, and exit with 0.")
        private boolean dryRun;
    }

    @Option(
            names = "--to",
            order = 0,
            paramLabel = PastPoint.LABEL,
            converter = PastPointConverter.class,
            description = "The point to go back to: " + PastPoint.FORMS + ".")
    private @Nullable PastPoint to;

    @Option(
            names = "--undelete",
            order = 1,
            description = "Instead of --to: go back to just before PATH was last deleted.")
    private boolean undelete;

    @ArgGroup
    private Answer answer = new Answer();

    @Option(
            names = REOPEN,
            order = 5,
            description = "Restore ACLs exactly, even if that grants permissions that were taken away since.")
    private boolean reopen;

    @Option(names = "--all", order = 6, description = "List every step of the preview.")
    private boolean all;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree, which may have been deleted.")
    private ZnodePath path = ZnodePath.ROOT;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        if (undelete == (to != null)) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "exactly one of --to and --undelete is required");
        }
        Console console = environment().console();
        Prompt prompt = environment().root().prompt();
        boolean mayWrite = answer.yes || answer.code != null || prompt != null && !answer.dryRun;
        FluxkeeperClient client = mayWrite ? service.forWrites() : service.forReads();
        Revert revert;
        try {
            Mono<PointInTime> point = to == null ? beforeDeletion(client) : Mono.just(to.point());
            revert = service.awaitEnd(point.flatMap(at -> client.asOf(at).previewRevert(path.value(), reopen)));
        } catch (FluxkeeperException failure) {
            if (!Failures.hasCode(failure, ErrorCode.INVALID_ACL)) {
                throw failure;
            }
            console.printError(Failures.describe(failure).replace("the option to reopen znodes", REOPEN));
            return Cli.REFUSED;
        }
        Zxid previewed = client.lastSeen();
        printPreview(service, revert);
        if (revert.transactions() == 0) {
            return Cli.OK;
        }
        if (answer.dryRun) {
            printConfirmCommand(revert, "to apply this plan");
            return Cli.OK;
        }
        return isConfirmed(revert, prompt) ? apply(service, revert, previewed) : Cli.REFUSED;
    }

    private Mono<PointInTime> beforeDeletion(FluxkeeperClient client) {
        return client.raw()
                .beforeDeletion(path.value(), new PastPointConverter().now())
                .switchIfEmpty(Mono.error(() -> new NoNodeException(ServerReply.Refused.at(
                        Zxid.ZERO,
                        ErrorCode.NO_NODE,
                        path.value(),
                        "found no deletion of " + path + " in its past; name a point with --to"))));
    }

    /** A recursive delete may take many transactions, and history shows only the last, so users tend to pick a zxid among them. */
    private void warnIfAmidDeletion(BlockingClient service, Revert revert) throws InterruptedException {
        Zxid at = revert.at().zxid();
        if (undelete || at == null) {
            return;
        }
        long before = service.awaitEnd(service.forReads()
                .asOf(RevertWriter.before(at))
                .entries(path.value(), PastEntries.ALL_LEVELS, false)
                .count()
                .onErrorReturn(RefusedException.class, 0L)); // the path or its past may begin at that very point
        if (before > revert.steps().size()) {
            environment()
                    .console()
                    .printError(
                            "WARNING: transaction " + at + " deleted "
                                    + OutputFormat.znodes(
                                            before - revert.steps().size()) + " in " + path
                                    + ", which this revert does not restore. To go back to before the whole deletion, use --undelete instead of --to");
        }
    }

    private void printPreview(BlockingClient service, Revert revert) throws InterruptedException {
        RevertPreview preview = new RevertPreview(path, revert);
        if (revert.steps().isEmpty()) {
            if (service.awaitNullable(service.forReads().raw().exists(path.value())) == null) {
                warnIfAmidDeletion(service, revert);
            }
            PastEntries.requireExists(service, path);
            print(
                    () -> "Nothing to revert: " + path + " is as it was at " + PastPoint.describe(revert.at()) + ".",
                    preview::json);
            return;
        }
        if (environment().json()) {
            revert.steps().forEach(step -> print(() -> "", () -> RevertPreview.json(step)));
        }
        printLines(() -> preview.lines(all), preview::json);
        if (preview.doesToTop(RevertStep.Action.CREATE)) {
            warnIfAmidDeletion(service, revert);
        }
        if (preview.doesToTop(RevertStep.Action.DELETE)) {
            environment()
                    .console()
                    .printError("WARNING: " + path
                            + " did not exist at that point, so this revert DELETES it with all its descendants");
        }
    }

    /** Returns whether to apply the plan. If not, says why. */
    private boolean isConfirmed(Revert revert, @Nullable Prompt prompt) throws InterruptedException {
        if (answer.yes || revert.code().equals(answer.code)) {
            return true;
        }
        if (answer.code != null) {
            printConfirmCommand(
                    revert,
                    "nothing was reverted, because " + answer.code
                            + " is not this plan's code. Either it is mistyped, or"
                            + " the plan has changed since the preview; to apply the current plan");
        } else if (prompt == null) {
            printConfirmCommand(revert, "nothing was reverted yet; to apply this plan");
        } else if (prompt.confirm("Revert " + path + "?")) {
            return true;
        } else {
            environment().console().printError("nothing was reverted");
        }
        return false;
    }

    private int apply(BlockingClient service, Revert revert, Zxid previewed) throws InterruptedException {
        // If the first transaction gets no response, the state that the preview saw is the one to go back to.
        AtomicReference<Revert.Progress> progress = new AtomicReference<>(new Revert.Progress(0, previewed));
        Revert.Progress done;
        try {
            done = service.awaitEnd(
                    revert.applyWithProgress().doOnNext(progress::set).last());
        } catch (InterruptedException | RuntimeException failure) {
            int code = Failures.report(failure, environment().console());
            reportStop(revert, Objects.requireNonNull(progress.get()), code != Cli.REFUSED);
            if (failure instanceof SessionExpiredException) {
                service.forgetClient();
            }
            return code;
        }
        PointInTime before = PointInTime.of(done.before());
        print(
                () -> "Reverted. " + PrintedCommand.introduction(environment(), "To undo this")
                        + undoCommand(revert, before),
                () -> new JsonLine()
                        .put("type", "reverted")
                        .put("path", path.value())
                        .put("transactions", done.applied())
                        .put("before", done.before().toString()));
        return Cli.OK;
    }

    /** @param inFlight whether the outcome of the next transaction is unknown */
    private void reportStop(Revert revert, Revert.Progress progress, boolean inFlight) {
        if (progress.applied() == 0 && !inFlight) {
            printCommand("nothing was reverted; to preview again", command(revert.at()));
            return;
        }
        environment()
                .console()
                .printError("stopped after " + progress.applied() + " of " + revert.transactions() + " transactions"
                        + (inFlight ? "; the next one may or may not have been applied" : ""));
        printCommand("to finish the revert", command(revert.at()));
        printCommand("to undo it", undoCommand(revert, PointInTime.of(progress.before())));
    }

    private void printConfirmCommand(Revert revert, String purpose) {
        printCommand(purpose, command(revert.at(), "--confirm", revert.code()));
    }

    private void printCommand(String purpose, String command) {
        environment().console().printError(PrintedCommand.introduction(environment(), purpose) + command);
    }

    /** A revert that replaces an ACL may tighten it, and only {@code --reopen} can undo that. */
    private String undoCommand(Revert revert, PointInTime before) {
        boolean replacesAcl =
                revert.steps().stream().anyMatch(step -> step.acl() || step.action() == RevertStep.Action.REPLACE);
        return replacesAcl && !reopen ? command(before, REOPEN) : command(before);
    }

    private String command(PointInTime point, String... more) {
        List<String> options = new ArrayList<>(reopen ? List.of(REOPEN) : List.of());
        options.addAll(List.of(more));
        return PrintedCommand.revert(environment(), path, point, options);
    }
}
