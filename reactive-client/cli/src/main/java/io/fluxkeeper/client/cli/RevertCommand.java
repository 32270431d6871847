package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.client.past.PlannedRevert;
import io.fluxkeeper.client.past.RevertWriter;
import io.fluxkeeper.client.support.SplitWrites;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.LeftOut;
import io.fluxkeeper.core.revert.RevertOptions;
import io.fluxkeeper.core.revert.RevertPlan;
import io.fluxkeeper.core.revert.RevertStep;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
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
        preprocessor = PointOptionAlias.class,
        description = {
            "Puts a subtree back as it was, after a preview.",
            "On a terminal, it asks first. Otherwise it needs --yes or --confirm, and exits with 1 without them.",
            "It also exits with 1 if it has left anything out, and prints the command that restores it.",
            ""
        })
final class RevertCommand extends ServiceCommand {
    private static final String REOPEN = "--reopen";
    private static final String OVERWRITE = "--overwrite";
    private static final String ONLY = "--only";

    /** Linux limits an argument to 128 KiB, and a script may pass the whole command to a shell as one. */
    private static final int LIST_BYTES_MAX = 100_000;

    private static final String LEAVE_OUT = "to restore the rest, add --except PATH for each, or --partial";

    /** The mutually exclusive answers to the preview. */
    private static final class Answer {
        @Option(
                names = {"-y", "--yes"},
                order = 3,
                description = "Revert without asking.")
        private boolean yes;

        @Option(
                names = "--confirm",
                order = 4,
                paramLabel = "CODE",
                description = "Revert only if the plan is still that of the preview that printed this code.")
        private @Nullable String code;

        @Option(names = "--dry-run", order = 5, description = "Only print the preview, and exit with 0.")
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
            description = "Instead of --to: bring back deleted znodes as they last were, and touch nothing else.")
    private boolean undelete;

    @Option(
            names = "--deletion",
            order = 2,
            paramLabel = "ZXID-ZXID",
            description =
                    "The deletion to undelete, from 'history --timeline'. Default: the latest; in doubt, the command asks.")
    private @Nullable String range;

    @Option(
            names = OVERWRITE,
            order = 6,
            description = "With --undelete: also replace the znodes that were created again.")
    private boolean overwrite;

    @Option(
            names = "--except",
            order = 8,
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "Leave this subtree as it is. May be repeated.")
    private List<ZnodePath> except = new ArrayList<>();

    @Option(
            names = ONLY,
            order = 9,
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "Restore just this znode, without its descendants. May be repeated.")
    private List<ZnodePath> only = new ArrayList<>();

    @Option(
            names = "--partial",
            order = 10,
            description = "Leave out the znodes whose past is missing or closed, or that change meanwhile.")
    private boolean partial;

    /** What is undeleted; null for a revert to a point. */
    private @Nullable Deletion deletion;

    @ArgGroup
    private Answer answer = new Answer();

    @Option(
            names = REOPEN,
            order = 6,
            description = "Restore ACLs exactly, even if that grants permissions that were taken away since.")
    private boolean reopen;

