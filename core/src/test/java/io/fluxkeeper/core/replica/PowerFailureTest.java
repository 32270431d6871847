package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fluxkeeper.core.journal.FaultyFiles;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A single peer with the real journal, state file and blob files loses power at random fsyncs, also during startup. It must start
 * without reporting damage, and with every acknowledged write. {@code -Dpower.seeds=N} runs more seeds, and {@code -Dpower.seed=N} runs one.
 */
class PowerFailureTest {
    private static final int FAILURES = 30;
    private static final int ZNODES = 120;

    @Test
    void noAcknowledgedWriteIsLost() {
        long first = Long.getLong("power.seed", 1);
        long seeds = Long.getLong("power.seeds", System.getProperty("power.seed") == null ? 4 : 1);
        for (long seed = first; seed < first + seeds; seed++) {
            assertThatCode(new Run(seed)::go).as("-Dpower.seed=%d", seed).doesNotThrowAnyException();
        }
    }

    private static final class Run {
        private final FaultyFiles files = new FaultyFiles();
        private final SplittableRandom random;
        private final Map<String, byte[]> acknowledged = new TreeMap<>();
        private Map.@Nullable Entry<String, byte[]> inFlight;

        Run(long seed) {
            this.random = new SplittableRandom(seed);
        }

        void go() throws IOException {
            start().recovered.close(); // an interrupted first startup leaves a note, although there is nothing to lose
            for (int failure = 0; failure < FAILURES; failure++) {
                if (random.nextInt(4) == 0) {
                    failDuring(12, this::start);
                }
                SinglePeerOnDisk peer = start();
                check(peer);
                for (int round = random.nextInt(3); round > 0; round--) {
                    write(peer);
                    peer.commit();
                }
                write(peer);
                switch (random.nextInt(4)) {
                    case 0 -> failDuring(20, () -> write(peer));
                    case 1 -> failDuring(10, peer::clean);
                    default -> {
                        peer.flush();
                        failDuring(2, peer.recovered.store()::commit);
                    }
                }
            }
            check(start());
        }

        private interface Work {
            void run() throws IOException;
        }

        private void failDuring(int fsyncsMax, Work work) {
            files.failForce(1 + random.nextInt(fsyncsMax));
            try {
                work.run();
            } catch (IOException failure) {
                assertThat(failure).hasStackTraceContaining("Input/output error");
            }
            if (random.nextInt(6) == 0) {
                files.killProcess();
            } else {
                files.crash(random);
            }
        }

        private SinglePeerOnDisk start() throws IOException {
            return new SinglePeerOnDisk(files, false);
        }

        private void write(SinglePeerOnDisk peer) throws IOException {
            for (int i = random.nextInt(40); i > 0; i--) {
                String path = "/znode-" + random.nextInt(ZNODES);
                byte[] value =
                        SinglePeerOnDisk.value(random.nextInt(), random.nextInt(random.nextInt(4) == 0 ? 6_000 : 500));
                inFlight = Map.entry(path, value);
                peer.put(path, value);
                acknowledged.put(path, value);
                inFlight = null;
            }
        }

        private void check(SinglePeerOnDisk peer) throws IOException {
            assertThat(peer.recovered.log().note()).isEmpty();
            Map.Entry<String, byte[]> unknown = inFlight;
            if (unknown != null
                    && peer.recovered.state().tree().get(unknown.getKey()) != null
                    && Arrays.equals(peer.get(unknown.getKey()), unknown.getValue())) {
                acknowledged.put(unknown.getKey(), unknown.getValue());
            }
            inFlight = null;
            for (Map.Entry<String, byte[]> znode : acknowledged.entrySet()) {
                assertThat(peer.get(znode.getKey())).as(znode.getKey()).isEqualTo(znode.getValue());
            }
        }
    }
}
