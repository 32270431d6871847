package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.ThreadReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StorageIT extends Installation {
    private static final String COMMITS = "fluxkeeper_store_commit_seconds_count";

    @Test
    @ChecksKeys({"data", "journal.directory", "store.commitBytes", "journal.spaceCheckInterval", "journal.idleAfter"})
    void theJournalFollowsItsSettings() throws Exception {
        Path journal = directory.resolve("journal");
        LaunchedPeer peer = peer().set("journal.directory", journal)
                .set("journal.spaceCheckInterval", "10ms")
                .set("journal.idleAfter", "1h")
                .set("store.commitBytes", "64KiB")
                .set("store.commitInterval", "1h")
                .start();

        assertThat(peer.data).isDirectoryContaining("glob:**/state-*.mv").isDirectoryNotContaining("glob:**/journal-*");
        assertThat(journal).isDirectoryContaining("glob:**/journal-*");

        Set<Double> freeBytes = new HashSet<>();
        await().atMost(PROMISED_BY_KEY).until(() -> {
            Files.write(directory.resolve("filler"), new byte[8_192], CREATE, APPEND);
            freeBytes.add(peer.metric("fluxkeeper_disk_free_bytes"));
            return freeBytes.size() > 45;
        });

        double commits = peer.metric(COMMITS);
        for (int i = 0; i < 100; i++) {
            peer.api().create("/n-" + i, 2_000);
        }
        await().until(() -> peer.metric(COMMITS) > commits);

        peer.api().create("/last", 0);
        Thread.sleep(QUIET.toMillis()); // with the default idleAfter, the commit would be recorded by now
        peer.kill();
        assertThat(fluxkeeper("server", "inspect", peer.data, "--journal", journal, "--path", "/last")
                        .output())
                .contains("/last (if it was committed)");
    }

    @Test
    @ChecksKeys({"scrub.interval", "scrub.bytesPerSecond"})
    void theScrubberKeepsItsPaceAndVerifyFindsDamage() throws Exception {
        LaunchedPeer peer = peer().set("scrub.interval", "10ms")
                .set("store.commitInterval", "50ms")
                .start();
        for (int i = 0; i < 4; i++) {
            peer.api().create("/n-" + i, 300_000);
        }
        await().until(() -> peer.metric("fluxkeeper_scrub_bytes_total") > 4_000_000);
        peer.stop();

        peer.set("scrub.bytesPerSecond", "1KiB").start();
        await().until(() -> peer.metric("fluxkeeper_scrub_bytes_total") > 0);
        await().during(QUIET.multipliedBy(2)).until(() -> peer.metric("fluxkeeper_scrub_bytes_total") < 600_000);
        assertThat(fluxkeeper("server", "verify", peer.data).output()).contains("a peer is running on");
        peer.stop();

        Result intact = fluxkeeper("server", "verify", peer.data);
        assertThat(intact.output()).contains("journal: ok", "state: ok", "values: ok: 4 large values");
        assertThat(intact.code()).isZero();
        try (Stream<Path> files = Files.list(peer.data)) {
            Path largest = files.max(
                            Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(largest);
            bytes[150_000] ^= 1;
            Files.write(largest, bytes);
        }
        Result damaged = fluxkeeper("server", "verify", peer.data);
        assertThat(damaged.output()).contains("values: DAMAGED", "the data of /n-0");
        assertThat(damaged.code()).isOne();
    }

    @Test
    @ChecksKeys({"store.commitInterval", "replica.valueCache", "replica.changeLogMemory", "store.changesMax"})
    void theStateStoreFollowsItsSettings() throws Exception {
        LaunchedPeer peer = peer().debuggable()
                .set("store.commitInterval", "50ms")
                .set("replica.valueCache", "1KiB")
                .set("replica.changeLogMemory", 0)
                .set("store.changesMax", 10_000)
                .start();
        ApiClient api = peer.api();
        api.create("/large-1", 300_000);
        api.create("/large-2", 300_000);
        api.create("/history", 0);
        api.call("znode.multi", ApiClient.creates(600, "/history/n-"));

        double commits = peer.metric(COMMITS);
        await().atMost(PROMISED_BY_KEY).until(() -> {
            api.set("/history", 1);
            return peer.metric(COMMITS) > commits + 5;
        });

        await().until(() -> {
            api.call("znode.get", "{'path':'/large-1'}");
            api.call("znode.get", "{'path':'/large-2'}");
            return peer.metric("fluxkeeper_values_read_seconds_count") > 4;
        });

        try (Debugger debugger = peer.debugger()) {
            ThreadReference store = debugger.suspend("fluxkeeper-store");
            CompletableFuture<String> oldChange = api.watch("{'path':'/history','from':{'zxid':'0'}}")
                    .filter(item -> item.contains("CREATED"))
                    .next()
                    .toFuture();
            await().alias("old changes are read from the store, not from memory")
                    .during(QUIET)
                    .until(() -> !oldChange.isDone());
            store.resume();
            assertThat(oldChange).succeedsWithin(SOON);

            debugger.suspend("fluxkeeper-store");
            // The replica flushes its dirty rows to the store once it has 32,768 of them, or earlier.
            int multis = 0;
            while (!api.call("znode.multi", ApiClient.creates(1_000, "/n-")).contains("TOO_BUSY")) {
                assertThat(++multis)
                        .as("thousands of znodes created while the store is stalled")
                        .isLessThan(40);
            }
        }
    }

    @Test
    @ChecksKeys("journal.freeBytesMin")
    void writesAreRejectedBelowTheMinimumFreeSpace() throws Exception {
        ApiClient api =
                peer().set("journal.freeBytesMin", "100000000GiB").start().api();

        await().untilAsserted(() -> assertThat(api.tryCreate("/a", 1)).contains("DISK_FULL"));
    }
}
