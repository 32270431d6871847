package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "delete",
        sortOptions = false,
        description = {"Deletes a znode.", ""})
final class DeleteCommand extends ServiceCommand {
    /**
     * Makes {@code --version} and {@code --recursive} mutually exclusive, because an expected version describes one
     * znode and cannot be checked for a whole subtree.
     */
    private static final class DeleteMode {
        @Option(
                names = {"-v", "--version"},
                order = 1,
                paramLabel = "N",
                converter = Arguments.VersionConverter.class,
                description = "Delete the znode only if it has this data version.")
        private int version = Operation.ANY_VERSION;

        @Option(
                names = {"-r", "-R", "--recursive"},
                order = 2,
                description = "Also delete all descendants of the znode, and print the number of deleted znodes.")
        private boolean recursive;
    }

    @ArgGroup
    private DeleteMode extent = new DeleteMode();

    @Option(
            names = "--previous",
            order = 3,
            description = "Print the data of the deleted znode. Fails if the data exceeds 511 bytes.")
    private boolean previous;

    @Option(
            names = {"-y", "--yes"},
            order = 4,
            description = "With -r: delete even if the undo log may not keep the subtree.")
    private boolean yes;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the znode to delete.")
    private ZnodePath path = ZnodePath.ROOT;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        if (extent.recursive) {
            return deleteAll(service);
        }
        try {
            return deleteOne(service);
        } catch (NotEmptyException parent) {
            environment().console().printError(Failures.describe(parent) + "; use -r to delete its descendants too");
            return Cli.REFUSED;
        }
    }

    private int deleteOne(BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forWrites();
        ServerReply.Deleted reply = service.awaitWrite(client.raw().delete(path.value(), extent.version, previous));
        Previous deleted = reply.previous();
        if (environment().json() || deleted != null) {
            printData(
                    deleted == null ? null : deleted.data(),
                    () -> new JsonLine()
                            .put("path", path.value())
                            .put("zxid", reply.zxid().toString())
                            .putPrevious(deleted));
        }
        return Cli.OK;
    }

    private int deleteAll(BlockingClient service) throws InterruptedException {
        if (previous) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--previous cannot be combined with --recursive");
        }
        if (path.isRoot() && !service.root().isRoot()) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    "--recursive: / is the chroot " + service.root() + "; to delete it, connect without the chroot");
        }
        if (path.isRoot() || ReservedZnodes.contain(service.root(), path)) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    "--recursive: " + path + " belongs to the service and cannot be deleted");
        }
        DeleteForecast outlook = DeleteForecast.of(path, service, environment().console());
        if (!yes && !outlook.permits(path, service, environment())) {
            return Cli.REFUSED;
        }
        RecursiveDelete deletion = new RecursiveDelete(service.forWrites(), service, path);
        boolean gone = false;
        try {
            deletion.run();
            gone = true;
        } finally {
            if (!gone && deletion.deleted() > 0) {
                environment().console().printError("stopped after deleting " + OutputFormat.znodes(deletion.deleted()));
                Zxid start = deletion.before();
                if (outlook == DeleteForecast.UNDOABLE && start != null) {
                    mentionUndelete(deletion, start);
                    // Scripts read the point from this line.
                    mentionRevert(
                            "or, if all later changes may be lost to undo this",
                            List.of("--to", PastPoint.argument(PointInTime.of(start))));
                }
            }
        }
        print(
                () -> OutputFormat.znodes(deletion.deleted()) + " deleted",
                () -> new JsonLine()
                        .put("path", path.value())
                        .put("zxid", deletion.zxid().toString())
                        .put("deleted", deletion.deleted()));
        Zxid before = deletion.before();
        PastReach reach = environment().root().prompt() == null ? null : PastEntries.reachIfKnown(service, path);
        if (outlook == DeleteForecast.UNDOABLE
                && before != null
                && reach != null
                && !reach.zxid().isAfter(before)) {
            mentionUndelete(deletion, before);
        }
        return Cli.OK;
    }

    /** If the last response is missing, only the timeline knows where the deletion ends. */
    private void mentionUndelete(RecursiveDelete deletion, Zxid before) {
        mentionRevert(
                "to undo this",
                deletion.isInFlight()
                        ? List.of("--undelete")
                        : Timeline.options(new Deletion(new Zxid(before.value() + 1), deletion.zxid(), false)));
    }

    private void mentionRevert(String purpose, List<String> target) {
        environment()
                .console()
                .printError(PrintedCommand.introduction(environment(), purpose)
                        + PrintedCommand.revert(environment(), path, target, List.of()));
    }
}
