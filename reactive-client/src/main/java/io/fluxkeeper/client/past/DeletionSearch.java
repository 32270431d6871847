package io.fluxkeeper.client.past;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import java.time.Duration;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the point before the deletion of a subtree began. A recursive delete may take many transactions, and deletes the subtree's
 * root last, so most of the subtree can be gone just before the root's deletion. Nothing records which transactions belong together.
 * The search therefore finds the time of the root's deletion, and goes back from there for as long as the subtree gets larger.
 */
public final class DeletionSearch {
    /** Deletes that are further apart than this count as separate actions. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    /** Allows for a leader whose clock is ahead of the caller's. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofHours(1);

    /** A point in time, and the size of the subtree at that point. */
    public record Start(PointInTime at, long znodes) {}

    /** The size of the subtree at a time. */
    private record Size(long millis, long znodes) {}

    private final PastPages pages;
    private final long earliestMillis;
    private final long nowMillis;

    private DeletionSearch(PastPages pages, PastReach reach, long nowMillis) {
        this.pages = pages;
        this.nowMillis = nowMillis;
        this.earliestMillis = reach.timeMillis();
    }

    /**
     * Completes empty if no deletion is found.
     *
     * @param deleted the transaction that deleted the root. If null, the search samples the past, and may miss a znode that lived for
     *     less time than has passed since
     */
    public static Mono<Start> find(PastPages pages, @Nullable Zxid deleted, long nowMillis) {
        return pages.reach()
                .map(reach -> new DeletionSearch(pages, reach, nowMillis))
                .flatMap(search -> deleted == null ? search.beforeLatest() : search.before(deleted));
    }

    private Mono<Start> before(Zxid deleted) {
        PointInTime last = PointInTime.of(RevertWriter.before(deleted));
        return root(last)
                .filterWhen(root -> exists(root, PointInTime.of(deleted)).map(still -> !still))
                .flatMap(root -> count(last)
                        .flatMap(atLast -> startOf(root, Math.max(earliestMillis, root.ctime()))
                                .filter(earlier -> earlier.znodes() > atLast)
                                .defaultIfEmpty(new Start(last, atLast))));
    }

    private Mono<Start> beforeLatest() {
        return Flux.fromStream(() -> timesBefore(nowMillis, earliestMillis).boxed())
                .concatMap(millis -> root(at(millis)).flatMap(root -> startOf(root, millis)), 0)
                .next();
    }

    /** Empty if the root still exists. It must have existed at {@code aliveMillis}, or been deleted in that millisecond. */
    private Mono<Start> startOf(Stat root, long aliveMillis) {
        long endMillis = Math.max(aliveMillis, nowMillis) + CLOCK_SKEW_MAX.toMillis();
        return exists(root, at(endMillis))
                .filter(still -> !still)
                .flatMap(gone -> latest(aliveMillis, endMillis, millis -> exists(root, at(millis))))
                .flatMap(lastMillis -> largestBefore(lastMillis, Math.max(earliestMillis, root.ctime()))
                        .flatMap(largest -> latest(
                                largest.millis(),
                                lastMillis + 1,
                                millis -> count(at(millis)).map(znodes -> znodes >= largest.znodes()))))
                .flatMap(millis -> count(at(millis)).map(znodes -> new Start(at(millis), znodes)));
    }

    /** Goes back in doubling steps, until the subtree has not been larger for {@link #PAUSE_MAX}. */
    private Mono<Size> largestBefore(long lastMillis, long firstMillis) {
        return largest(timesBefore(lastMillis, firstMillis).toArray(), 0, new Size(lastMillis, 0))
                .flatMap(best -> climb(best, (lastMillis - best.millis()) / 2, firstMillis));
    }

    /** Looks on both sides of a sample in halving steps, because the doubling steps skip a subtree that was complete only briefly. */
    private Mono<Size> climb(Size best, long step, long firstMillis) {
        if (step == 0) {
            return Mono.just(best);
        }
        return Flux.just(Math.max(firstMillis, best.millis() - step), best.millis() + step)
                .concatMap(millis -> count(at(millis)).map(znodes -> new Size(millis, znodes)), 0)
                .reduce(best, (larger, next) -> next.znodes() > larger.znodes() ? next : larger)
                .flatMap(larger -> climb(larger, step / 2, firstMillis));
    }

    private Mono<Size> largest(long[] times, int index, Size best) {
        if (index == times.length || index > 0 && best.millis() - times[index - 1] >= PAUSE_MAX.toMillis()) {
            return Mono.just(best);
        }
        return count(at(times[index]))
                .flatMap(znodes ->
                        largest(times, index + 1, znodes > best.znodes() ? new Size(times[index], znodes) : best));
    }

    /** Returns {@code last}, then times at doubling distances from it, and finally {@code first}. */
    private static LongStream timesBefore(long last, long first) {
        return LongStream.concat(
                LongStream.iterate(0, back -> last - back > first, back -> Math.max(16, 2 * back))
                        .map(back -> last - back),
                LongStream.of(first));
    }

    /** Finds by bisection the last time at which a test holds, given that it holds at {@code from} and not at {@code to}. */
    private static Mono<Long> latest(long from, long to, LongFunction<Mono<Boolean>> test) {
        if (to - from <= 1) {
            return Mono.just(from);
        }
        long middle = from + (to - from) / 2;
        return test.apply(middle).flatMap(holds -> holds ? latest(middle, to, test) : latest(from, middle, test));
    }

    /** A znode whose version at that point is not kept counts as existing. */
    private Mono<Boolean> exists(Stat root, PointInTime at) {
        return entries(at, 0)
                .any(entry ->
                        entry.then() == null || entry.then().stat().czxid().equals(root.czxid()));
    }

    private Mono<Stat> root(PointInTime at) {
        return entries(at, 0).mapNotNull(PastEntry::then).next().map(znode -> znode.stat());
    }

    private Mono<Long> count(PointInTime at) {
        return entries(at, null).count();
    }

    private Flux<PastEntry> entries(PointInTime at, @Nullable Integer depth) {
        return pages.all(at, depth, false, false).concatMapIterable(ServerReply.Past::entries, 1);
    }

    private static PointInTime at(long millis) {
        return PointInTime.ofEpochMillis(millis);
    }
}
