package io.fluxkeeper.server.zookeeper;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The sizes of the data directory and the journal directory, in bytes. As in ZooKeeper, the sizes are equal if the
 * directories are the same.
 */
record DirectorySizes(long data, long journal) {

    /** How long a measurement is reused. Caching limits the disk work that unauthenticated clients can cause. */
    private static final Duration CACHE_TIME = Duration.ofSeconds(1);

    /** Returns a Mono that measures both directories when subscribed to, on a thread that may block. */
    static Mono<DirectorySizes> of(Path data, Path journal) {
        return Mono.fromSupplier(() -> {
                    long dataBytes = bytesIn(data.toFile());
                    return new DirectorySizes(dataBytes, journal.equals(data) ? dataBytes : bytesIn(journal.toFile()));
                })
                .subscribeOn(Schedulers.boundedElastic())
                .cache(CACHE_TIME);
    }

    /**
     * Returns the total size of a file or directory. Uses {@link File}, which reports length 0 instead of throwing if
     * the peer deletes a file during the scan.
     */
    private static long bytesIn(File file) {
        File[] children = file.listFiles(child -> !Files.isSymbolicLink(child.toPath()));
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(DirectorySizes::bytesIn).sum();
    }
}
