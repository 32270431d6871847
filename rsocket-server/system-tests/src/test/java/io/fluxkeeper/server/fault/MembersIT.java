package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.EnsembleMembers;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.ServerReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes membership while eight clients write. The clients start with three addresses and discover the others. Each
 * round adds two members, removes the leader, replaces a killed machine with an empty one under the same id, and moves
 * a peer. Use {@code -Dmembers.rounds=50} for a long run, and {@code -Dfault.seed=N} to vary it.
 */
@Tag("long")
class MembersIT {
    static final int MACHINES = 7;

    private static final int WRITES = 20;
    private static final int ROUNDS_A_DEATH = 3;

    /** Clients refresh the member list every ten seconds. */
    private static final Duration LEARNING = Duration.ofSeconds(11);

    private final Random random = new Random(FaultSeed.VALUE);

    /** Which machine each member is on. */
    private final TreeMap<Integer, Integer> on = new TreeMap<>();

    private final Deque<Integer> free = new ArrayDeque<>();

    /** The write stalls measured for each kind of step, in milliseconds. */
    private final Map<String, List<Long>> pauses = new LinkedHashMap<>();

    @Test
    void noWriteIsLostDuringMembershipChanges(@TempDir Path directory) {
        try (Machines machines = new Machines(directory, ProcessEnsemble.CONSENSUS, MACHINES)) {
            machines.start(Machines.line(1, 2, 3), List.of(1, 2, 3));
            machines.awaitServing(1, 2, 3);
            Writers writers = Writers.started(machines.addresses(1, 2, 3));
            changeMembersAndCheck(machines, writers, Integer.getInteger("members.rounds", 1));
            writers.close();
        }
    }

    /** @param machines with the peers 1 to 3 serving on the first three */
    void changeMembersAndCheck(Machines machines, Writers writers, int rounds) {
        for (int id = 1; id <= MACHINES; id++) {
            if (id <= 3) {
                on.put(id, id);
            } else {
                free.add(id);
            }
        }
        for (int round = 1; round <= rounds; round++) {
            round(machines, writers, rounds);
            if (round % ROUNDS_A_DEATH == 0) {
                leaderDies(machines, writers);
            }
            System.out.printf("members: round %d, now %s; longest pause of a client's writes:%n", round, on);
            pauses.forEach((step, millis) -> System.out.printf("  %s: %s%n", step, inWords(millis)));
        }
        writers.awaitProgress(WRITES);
        writers.stopAndCheck(on.values().stream()
                .map(machine -> machines.get(machine).peer())
                .toList());
    }

    private void round(Machines machines, Writers writers, int rounds) {
        int first = add(machines);
        int second = add(machines);
        step(
                writers,
                "two are added",
                () -> change(machines, Map.of(first, place(machines, first), second, place(machines, second))));
        if (rounds == 1) {
            writers.pauseDuring(MembersIT::waitUntilClientsKnow);
        } else { // a long run reports this step as the baseline of its pauses
            step(writers, "nothing happens", MembersIT::waitUntilClientsKnow);
        }
        step(writers, "the leader is removed", () -> remove(machines, leader(machines)));
        step(writers, "a machine is replaced", () -> replace(machines, anyMember()));
        step(writers, "a peer moves", () -> move(machines, anyMember()));
        step(writers, "a peer is removed", () -> remove(machines, anyMember()));
    }

    /** Measures a leader failure as a baseline. */
    private void leaderDies(Machines machines, Writers writers) {
        int leader = leader(machines);
        step(writers, "the leader dies", () -> machines.get(on.get(leader)).kill());
        start(machines, leader);
        machines.awaitServing(on.get(leader));
    }

    private void step(Writers writers, String name, Runnable what) {
        writers.takeLongestGapMillis();
        what.run();
        writers.awaitProgress(WRITES);
        pauses.computeIfAbsent(name, first -> new ArrayList<>()).add(writers.takeLongestGapMillis());
    }

    private static String inWords(List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        return "%d ms (%d to %d)"
                .formatted(sorted.get(sorted.size() / 2), sorted.get(0), sorted.get(sorted.size() - 1));
    }

    private static void waitUntilClientsKnow() {
        long until = System.nanoTime() + LEARNING.toNanos();
        Awaitility.await().until(() -> System.nanoTime() > until);
    }

    private int anyMember() {
        return List.copyOf(on.keySet()).get(random.nextInt(on.size()));
    }

    private int add(Machines machines) {
        int id = 1;
        while (on.containsKey(id)) {
            id++;
        }
        on.put(id, free.remove());
        start(machines, id);
        return id;
    }

    private void start(Machines machines, int id) {
        String line = on.entrySet().stream()
                .map(member -> member.getKey() + "=10.0.0." + member.getValue() + ":7501:7401")
                .collect(Collectors.joining(","));
        machines.get(on.get(id)).run(Machines.server(id, line));
    }

    private void replace(Machines machines, int id) {
        int lost = on.get(id);
        machines.get(lost).kill();
        machines.get(lost).emptyData();
        on.put(id, free.remove());
        free.add(lost);
        start(machines, id);
        change(machines, Map.of(id, place(machines, id)));
        machines.awaitVote(on.get(id));
    }

    private void remove(Machines machines, int id) {
        change(machines, Map.of(id, EnsembleMembers.NONE));
        int machine = on.remove(id);
        machines.stop(machine);
        machines.get(machine).emptyData();
        free.add(machine);
    }

    private void move(Machines machines, int id) {
        int from = on.get(id);
        int to = free.remove();
        machines.stop(from);
        machines.get(from).copyData(machines.get(to).data());
        machines.get(from).emptyData();
        free.add(from);
        on.put(id, to);
        start(machines, id);
        change(machines, Map.of(id, place(machines, id)));
        machines.awaitServing(to);
    }

    private String place(Machines machines, int id) {
        Machine machine = machines.get(on.get(id));
        return "127.0.0.1:" + machine.peerPort + ":" + machine.clientPort;
    }

    private int leader(Machines machines) {
        int machine = machines.leader().number;
        return on.entrySet().stream()
                .filter(member -> member.getValue() == machine)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** Submits the change through any serving peer, and waits until it has taken effect. */
    private void change(Machines machines, Map<Integer, String> changes) {
        String[] serving = on.values().stream()
                .filter(machine -> machines.get(machine).isUp())
                .map(machine -> machines.get(machine).clientAddress())
                .toArray(String[]::new);
        FluxkeeperClient client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(serving)
                .connect()
                .block(SOON);
        client.admin().members().change(changes).block(SOON);
        TreeSet<Integer> wanted = new TreeSet<>(on.keySet());
        changes.forEach((id, place) -> {
            if (place.equals(EnsembleMembers.NONE)) {
                wanted.remove(id);
            }
        });
        try {
            Awaitility.await("voters " + wanted)
                    .until(() ->
                            voters(client.admin().members().list().block(SOON)).equals(wanted));
        } catch (ConditionTimeoutException late) {
            throw new AssertionError(late.getMessage() + machines.saidByAll(), late);
        }
        client.close().block(SOON);
    }

    private static TreeSet<Integer> voters(ServerReply.Members members) {
        return members.members().stream()
                .filter(ServerReply.Member::votes)
                .map(member -> member.peer().value())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
