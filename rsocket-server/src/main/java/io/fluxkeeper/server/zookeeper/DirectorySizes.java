package io.fluxkeeper.server.zookeeper;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The bytes in the data directory and in the journal's. As in ZooKeeper, they are equal if both are one directory. */
record DirectorySizes(long data, long journal) {

    /** Bounds the disk work that unauthenticated clients can cause. */
    private static final Duration CACHE_TIME = Duration.ofSeconds(1);

    /** Measures on subscription, off the event loops. */
    static Mono<DirectorySizes> of(Path data, Path journal) {
        return Mono.fromSupplier(() -> {
                    long dataBytes = bytesIn(data.toFile());
                    return new DirectorySizes(dataBytes, journal.equals(data) ? dataBytes : bytesIn(journal.toFile()));
                })
                .subscribeOn(Schedulers.boundedElastic())
                .cache(CACHE_TIME);
    }

    /** Uses {@link File}, for which a file that the peer deletes meanwhile has length 0. */
    private static long bytesIn(File file) {
        File[] children = file.listFiles(child -> !Files.isSymbolicLink(child.toPath()));
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(DirectorySizes::bytesIn).sum();
    }
}
