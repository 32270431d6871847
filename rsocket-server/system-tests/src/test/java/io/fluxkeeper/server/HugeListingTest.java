package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A client lists more children than fit in its heap and gets a consistent view, while another client keeps reading.
 *
 * <p>For a larger run, use {@code -Dlisting.children=1000000 -Dlisting.heap=64m}. The test prints the p99 read latency
 * before and during the listing.
 */
@Tag("slow")
class HugeListingTest {
    private static final int CHILDREN = Integer.getInteger("listing.children", 50_000);
    private static final String HEAP = System.getProperty("listing.heap", "24m");
    private static final int PER_MULTI = 1_000;

    @Test
    void listingDoesNotHoldAllNamesInMemory() throws Exception {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1).block(SOON);
        try {
            ensemble.ready().block(SOON);
            String address = ensemble.addresses().get(0).toString();
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(address)
                    .requestTimeout(SOON)
                    .connect()
                    .block(SOON);
            client.raw().create("/huge", null).block(SOON);
            for (int from = 0; from < CHILDREN; from += PER_MULTI) {
                createSome(client, from, Math.min(CHILDREN, from + PER_MULTI));
            }
            List<Long> alone = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                alone.add(readNanos(client));
            }

            List<Long> meanwhile = new ArrayList<>();
            try (ChildProcess listing = list(address)) {
                while (listing.isAlive()) {
                    meanwhile.add(readNanos(client));
                }
                assertThat(listing.output().lines()).as(listing.errors()).contains(CHILDREN + " names");
            }
            System.out.printf(
                    "listing: children=%d heap=%s, a get's p99 %d us alone, %d us meanwhile%n",
                    CHILDREN, HEAP, p99Micros(alone), p99Micros(meanwhile));
            client.close().block(SOON);
        } finally {
            ensemble.close().block(SOON);
        }
    }

    private static void createSome(FluxkeeperClient client, int from, int to) {
        MultiBuilder multi = client.multi();
        for (int i = from; i < to; i++) {
            multi = multi.create(
                    String.format("/huge/a-child-with-a-name-of-some-length-%09d", i), null, CreateMode.PERSISTENT);
        }
        multi.run().block(SOON);
    }

    private static ChildProcess list(String address) {
        return Launcher.java("-Xmx" + HEAP, "-XX:+UseSerialGC")
                .main(ListingProcess.class, address, "/huge")
                .separateErrors()
                .start();
    }

    private static long readNanos(FluxkeeperClient client) {
        long start = System.nanoTime();
        client.raw().get("/huge").block(SOON);
        return System.nanoTime() - start;
    }

    private static long p99Micros(List<Long> nanos) {
        Collections.sort(nanos);
        return nanos.isEmpty() ? 0 : nanos.get(nanos.size() * 99 / 100) / 1_000;
    }
}
