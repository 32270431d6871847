package io.fluxkeeper.server.fault;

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
 * The writes that a service has acknowledged, and what it owes for them whatever its operator does. In the end,
 *
 * <ul>
 *   <li>each is readable from the ensemble that serves; or the peers that have it do not serve, keep it on their disks, and
 *       say whose directory that is, or whose two histories do not go together;
 *   <li>and no two ensembles serve that have one of them in common.
 * </ul>
 *
 * <p>Where nobody could know that there is more, it is enough that a {@code kept-…} file has it.
 */
final class OwedWrites {
    /** Much longer than any peer waits for others before it goes on without them: a look takes long on a busy machine. */
    private static final Duration SETTLED_WITHIN = Duration.ofSeconds(180);

    /** For one request; a peer may need some time to say that it does not serve. */
    private static final Duration REQUEST = Duration.ofSeconds(30);

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration LOOK = Duration.ofSeconds(1);
    /** Looks in a row that must agree, since peers may be between two states. */
    private static final int STEADY = 4;

    private static final Pattern NAMES = Pattern.compile("owed-[a-z]+-\\d{4}");

    private final Machines machines;
    private final TreeSet<String> acknowledged = new TreeSet<>();
    private int written;
    private boolean mayBeKept;

    OwedWrites(Machines machines) {
        this.machines = machines;
    }

    /**
     * Creates znodes by those machines, as long as they are acknowledged.
     *
     * @param batch a word that tells these writes from others
     * @return how many were
     */
    int write(String batch, int count, int... by) {
        int before = acknowledged.size();
        try {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(machines.addresses(by))
                    .sessionTimeout(REQUEST) // with one, a write is sent again when its leader is gone
                    .requestTimeout(REQUEST)
                    .connect()
                    .block(PATIENCE);
            try {
                for (int i = 0; i < count; i++) {
                    String name = "owed-%s-%04d".formatted(batch, written++);
                    client.create("/" + name, null).block(PATIENCE);
                    acknowledged.add(name);
                }
            } finally {
                client.close().block(PATIENCE);
            }
        } catch (FluxkeeperException refused) {
            System.out.println("owed writes: \"" + batch + "\" ended with " + refused);
        }
        int done = acknowledged.size() - before;
        System.out.printf("owed writes: %d of \"%s\" by machines %s%n", done, batch, Arrays.toString(by));
        return done;
    }

    /** Likewise, and all must be acknowledged. */
    void mustWrite(String batch, int count, int... by) {
        int done = write(batch, count, by);
        if (done != count) {
            throw new AssertionError(done + " of " + count + " writes were acknowledged" + machines.saidByAll());
        }
    }

    /** What was written last was given up on purpose: all copies that are left are older. */
    void forget(String batch) {
        acknowledged.removeIf(name -> name.startsWith("owed-" + batch + "-"));
    }

    /** Nobody who is up could know that there is more. */
    OwedWrites orKept() {
        mayBeKept = true;
        return this;
    }

    /** What one look found. @param wrong for good @param open what may still come right */
    private record Finding(List<String> wrong, List<String> open) {
        boolean isFine() {
            return wrong.isEmpty() && open.isEmpty();
        }
    }

    /** Waits until what is owed is given and remains so, or is lost. */
    void check() {
        int[] inARow = new int[2];
        Finding[] last = new Finding[1];
        try {
            Awaitility.await("what is owed")
                    .atMost(SETTLED_WITHIN)
                    .pollInterval(LOOK)
                    .until(() -> {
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
                    + Refusal.of(machine).words());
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
                (Refusal.of(machine).isClear() ? refused : silent).addAll(DiskTrace.inUse(machine.data(), NAMES));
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

    /** By batch. */
    private static String summary(TreeSet<String> names) {
        return names.stream()
                .collect(Collectors.groupingBy(name -> name.split("-")[1], TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(batch -> batch.getValue() + " of \"" + batch.getKey() + "\"")
                .collect(Collectors.joining(", "));
    }
}