    @Option(names = "--all", order = 7, description = "List every step of the preview.")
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
        try {
            PlannedRevert.requireInside(path, except);
            PlannedRevert.requireOnlyInside(path, only);
            deletion = range == null ? null : Deletion.parse(range);
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), wrong.getMessage(), wrong);
        }
        if ((range != null || overwrite) && !undelete) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    (overwrite ? OVERWRITE : "--deletion") + " requires --undelete");
        }
        Console console = environment().console();
        Prompt prompt = environment().root().prompt();
        boolean mayWrite = answer.yes || answer.code != null || prompt != null && !answer.dryRun;
        FluxkeeperClient client = mayWrite ? service.forWrites() : service.forReads();
        if (undelete && deletion == null && !chooseDeletion(service, client, answer.yes ? null : prompt)) {
            return Cli.REFUSED;
        }
        Revert revert;
        try {
            revert = preview(service, client);
        } catch (FluxkeeperException failure) {
            if (failure instanceof RefusedException refused
                    && refused.code() == ErrorCode.PAST_INCOMPLETE
                    && refused.path() != null
                    && refused.refused().expected() == null) {
                console.printError(Failures.describe(failure));
                console.printError("nothing was reverted; " + LEAVE_OUT);
                return Cli.REFUSED;
            }
            if (!Failures.hasCode(failure, ErrorCode.INVALID_ACL)) {
                throw failure;
            }
            console.printError(Failures.describe(failure).replace("the option to reopen znodes", REOPEN));
            return Cli.REFUSED;
        }
        Zxid previewed = client.lastSeen();
        printPreview(service, revert);
        if (revert.transactions() == 0) {
            return answer.dryRun ? Cli.OK : exitCode(revert);
        }
        if (MistakenTime.stops(service, console, path, to, revert, answer.yes)) {
            return Cli.USAGE;
        }
        if (answer.dryRun) {
            printConfirmCommand(revert, "to apply this plan");
            return Cli.OK;
        }
        return isConfirmed(revert, prompt) ? apply(service, revert, previewed) : Cli.REFUSED;
    }

    private Mono<Revert> plan(FluxkeeperClient client, RevertOptions options) {
        return deletion == null
                ? client.asOf(Objects.requireNonNull(to).point()).previewRevert(path.value(), options)
                : client.previewUndelete(path.value(), deletion.first(), deletion.last(), options);
    }

    private Revert preview(BlockingClient service, FluxkeeperClient client) throws InterruptedException {
        AtomicLong read = new AtomicLong();
        return ProgressReport.await(
                service,
                environment().console(),
                plan(client, new RevertOptions(reopen, partial, except, read::set, overwrite, only)),
                () -> "planning: " + read + " znodes so far");
    }

    /** Picks the deletion from the timeline. Returns false if it is in doubt, and the user has not picked one. */
    private boolean chooseDeletion(BlockingClient service, FluxkeeperClient client, @Nullable Prompt prompt)
            throws InterruptedException {
        Console console = environment().console();
        List<PastEvent> all =
                ProgressReport.await(service, console, client.timeline(path.value()), () -> "reading the timeline")
                        .stream()
                        .filter(PastEvent::deletion)
                        .toList();
        if (all.isEmpty()) {
            throw new NoNodeException(ServerReply.Refused.at(
                    Zxid.ZERO,
                    ErrorCode.NO_NODE,
                    path.value(),
                    "found no deletion of " + path
                            + " in its past; 'history --reach' shows how far back that reaches"));
        }
        PastEvent chosen = Deletion.obvious(all).orElse(null);
        if (chosen != null) {
            deletion = Deletion.of(chosen);
            console.printError("undeleting " + Timeline.time(chosen) + ", " + Timeline.describe(chosen));
            return true;
        }
        console.printError("more than one deletion in " + path + " may be meant:");
        List<Deletion> ranges = new ArrayList<>();
        DeletionChoices.of(all).forEach((choice, purpose) -> {
            ranges.add(choice);
            printCommand(ranges.size() + ". " + purpose, undeleteCommand(choice));
        });
        console.printError("a range also brings back what other clients deleted in " + path + " during it");
        deletion = prompt == null ? null : DeletionChoices.ask(prompt, ranges);
        if (deletion == null) {
            console.printError("nothing was reverted; run one of these commands, or see 'history --timeline'");
        }
        return deletion != null;
    }

    private String undeleteCommand(Deletion picked) {
        List<String> options = options(reopen, except, only);
        if (overwrite) {
            options.add(OVERWRITE);
        }
        return PrintedCommand.revert(environment(), path, Timeline.options(picked), options);
    }

    /** A recursive delete may take many transactions, and history shows only the last, so users tend to pick a point among them. */
    private void warnIfAmidDeletion(BlockingClient service, Revert revert) throws InterruptedException {
        if (undelete) {
            return;
        }
        FluxkeeperClient client = service.forReads();
        PointInTime at = revert.at();
        Zxid zxid = at.zxid();
        Mono<String> lost = zxid == null
                ? Mono.empty()
                : client.asOf(RevertWriter.before(zxid))
                        .entries(path.value(), PastEntries.ALL_LEVELS, false)
                        .count()
                        .map(before -> before - revert.steps().size())
                        .filter(deleted -> deleted > 0 && revert.leftOut().isEmpty())
                        .map(deleted -> "transaction " + zxid + " deleted " + OutputFormat.znodes(deleted))
                        .onErrorComplete(RefusedException.class); // the path or its past may begin at that very point
        Mono<String> warning = client.timeline(path.value())
                .filter(events -> events.stream().anyMatch(event -> event.root() && isAmid(event, at)))
                .flatMap(amid -> lost.defaultIfEmpty("a deletion had already removed znodes"))
                .onErrorResume(FluxkeeperException.class, noTimeline -> lost);
        service.awaitEnd(warning.singleOptional())
                .ifPresent(
                        what -> environment()
                                .console()
                                .printError(
                                        "WARNING: " + what + " in " + path
                                                + ", which this revert does not restore. To undo the whole deletion, use --undelete instead of --to"));
    }

    private static boolean isAmid(PastEvent event, PointInTime at) {
        Zxid zxid = at.zxid();
        long millis = Objects.requireNonNullElse(at.timeMillis(), 0L);
        return zxid == null
                ? event.timeMillis() <= millis && millis < event.endMillis()
                : !event.first().isAfter(zxid) && !zxid.isAfter(event.last())
                        || event.truncated() && event.before().equals(at);
    }

    private int exitCode(Revert revert) {
        if (revert.leftOut().isEmpty()) {
            return Cli.OK;
        }
        environment()
                .console()
                .printError("the revert is partial: it leaves out znodes at or below "
                        + RevertPlan.names(revert.leftOut()));
        printRemedy(revert);
        return Cli.REFUSED;
    }

    /** Prints the command for the left-out znodes that an option restores. */
    private void printRemedy(Revert revert) {
        List<LeftOut> restorable = revert.leftOutReasons().stream()
                .filter(left -> left.needsOverwrite() || left.needsReopen())
                .toList();
        List<ZnodePath> paths = restorable.stream().map(LeftOut::path).toList();
        printCommandsFor(
                paths,
                "to restore "
                        + (paths.size() < revert.leftOut().size() ? RevertPlan.names(paths) : "what was left out"),
                revert.at(),
                reopen || restorable.stream().anyMatch(LeftOut::needsReopen));
    }

    /** Names each znode, because by the time the user runs the command, any other may differ for a good reason. */
    private void printCommandsFor(Collection<ZnodePath> paths, String purpose, PointInTime point, boolean reopens) {
        List<List<ZnodePath>> parts = new ArrayList<>();
        int bytes = 0;
        for (ZnodePath each : paths) {
            int more = (" " + ONLY + " " + PrintedCommand.quote(each.value())).getBytes(StandardCharsets.UTF_8).length;
            if (parts.isEmpty() || bytes + more > LIST_BYTES_MAX) {
                parts.add(new ArrayList<>());
                bytes = 0;
            }
            parts.get(parts.size() - 1).add(each);
            bytes += more;
        }
        for (int i = 0; i < parts.size(); i++) {
            printCommand(
                    purpose + (parts.size() == 1 ? "" : " (part " + (i + 1) + " of " + parts.size() + ")"),
                    command(point, options(reopens, List.of(), parts.get(i)), undelete));
        }
    }

    private void printPreview(BlockingClient service, Revert revert) throws InterruptedException {
        RevertPreview preview = new RevertPreview(path, revert, deletion);
        if (revert.steps().isEmpty()) {
            if (service.awaitNullable(service.forReads().raw().exists(path.value())) == null) {
                warnIfAmidDeletion(service, revert);
            }
            PastEntries.requireExists(service, path);
            print(
                    () -> !only.isEmpty()
                            ? "Nothing to revert at " + RevertPlan.names(only) + "."
                            : undelete
                                    ? "Nothing to revert: no znode of that deletion is missing."
                                    : "Nothing to revert: " + path + " is as it was at "
                                            + PastPoint.describe(revert.at()) + ".",
                    preview::json);
            return;
        }
        if (environment().json()) {
            revert.steps().forEach(step -> print(() -> "", () -> RevertPreview.json(step)));
        }
        printLines(() -> preview.lines(all), preview::json);
        revert.warnings().forEach(warning -> environment().console().printError("WARNING: " + warning));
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
            if (!revert.lastWritten().isEmpty()) {
                environment()
                        .console()
                        .printError("written last: " + RevertPlan.names(revert.lastWritten())
                                + "; --except PATH leaves out a znode that keeps changing");
            }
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
            printConfirmCommand(revert, "nothing was reverted; to apply this plan later");
        }
        return false;
    }

    private int apply(BlockingClient service, Revert revert, Zxid previewed) throws InterruptedException {
        // If the first transaction gets no response, the state that the preview saw is the one to go back to.
        AtomicReference<Revert.Progress> progress = new AtomicReference<>(new Revert.Progress(0, previewed));
        Set<ZnodePath> changed = new ConcurrentSkipListSet<>();
        Revert.Progress done;
        try {
            done = ProgressReport.await(
                    service,
                    environment().console(),
                    revert.applyWithProgress(changed::add)
                            .doOnNext(progress::set)
                            .last(),
                    () -> "reverting: " + Objects.requireNonNull(progress.get()).applied() + " of "
                            + revert.transactions() + " transactions");
        } catch (InterruptedException | RuntimeException failure) {
            int code = Failures.report(failure, environment().console());
            Revert.Progress reached = Objects.requireNonNull(progress.get());
            if (failure instanceof BadVersionException && partial) {
                exitCode(revert);
                printCommandsFor(changed, "to restore the changed znodes too", revert.at(), reopen);
                printCommand("to undo this", undoCommand(revert, PointInTime.of(reached.before())));
                return code;
            } else if (failure instanceof BadVersionException) {
                environment().console().printError(LEAVE_OUT);
            } else if (SplitWrites.isTooLarge(failure) && revert.transactions() == 1 && !partial) {
                environment()
                        .console()
                        .printError("the revert does not fit into one transaction; --partial allows several");
            }
            reportStop(revert, reached, code != Cli.REFUSED && !SplitWrites.isTooLarge(failure));
            if (failure instanceof SessionExpiredException) {
                service.forgetClient();
            }
            return code;
        }
        PointInTime before = PointInTime.of(done.before());
        print(
                () -> (revert.leftOut().isEmpty() ? "Reverted. " : "Partly reverted. ")
                        + PrintedCommand.introduction(environment(), "To undo this")
                        + undoCommand(revert, before),
                () -> new JsonLine()
                        .put("type", "reverted")
                        .put("path", path.value())
                        .put("transactions", done.applied())
                        .put("before", done.before().toString()));
        return exitCode(revert);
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
        return PrintedCommand.revert(environment(), path, before, options(reopen || replacesAcl, except, only));
    }

    private String command(PointInTime point, String... more) {
        return command(point, options(reopen, except, only), overwrite, more);
    }

    private String command(PointInTime point, List<String> given, boolean overwrites, String... more) {
        List<String> options = new ArrayList<>(given);
        if (overwrites) {
            options.add(OVERWRITE);
        }
        options.addAll(List.of(more));
        return deletion == null
                ? PrintedCommand.revert(environment(), path, point, options)
                : PrintedCommand.revert(environment(), path, Timeline.options(deletion), options);
    }

    private List<String> options(boolean reopens, List<ZnodePath> excepted, List<ZnodePath> named) {
        List<String> options = new ArrayList<>(reopens ? List.of(REOPEN) : List.of());
        excepted.forEach(each -> options.addAll(List.of("--except", each.value())));
        named.forEach(each -> options.addAll(List.of(ONLY, each.value())));
        if (partial) {
            options.add("--partial");
        }
        return options;
    }
}
