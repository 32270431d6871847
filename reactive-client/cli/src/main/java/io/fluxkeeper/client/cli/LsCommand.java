package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.session.StaleReads;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Command(
        name = "ls",
        sortOptions = false,
        description = {"Lists the children of a znode, sorted by name.", ""})
final class LsCommand extends ServiceCommand {
    /** How many names to prefetch while printing. */
    private static final int AHEAD = 256;

    @ArgGroup
    private ListingMode mode = new ListingMode();

    @Option(
            names = "--after",
            order = 2,
            paramLabel = "NAME",
            converter = Arguments.DataConverter.class,
            description = "List only the children that sort after this name, to continue an earlier listing.")
    private @Nullable String after;

    @ArgGroup
    private @Nullable FreshnessOptions freshness;

    @Mixin
    private AtOption at = new AtOption();

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the parent znode.")
    private ZnodePath path = ZnodePath.ROOT;

    @Spec
    private @Nullable CommandSpec command;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Freshness wanted = FreshnessOptions.of(freshness, this);
        PointInTime point = at.point();
        if (point != null) {
            FreshnessOptions.requireFitForPast(wanted, Objects.requireNonNull(command));
            return listPast(service.forReads().asOf(point)) ? Cli.OK : Cli.REFUSED;
        }
        FluxkeeperClient client = service.forReads(wanted);
        ChildrenSpec spec = ChildrenSpec.of(path.value()).after(after).as(wanted);
        if (mode.detailed) {
            listWithStats(client, spec);
        } else if (mode.recursive) {
            return listBelow(client, spec) ? Cli.OK : Cli.REFUSED;
        } else {
            Iterator<String> names = names(client, mode.pinned ? spec.asOfOneMoment() : spec);
            while (names.hasNext() && !isOutputClosed()) {
                printName(names.next());
            }
        }
        return Cli.OK;
    }

    private void printName(String name) {
        print(() -> name, () -> json(name));
    }

    private JsonLine json(String name) {
        return new JsonLine().put("name", name).put("path", path.child(name).value());
    }

    private void listWithStats(FluxkeeperClient client, ChildrenSpec spec) {
        Iterator<ListedChild> children = new BlockingFluxIterator<>(client.raw().list(spec, false), AHEAD);
        while (children.hasNext() && !isOutputClosed()) {
            ListedChild child = children.next();
            printWithStat(child.name(), child.stat());
        }
    }

    private void printWithStat(String name, @Nullable Stat stat) {
        boolean past = at.point() != null;
        if (environment().json()) {
            print(
                    () -> "",
                    () -> past ? json(name).putPastStat(stat) : json(name).putStat(stat));
            return;
        }
        List<String> fields = stat == null
                ? List.of("-", "-", "-", "-", name)
                : List.of(
                        Instant.ofEpochMilli(stat.mtime()).toString(),
                        Integer.toString(stat.version()),
                        Integer.toString(stat.dataLength()),
                        past ? "-" : Integer.toString(stat.numChildren()),
                        name);
        environment().console().out().printlnFields(fields);
    }

    /** @return false if something that was asked for is unreadable or not kept */
    private boolean listPast(PastTree past) {
        Flux<PastEntry> wanted = past.entries(path.value(), mode.recursive ? PastEntries.ALL_LEVELS : 1, false)
                .filter(entry -> entry.path().equals(path) ? mode.recursive : isAfterStart(entry.path()));
        boolean whole = true;
        try (BlockingFluxIterator<PastEntry> entries = new BlockingFluxIterator<>(wanted, AHEAD)) {
            while (entries.hasNext() && !isOutputClosed()) {
                PastEntry entry = entries.next();
                if (mode.recursive) {
                    print(entry.path());
                } else if (mode.detailed) {
                    printWithStat(entry.path().name(), PastEntries.stat(entry));
                } else {
                    printName(entry.path().name());
                }
                if (mode.recursive && entry.status() == PastEntry.Status.DENIED
                        || mode.detailed && entry.status() == PastEntry.Status.NOT_KEPT) {
                    environment().console().printError(Failures.describe(PastEntries.failure(entry)));
                    whole = false;
                }
            }
        }
        return whole;
    }

    /** Whether the descendant is, or is below, a child that {@code --after} admits. */
    private boolean isAfterStart(ZnodePath descendant) {
        String below =
                descendant.value().substring(path.isRoot() ? 1 : path.value().length() + 1);
        return after == null || below.split("/", 2)[0].compareTo(after) > 0;
    }

    /**
     * Lists the subtree, parents before children. Buffers a bounded number of names per level.
     *
     * @return false if access to part of the subtree was denied
     */
    private boolean listBelow(FluxkeeperClient client, ChildrenSpec top) {
        Deque<Iterator<Found>> open = new ArrayDeque<>();
        Iterator<Found> first = children(client, top);
        boolean hasChildren = first.hasNext(); // if the znode is missing, this throws before any output
        print(path);
        if (hasChildren) {
            open.push(first);
        }
        boolean whole = true;
        while (!open.isEmpty() && !isOutputClosed()) {
            Found child = next(open.getFirst());
            if (child == null) {
                open.pop();
                continue;
            }
            print(child.path());
            if (child.denied() != null) {
                environment().console().printError(child.denied());
                whole = false;
            }
            if (child.hasChildren()) {
                open.push(children(
                        client, ChildrenSpec.of(child.path().value()).as(StaleReads.afterFirstPart(top.freshness()))));
            }
        }
        return whole;
    }

    /** Returns the next child of this level, or null at the end. */
    private static @Nullable Found next(Iterator<Found> level) {
        try {
            return level.hasNext() ? level.next() : null;
        } catch (NoNodeException gone) {
            return null; // the parent was deleted in the meantime
        }
    }

    /**
     * Lists the children of a znode, and checks concurrently whether each child has children of its own. Most are
     * leaves, which the caller then does not have to list. Children that are deleted in the meantime are omitted.
     */
    private static Iterator<Found> children(FluxkeeperClient client, ChildrenSpec spec) {
        return new BlockingFluxIterator<>(
                client.raw()
                        .childNames(spec)
                        .flatMapSequential(name -> found(client, spec.path().child(name), spec.freshness()), AHEAD),
                AHEAD);
    }

    private static Mono<Found> found(FluxkeeperClient client, ZnodePath znode, Freshness ofParent) {
        return client.raw()
                .children(znode.value(), null, 1, StaleReads.afterFirstPart(ofParent))
                .map(first -> new Found(znode, !first.names().isEmpty(), null))
                .onErrorResume(LsCommand::isDenied, denied -> Mono.just(new Found(znode, false, denied.getMessage())))
                .onErrorComplete(NoNodeException.class);
    }

    private static boolean isDenied(Throwable failure) {
        return failure instanceof RefusedException refused && refused.code() == ErrorCode.NO_AUTH;
    }

    private void print(ZnodePath znode) {
        print(znode::value, () -> new JsonLine().put("path", znode.value()));
    }

    private static Iterator<String> names(FluxkeeperClient client, ChildrenSpec spec) {
        return new BlockingFluxIterator<>(client.raw().childNames(spec), AHEAD);
    }

    /**
     * Makes {@code -l}, {@code --recursive} and {@code --pinned} mutually exclusive. A pinned (point-in-time) listing
     * returns only the child names of one znode, so it cannot include stats or descendants.
     */
    private static final class ListingMode {
        @Option(
                names = "-l",
                order = 1,
                description = "Print each child's mtime, version, data size, child count and name.")
        private boolean detailed;

        @Option(
                names = {"-R", "--recursive"},
                order = 1,
                description = "List the paths of the znode and all its descendants.")
        private boolean recursive;

        @Option(
                names = "--pinned",
                order = 3,
                description = "List a consistent snapshot of the children. The listing must finish within 60 s.")
        private boolean pinned;
    }

    /**
     * A znode found by a recursive listing.
     *
     * @param denied the error message if listing the znode's children was denied; otherwise null
     */
    private record Found(
            ZnodePath path, boolean hasChildren, @Nullable String denied) {}
}
