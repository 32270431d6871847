package io.fluxkeeper.core.store;

import static io.fluxkeeper.core.store.StateStoreContract.delta;
import static io.fluxkeeper.core.store.StateStoreContract.put;
import static io.fluxkeeper.core.store.StateStoreContract.remove;
import static io.fluxkeeper.core.store.StateStoreContract.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.FaultyFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * After a power loss during a commit, the store recovers either that version or the previous one, intact. Any blocks
 * that MVStore had not synced may be lost. {@code -Dstate.seeds=N} runs more seeds, and
 * {@code -Dstate.seed=N} runs one.
 */
class StateFileCrashTest {
    private static final int ROWS = 800;

    @Test
    void crashLeavesTheLastCommittedOrTheInProgressVersion() throws IOException {
        long first = Long.getLong("state.seed", 31);
        long seeds = Long.getLong("state.seeds", System.getProperty("state.seed") == null ? 6 : 1);
        for (long seed = first; seed < first + seeds; seed++) {
            Run run = new Run(seed);
            assertThatCode(run::go).as("-Dstate.seed=%d", seed).doesNotThrowAnyException();
        }
    }

    /** For this case, the journal is kept from the previous version on. */
    @Test
    void whenTheNewestVersionIsDamagedTheOneBeforeIsWhole() throws IOException {
        for (long seed = 1; seed <= Long.getLong("state.seeds", 5); seed++) {
            new Run(seed).damageTheNewest();
        }
    }

    private static final class Run {
        private final long seed;
        private final SplittableRandom random;
        private final FaultyFiles files = new FaultyFiles();
        private final MvStateStores stores = new MvStateStores(files, new PeerId(1));
        private final String name;
        private TreeMap<String, String> durable = new TreeMap<>();
        private long zxid;
        private long durableZxid;

        Run(long seed) throws IOException {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            this.name = stores.receive().finish(StateStoreContract.meta(0));
        }

        void go() throws IOException {
            for (int crash = 0; crash < 40; crash++) {
                TreeMap<String, String> next = new TreeMap<>(durable);
                StateStore store = stores.open(name);
                int commits = random.nextInt(1 << random.nextInt(6));
                for (int commit = 0; commit < commits; commit++) {
                    changeOrLeaveToCompaction(store, next);
                    store.commit();
                    durable = new TreeMap<>(next);
                    durableZxid = zxid;
                }
                changeOrLeaveToCompaction(store, next);
                files.failForce(random.nextBoolean() ? 1 : 2 + random.nextInt(3));
                try {
                    store.commit();
                    durable = new TreeMap<>(next);
                    durableZxid = zxid;
                } catch (IOException died) {
                    assertThat(died).as("seed %d", seed).hasMessageContaining("Input/output error");
                }
                if (random.nextInt(8) == 0) {
                    files.killProcess();
                } else {
                    files.crash(random);
                }
                durable = afterCrash(next);
            }
        }

        private void changeOrLeaveToCompaction(StateStore store, Map<String, String> state) throws IOException {
            if (!store.needsCompaction() || random.nextBoolean()) {
                change(store, state);
            }
        }

        void damageTheNewest() throws IOException {
            TreeMap<String, String> next = new TreeMap<>();
            try (StateStore store = stores.open(name)) {
                for (int commit = 0; commit < 60 + random.nextInt(40); commit++) {
                    durable = new TreeMap<>(next);
                    durableZxid = zxid;
                    change(store, next);
                    store.commit();
                }
            }
            files.zero(name, newestChunk(), newestChunk() + 64);
            try (StateStore store = stores.open(name)) {
                assertThat(store.meta().applied().value())
                        .as("zxid, seed %d", seed)
                        .isEqualTo(durableZxid);
                assertThat(rows(store).equals(rowsOf(durable)))
                        .as("rows, seed %d", seed)
                        .isTrue();
            }
        }

        /** The newest chunk according to the file header. */
        private int newestChunk() {
            String header = new String(files.bytes(name), 0, 200, StandardCharsets.ISO_8859_1);
            Matcher block = Pattern.compile("\\bblock:([0-9a-f]+)").matcher(header);
            assertThat(block.find()).isTrue();
            return Integer.parseInt(block.group(1), 16) * 4096;
        }

        private TreeMap<String, String> afterCrash(TreeMap<String, String> next) throws IOException {
            try (StateStore store = stores.open(name)) {
                long found = store.meta().applied().value();
                assertThat(found).as("zxid after a crash, seed %d", seed).isIn(durableZxid, zxid);
                TreeMap<String, String> state = found == durableZxid ? durable : next;
                assertThat(rows(store).equals(rowsOf(state)))
                        .as("the rows are those of that zxid, seed %d", seed)
                        .isTrue();
                durableZxid = found;
                zxid = found;
                return state;
            }
        }

        private static List<String> rowsOf(Map<String, String> state) {
            List<String> rows = new ArrayList<>();
            state.forEach((key, value) -> rows.add("ZNODES " + key + "=" + value));
            return rows;
        }

        private void change(StateStore store, Map<String, String> state) throws IOException {
            int count = 1 + random.nextInt(1 << random.nextInt(8));
            for (int i = 0; i < count; i++) {
                String key = String.format("/row-%04d", random.nextInt(ROWS));
                if (random.nextInt(4) == 0) {
                    state.remove(key);
                    store.stage(delta(++zxid, remove(StateTable.ZNODES, key)));
                } else {
                    String value =
                            String.valueOf((char) ('a' + random.nextInt(26))).repeat(random.nextInt(2_000));
                    state.put(key, value);
                    store.stage(delta(++zxid, put(StateTable.ZNODES, key, value)));
                }
            }
        }
    }
}
