package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.options.ContextException;
import io.fluxkeeper.client.options.ContextFile;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "cp",
        sortOptions = false,
        description = {
            "Copies a consistent snapshot of a znode, optionally to another ensemble.",
            "The copies keep their ACL and kind, and are never more open than their destination. Ephemeral znodes are skipped.",
            ""
        })
final class CopyCommand extends ServiceCommand {
    /** Options that select another ensemble as the destination. */
    private static final class TargetEnsemble {
        @Option(
                names = "--to",
                order = 4,
                split = ",",
                paramLabel = "HOST:PORT[,...]",
                hideParamSyntax = true,
                description = "Copy to another ensemble at these peer addresses, using the same credentials.")
        private String @Nullable [] addresses;

        @Option(
                names = "--to-context",
                order = 5,
                paramLabel = "NAME",
                description = "Copy to another ensemble, using the addresses and credentials of this saved context.")
        private @Nullable String context;
    }

    @Option(
            names = {"-R", "-r", "--recursive"},
            order = 1,
            description = "Also copy all descendants of the source znode.")
    private boolean recursive;

    @Option(names = "--only", order = 1, description = "Copy the znode without its descendants.")
    private boolean only;

    @Option(
            names = {"-y", "--yes"},
            order = 2,
            description = "With --replace: delete the destination even if the undo log may not keep it.")
    private boolean yes;

    @Option(
            names = "--replace",
            order = 2,
            description = "If the destination exists, delete it and its descendants first.")
    private boolean replace;

    @ArgGroup
    private CopiedAcls.Options acls = new CopiedAcls.Options();

    @ArgGroup
    private @Nullable TargetEnsemble elsewhere;

    @Mixin
    private AtOption at = new AtOption();

    @Parameters(
            index = "0",
            paramLabel = "FROM",
            converter = Arguments.PathConverter.class,
            description = "The source path.")
    private ZnodePath from = ZnodePath.ROOT;

