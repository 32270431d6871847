package io.fluxkeeper.client.recipe.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.support.WorkerAssignment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates workers that join, leave, drain and respond slowly. Each seed gives a reproducible run. */
class BalanceTest {
    private static final int PARTITIONS = 1_000;

    private final SortedMap<String, WorkerAssignment> workers = new TreeMap<>();
    private int moved;
    private int named;

    private static WorkerAssignment entry(int weight) {
        return new WorkerAssignment("w", weight, new BitSet(), new BitSet());
    }

    /** Runs one assignment round of the leader, and returns whether anything changed. */
    private boolean assign() {
        SortedMap<String, WorkerAssignment> changes = Balance.changes(PARTITIONS, workers);
        changes.forEach((id, now) -> {
            BitSet gained = (BitSet) now.has().clone();
            gained.andNot(workers.get(id).has());
            moved += gained.cardinality();
        });
        workers.putAll(changes);
        assertNoneHasTwoOwners();
        return !changes.isEmpty();
    }

    private void assertNoneHasTwoOwners() {
        BitSet seen = new BitSet();
        for (WorkerAssignment entry : workers.values()) {
            for (BitSet part : List.of(entry.has(), entry.leaving())) {
                assertThat(seen.intersects(part)).isFalse();
                seen.or(part);
            }
        }
    }

    private void stopLeaving(Random random, int partsOfTen) {
        workers.replaceAll((id, entry) -> {
            BitSet still = (BitSet) entry.leaving().clone();
            entry.leaving().stream()
                    .filter(p -> random.nextInt(10) < partsOfTen)
                    .forEach(still::clear);
            return new WorkerAssignment(entry.worker(), entry.weight(), entry.has(), still);
        });
    }

    private void settle() {
        boolean changed = true;
        for (int round = 0; changed; round++) {
            assertThat(round).as("rounds until it is settled").isLessThan(10);
            changed = assign();
            boolean leaving =
                    workers.values().stream().anyMatch(entry -> !entry.leaving().isEmpty());
            stopLeaving(new Random(0), 10);
            changed |= leaving;
        }
    }

    /**
     * The minimum number of partitions that any weighted assignment must move. Computed from the workers' shares,
     * independently of the algorithm under test.
     */
    private int mustMove() {
        long weights =
                workers.values().stream().mapToLong(WorkerAssignment::weight).sum();
        int spare = PARTITIONS;
        int kept = 0;
        int couldKeepOneMore = 0;
        for (WorkerAssignment entry : workers.values()) {
            double part = (double) PARTITIONS * entry.weight() / weights;
            int least = (int) Math.floor(part + 1e-9);
            int has = entry.has().cardinality();
            spare -= least;
            kept += Math.min(least, has);
            couldKeepOneMore += has > least && part - least > 1e-9 ? 1 : 0;
        }
        return PARTITIONS - kept - Math.min(spare, couldKeepOneMore);
    }

    private void somethingHappens(Random random) {
        List<String> ids = new ArrayList<>(workers.keySet());
        int what = random.nextInt(10);
        if (ids.size() < 2 || what < 4 && ids.size() < 40) {
            workers.put("w" + named++, entry(1 + random.nextInt(3)));
        } else if (what < 8) {
            workers.remove(ids.get(random.nextInt(ids.size())));
        } else {
            workers.computeIfPresent(
                    ids.get(random.nextInt(ids.size())),
                    (id, old) -> new WorkerAssignment("w", 1 + random.nextInt(4), old.has(), old.leaving()));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void rebalancesWithMinimalMoves(long seed) {
        Random random = new Random(seed);
        for (int event = 0; event < 200; event++) {
            somethingHappens(random);
            int least = mustMove();
            moved = 0;
            settle();

            assertThat(moved).as("moved by event %d of seed %d", event, seed).isEqualTo(least);
            assertThat(mustMove()).as("seed %d", seed).isZero();
            assertBalanced();
        }
    }

    private void assertBalanced() {
        long weights =
                workers.values().stream().mapToLong(WorkerAssignment::weight).sum();
        for (Map.Entry<String, WorkerAssignment> worker : workers.entrySet()) {
            double part = (double) PARTITIONS * worker.getValue().weight() / weights;
            assertThat((double) worker.getValue().has().cardinality()).isBetween(Math.floor(part), Math.ceil(part));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13, 14})
    void staysSafeWithSlowWorkersAndMembershipChurn(long seed) {
        Random random = new Random(seed);
        for (int event = 0; event < 500; event++) {
            if (random.nextInt(3) == 0) {
                somethingHappens(random);
            }
            assign();
            stopLeaving(random, 4);
        }
        settle();
        assertBalanced();
    }

    @Test
    void drainingWorkerReleasesAllPartitionsAndNoWorkersMeansNoChanges() {
        workers.put("a", entry(1));
        workers.put("b", entry(1));
        settle();
        workers.put("a", new WorkerAssignment("w", 0, workers.get("a").has(), new BitSet()));
        settle();
        assertThat(workers.get("a").isEmpty()).isTrue();
        assertThat(workers.get("b").has().cardinality()).isEqualTo(PARTITIONS);

        workers.put("b", new WorkerAssignment("w", 0, workers.get("b").has(), new BitSet()));
        settle();
        assertThat(workers.get("b").isEmpty()).isTrue();
        assertThat(Balance.changes(PARTITIONS, new TreeMap<>())).isEmpty();
    }

    @Test
    void anEntryIsStoredWithItsRanges() throws Exception {
        BitSet has = new BitSet();
        has.set(0, 5);
        has.set(7);
        has.set(900, 1_000);
        WorkerAssignment entry = new WorkerAssignment("host \"7\"", 3, has, new BitSet());
        assertThat(new String(entry.data(), java.nio.charset.StandardCharsets.UTF_8))
                .isEqualTo("{\"worker\":\"host \\\"7\\\"\",\"weight\":3,\"has\":\"0-4,7,900-999\",\"leaving\":\"\"}");
        assertThat(WorkerAssignment.of(entry.data(), PARTITIONS)).isEqualTo(entry);
    }
}
