package io.fluxkeeper.client.past;

import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.LeftOut;
import io.fluxkeeper.core.revert.RevertOptions;
import io.fluxkeeper.core.revert.RevertPlan;
import io.fluxkeeper.core.revert.RevertPlanner;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A plan, and where its values come from.
 *
 * @param read the last transaction that the plan has seen
 * @param begun a transaction that all of the plan has seen
 */
public record PlannedRevert(RevertPlan plan, PastPages pages, PointInTime at, Zxid read, boolean partial, Zxid begun) {
    /** The limits on the heap for the list of changed znodes, and for their values. Further values are read as they are written. */
    public record Memory(long znodeBytesMax, long valueBytesMax) {}

    /**
     * The single znodes that a plan leaves as they are.
     *
     * @param allBut if present, all znodes except these are skipped too, and do not count as left out
     * @param changedAfter if present, those that have changed since this transaction are skipped too
     */
    public record Skipped(
            List<ZnodePath> paths,
            @Nullable Set<ZnodePath> allBut,
            @Nullable Zxid changedAfter) {
        static final Skipped NONE = new Skipped(List.of(), null, null);
    }

    /** Plans to put a subtree back as it was. Fails with a {@link RevertException} if that is impossible. */
    public static Mono<PlannedRevert> to(PastPages pages, PointInTime at, RevertOptions options, Memory memory) {
        return to(pages, at, options, memory, Skipped.NONE);
    }

    public static Mono<PlannedRevert> to(
            PastPages pages, PointInTime at, RevertOptions options, Memory memory, Skipped skipped) {
        return plan(pages, at, null, options, memory, skipped);
    }

    /** Plans to bring back the znodes of a deletion. */
    public static Mono<PlannedRevert> undelete(
            PastPages pages, Deletion deletion, RevertOptions options, Memory memory) {
        return undelete(pages, deletion, options, memory, Skipped.NONE);
    }

    public static Mono<PlannedRevert> undelete(
            PastPages pages, Deletion deletion, RevertOptions options, Memory memory, Skipped skipped) {
        return pages.timeline()
                .flatMap(timeline -> plan(
                        pages,
                        PointInTime.of(RevertWriter.before(deletion.first())),
                        deletion.in(timeline),
                        options,
                        memory,
                        skipped));
    }

    /** @throws IllegalArgumentException if a path to leave out is not below the subtree's root, and so is probably mistyped */
    public static void requireInside(ZnodePath top, List<ZnodePath> except) {
        for (ZnodePath path : except) {
            if (!top.contains(path) || top.equals(path)) {
                throw new IllegalArgumentException(
                        "a path to leave out must be below " + top + ", but " + path + " is not");
            }
        }
    }

    /** @throws IllegalArgumentException if one of the only znodes to restore is outside the subtree */
    public static void requireOnlyInside(ZnodePath top, List<ZnodePath> only) {
        for (ZnodePath path : only) {
            if (!top.contains(path)) {
                throw new IllegalArgumentException(
                        "a path to restore must be at or below " + top + ", but " + path + " is not");
            }
        }
    }

    private static Mono<PlannedRevert> plan(
            PastPages subtree,
            PointInTime at,
            @Nullable Deletion deletion,
            RevertOptions options,
            Memory memory,
            Skipped skipped) {
        Zxid deletedUpTo = deletion == null ? null : deletion.last();
        return subtree.overview().flatMap(overview -> {
            PastPages pages = new PastPages(subtree.source(), subtree.path(), overview.limits() != null, deletedUpTo);
            RevertPlanner planner = new RevertPlanner(
                    memory.znodeBytesMax(),
                    memory.valueBytesMax(),
                    options,
                    UndoForecast.limitsOf(overview),
                    deletedUpTo);
            if (deletion != null && deletion.truncated()) {
                planner.addTruncated(pages.path());
            }
            return addPage(pages, planner, at, null)
                    .expand(page ->
                            page.next() == null ? Mono.empty() : addPage(pages, planner, page.at(), page.next()))
                    .last()
                    .delayUntil(last -> addUnknown(pages, planner, last.at()))
                    .delayUntil(last -> skip(subtree, planner, skipped))
                    .publishOn(Schedulers.boundedElastic())
                    .map(last -> new PlannedRevert(
                            planner.plan(millis -> Instant.ofEpochMilli(millis).toString()),
                            pages,
                            last.at(),
                            last.zxid(),
                            options.partial(),
                            overview.zxid()));
        });
    }

    /** The pages of a revert to a point also omit the znodes that are as they were, so those have to be looked up. */
    private static Mono<Void> addUnknown(PastPages pages, RevertPlanner planner, PointInTime at) {
        return Flux.fromIterable(planner.unmatched())
                .concatMap(path -> pages.deletedUpTo() != null
                        ? Mono.just(path)
                        : pages.znode(at, path, 0)
                                .map(page -> page.entries().isEmpty())
                                .onErrorReturn(NoNodeException.class, true)
                                .filter(unknown -> unknown)
                                .map(unknown -> path))
                .doOnNext(planner::addUnknown)
                .then();
    }

    /** The changes are read after the plan's pages, so that they include all that the plan has seen. */
    private static Mono<Void> skip(PastPages subtree, RevertPlanner planner, Skipped skipped) {
        skipped.paths().forEach(path -> planner.skip(path, "it is left out on request"));
        if (skipped.allBut() != null) {
            planner.restrictTo(skipped.allBut());
        }
        Zxid changedAfter = skipped.changedAfter();
        if (changedAfter == null) {
            return Mono.empty();
        }
        PastPages pages = new PastPages(subtree.source(), subtree.path(), true, null);
        PointInTime at = PointInTime.of(changedAfter);
        return pages.changes(at, null, false)
                .expand(page -> page.next() == null ? Mono.empty() : pages.changes(at, page.next(), false))
                .doOnNext(page -> page.entries().forEach(entry -> planner.skip(entry.path(), LeftOut.CHANGED)))
                .then();
    }

    /** Planning a large subtree on an event loop would delay its heartbeats and probes. */
    private static Mono<ServerReply.Past> addPage(
            PastPages pages, RevertPlanner planner, PointInTime at, @Nullable String after) {
        boolean withValues = planner.wantsValues();
        return pages.changes(at, after, withValues)
                .publishOn(Schedulers.boundedElastic())
                .doOnNext(page -> planner.add(page, withValues));
    }
}