    @Parameters(
            index = "1",
            paramLabel = "TO",
            converter = Arguments.PathConverter.class,
            description = "The destination path; its parent must exist.")
    private ZnodePath to = ZnodePath.ROOT;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        if (recursive && only) {
            throw usageError("--only cannot be combined with --recursive");
        }
        if (elsewhere == null) {
            return copy(service, service);
        }
        try (BlockingClient other = other(elsewhere)) {
            return copy(service, other);
        }
    }

    private void requireNotReserved(BlockingClient service, BlockingClient other) {
        if (ReservedZnodes.contain(service.root(), from)) {
            throw usageError(ReservedZnodes.TOP + " is reserved and cannot be copied");
        }
        if (ReservedZnodes.contain(other.root(), to) || to.isRoot() && replace) {
            throw usageError((to.isRoot() ? to : ReservedZnodes.TOP) + " is reserved and cannot be replaced");
        }
    }

    private BlockingClient other(TargetEnsemble where) {
        RootCommand root = environment().root();
        try {
            return where.addresses != null
                    ? root.serviceAt(where.addresses)
                    : root.serviceOf(ContextFile.read(ContextFile.location(System.getenv()))
                            .get(Objects.requireNonNull(where.context)));
        } catch (ContextException | IllegalArgumentException failure) {
            throw usageError((where.addresses != null ? "--to: " : "--to-context: ") + failure.getMessage());
        }
    }

    /**
     * Describes how the source and destination paths overlap, assuming that they are in the same ensemble; null if they
     * do not overlap.
     */
    private @Nullable String overlap(BlockingClient service, BlockingClient other) {
        ZnodePath source = service.root().resolve(from);
        ZnodePath target = other.root().resolve(to);
        if (source.contains(target)) {
            return "the destination " + to + " is inside the source subtree";
        }
        return target.contains(source) ? "the destination " + to + " contains the source" : null;
    }

    private int copy(BlockingClient service, BlockingClient other) throws InterruptedException {
        String overlap = overlap(service, other);
        if (overlap != null && other == service) {
            throw usageError(overlap + (at.point() == null ? "" : "; to restore a subtree in place, use revert"));
        }
        requireNotReserved(service, other);
        FluxkeeperClient source = other == service ? service.forWrites() : service.forReads();
        FluxkeeperClient target = other.forWrites();
        boolean exists = destinationExists(target, other);
        if (exists && !replace) {
            environment().console().printError("NODE_EXISTS: " + to + " exists; --replace deletes it first");
            return Cli.REFUSED;
        }
        PointInTime point = at.point();
        if (!recursive && !only && hasChildren(source, service, point)) {
            environment()
                    .console()
                    .printError("NOT_EMPTY: " + from
                            + " has children; pass -r to copy them too, or --only to leave them out");
            return Cli.REFUSED;
        }
        if (exists
                && !yes
                && !DeleteForecast.of(to, other, environment().console()).permits(to, other, environment())) {
            return Cli.REFUSED;
        }
        if (point == null) {
            requireAllReadable(source);
        }
        SubtreeCopy.Plan plan = new SubtreeCopy.Plan(from, to, recursive ? null : 0, replace, acls);
        SequenceCounters counters = new SequenceCounters(target, environment().console());
        SubtreeCopy copy = new SubtreeCopy(plan, source, service, target, other, counters);
        if (overlap != null && copy.isSameEnsemble()) {
            throw usageError("source and destination are in the same ensemble, and " + overlap);
        }
        PointInTime copiedAt = point;
        try {
            if (copiedAt == null) {
                copiedAt = PointInTime.of(copy.run());
            } else {
                copy.run(source.asOf(copiedAt));
            }
        } catch (RefusedException refused) {
            if (Failures.isDenial(refused) && refused.failedOperation() != null && !acls.none) {
                environment().console().printError(CopiedAcls.DENIED_HINT);
            }
            throw refused;
        } finally {
            if (copy.isIncomplete()) {
                environment()
                        .console()
                        .printError("the copy at " + to + " is incomplete (marked by " + plan.marker() + "); "
                                + (to.isRoot() ? "delete the znodes below / and retry" : "retry with --replace"));
            }
        }
        print(copy, copiedAt.zxid());
        return counters.hasFailed() ? Cli.REFUSED : Cli.OK;
    }

    /**
     * Whether the destination exists. The root counts as existing only if it has children other than reserved znodes.
     */
    private boolean destinationExists(FluxkeeperClient target, BlockingClient other) throws InterruptedException {
        if (to.isRoot()) {
            return other.await(target.raw().children("/", null, 2, Freshness.local())).names().stream()
                    .anyMatch(name -> !ReservedZnodes.contain(target.root(), to.child(name)));
        }
        return other.awaitNullable(target.raw().exists(to.value())) != null;
    }

    private boolean hasChildren(FluxkeeperClient source, BlockingClient service, @Nullable PointInTime point)
            throws InterruptedException {
        return service.await(
                point == null
                        ? source.raw()
                                .exists(from.value())
                                .filter(stat -> stat.numChildren() > 0)
                                .hasElement()
                        : source.asOf(point)
                                .entries(from.value(), 1, false)
                                .skip(1)
                                .hasElements());
    }

    /** Fails if any source znode is unreadable, because the copy would silently omit it. */
    private void requireAllReadable(FluxkeeperClient source) throws InterruptedException {
        if (recursive) {
            SubtreeWalker.forEachUnreadable(source, from, znode -> {
                throw SubtreeCopy.unreadable(znode);
            });
        }
    }

    private void print(SubtreeCopy copy, @Nullable Zxid snapshotZxid) {
        String left = copy.ephemerals() == 0 ? "" : ", " + copy.ephemerals() + " ephemeral left out";
        print(
                () -> OutputFormat.znodes(copy.copied()) + " copied" + left,
                () -> new JsonLine()
                        .put("from", from.value())
                        .put("to", to.value())
                        .put("zxid", snapshotZxid == null ? null : snapshotZxid.toString())
                        .put("copied", copy.copied())
                        .put("ephemerals", copy.ephemerals()));
    }

    private ParameterException usageError(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
