package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/**
 * Visits the paths below a znode in path order. The scan reads the paths in batches, so that the replica can serve its
 * clients in between. The scan may therefore miss concurrent changes.
 *
 * @param depth the number of levels below {@code top} to visit
 */
record SubtreeScan(AdminQuery adminQuery, String top, int depth) {
    static final int ALL_LEVELS = Integer.MAX_VALUE;

    /** The time limit of a scan. It is shorter than the request timeout, so that a partial result can still be sent. */
    static final Duration TIME_MAX = Duration.ofSeconds(3);

    private static final int SLICE_PATHS_MAX = 1_000;

    /**
     * Scans until the subtree ends or {@link #TIME_MAX} has passed.
     *
     * @param after the exclusive lower bound; {@code top} to start at the beginning
     * @return the path after which to continue; absent if the scan is complete
     */
    Mono<Optional<String>> run(String after, Consumer<String> visitor) {
        long until = System.nanoTime() + TIME_MAX.toNanos();
        return visitSlice(after, visitor)
                .expand(last -> last.isPresent() && System.nanoTime() - until < 0
                        ? visitSlice(last.get(), visitor)
                        : Mono.empty())
                .last();
    }

    private Mono<Optional<String>> visitSlice(String after, Consumer<String> visitor) {
        return select(after, (replica, path) -> true).map(slice -> {
            slice.paths().forEach(visitor);
            return slice.next();
        });
    }

    /** @param next the path after which to continue; absent at the end of the subtree */
    record Slice(List<String> paths, Optional<String> next) {}

    /** Reads one batch of paths, and keeps those that pass the filter. The filter runs on the replica thread. */
    Mono<Slice> select(String after, BiPredicate<ReplicaInspector, String> filter) {
        return adminQuery.inspect(replica -> {
            PathPage page = slice(replica, after);
            return new Slice(
                    page.paths().stream()
                            .filter(path -> filter.test(replica, path))
                            .toList(),
                    page.next());
        });
    }

    private PathPage slice(ReplicaInspector replica, String after) {
        PathPage slice = new PathPage(SLICE_PATHS_MAX);
        String path = replica.nextPath(top, after, depth);
        while (path != null && slice.offer(path)) {
            path = replica.nextPath(top, path, depth);
        }
        return slice;
    }
}
