package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Tracks acknowledged writes, and checks the guarantees that hold despite any operator mistake. Eventually:
 *
 * <ul>
 * <li>Each write is readable from the serving ensemble. Otherwise, the peers that have it do not serve, keep it on
 * disk, and report a foreign data directory or diverged histories.
 * <li>No two separate ensembles that share one of the writes are serving.
 * </ul>
 *
 * <p>If no running peer could know about a write, it is enough that a {@code kept-…} file contains it.
 */
final class AcknowledgedWrites {

    /** The timeout of one request. A peer may take a while to report that it is not serving. */
    private static final Duration REQUEST = Duration.ofSeconds(30);

    private static final Duration LOOK = Duration.ofSeconds(1);
    /** Consecutive checks that must agree, because peers may be in transition. */
    private static final int STEADY = 4;

    private static final Pattern NAMES = Pattern.compile("owed-[a-z]+-\\d{4}");

    private final Machines machines;
    private final TreeSet<String> acknowledged = new TreeSet<>();
    private int written;
    private boolean mayBeKept;

    AcknowledgedWrites(Machines machines) {
        this.machines = machines;
    }

    /**
     * Creates znodes through the given machines until a write is not acknowledged.
     *
     * @param batch a label that distinguishes these writes from others
     * @return the number of acknowledged writes
     */
    int write(String batch, int count, int... by) {
        int before = acknowledged.size();
        try {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(machines.addresses(by))
                    .sessionTimeout(REQUEST) // with a session, writes are retried after a leader failure
                    .requestTimeout(REQUEST)
                    .connect()
                    .block(SOON);
            try {
                for (int i = 0; i < count; i++) {
                    String name = "owed-%s-%04d".formatted(batch, written++);
                    client.raw().create("/" + name, null).block(SOON);
                    acknowledged.add(name);
                }
            } finally {
                client.close().block(SOON);
            }
        } catch (FluxkeeperException refused) {
            System.out.println("owed writes: \"" + batch + "\" ended with " + refused);
        }
        int done = acknowledged.size() - before;
        System.out.printf("owed writes: %d of \"%s\" by machines %s%n", done, batch, Arrays.toString(by));
        return done;
    }

    /** Like {@link #write}, but every write must be acknowledged. */
    void mustWrite(String batch, int count, int... by) {
        int done = write(batch, count, by);
        if (done != count) {
            throw new AssertionError(done + " of " + count + " writes were acknowledged" + machines.saidByAll());
        }
    }

    /** Stops tracking a batch that was discarded on purpose, because all remaining copies predate it. */
    void forget(String batch) {
        acknowledged.removeIf(name -> name.startsWith("owed-" + batch + "-"));
    }

    /**
     * Accepts writes that survive only in a {@code kept-…} file, for cases where no running peer could know of them.
     */
    AcknowledgedWrites orKept() {
        mayBeKept = true;
        return this;
    }

    /**
     * The result of one check.
     *
     * @param wrong permanent violations
     * @param open violations that may still resolve
     */
    private record Finding(List<String> wrong, List<String> open) {
        boolean isFine() {
            return wrong.isEmpty() && open.isEmpty();
        }
    }

    /** Waits until the guarantees hold steadily or are permanently violated. */
    void check() {
        int[] inARow = new int[2];
        Finding[] last = new Finding[1];
        try {
            Awaitility.await("what is owed").atMost(SOON).pollInterval(LOOK).until(() -> {
                Finding finding = look();
                last[0] = finding;
                inARow[0] = finding.isFine() ? inARow[0] + 1 : 0;
                inARow[1] = finding.wrong().isEmpty() ? 0 : inARow[1] + 1;
                return inARow[0] == STEADY || inARow[1] == STEADY;
            });
        } catch (ConditionTimeoutException late) {
            throw new AssertionError("not settled: " + last[0] + machines.saidByAll(), late);
        }
        if (!last[0].isFine()) {
            throw new AssertionError(String.join("; ", last[0].wrong()) + machines.saidByAll());
        }
        for (Machine machine : machines.all()) {
            String does = machine.serves() ? "serves" : machine.isUp() ? "does not serve" : "does not run";
            System.out.println("owed writes: " + machine + " " + does + " "
                    + StartupDiagnosis.of(machine).words());
        }
    }

    private Finding look() {
        ServingEnsembles serving = ServingEnsembles.find(machines);
        List<String> wrong = new ArrayList<>(serving.thatShare(acknowledged));
        TreeSet<String> missing = new TreeSet<>(acknowledged);
        missing.removeAll(serving.readable());
        if (missing.isEmpty()) {
            return new Finding(wrong, List.of());
        }
        TreeSet<String> refused = new TreeSet<>();
        TreeSet<String> silent = new TreeSet<>();
        for (Machine machine : machines.all()) {
            if (mayBeKept) {
                refused.addAll(DiskTrace.kept(machine.data(), NAMES));
            }
            if (!serving.has(machine)) {
                (StartupDiagnosis.of(machine).isClear() ? refused : silent)
                        .addAll(DiskTrace.inUse(machine.data(), NAMES));
            }
        }
        missing.removeAll(refused);
        TreeSet<String> lost = new TreeSet<>(missing);
        lost.removeAll(silent);
        missing.retainAll(silent);
        if (!lost.isEmpty()) {
            wrong.add("lost: " + summary(lost));
        }
        return new Finding(
                wrong,
                missing.isEmpty() ? List.of() : List.of("on disks of peers that do not say why: " + summary(missing)));
    }

    /** Summarizes the names by batch. */
    private static String summary(TreeSet<String> names) {
        return names.stream()
                .collect(Collectors.groupingBy(name -> name.split("-")[1], TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(batch -> batch.getValue() + " of \"" + batch.getKey() + "\"")
                .collect(Collectors.joining(", "));
    }
}
