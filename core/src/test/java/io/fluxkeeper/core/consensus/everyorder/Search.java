package io.fluxkeeper.core.consensus.everyorder;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Breadth-first search of all reachable states; stops at the first violated invariant. */
final class Search {
    /**
     * The result of a search.
     *
     * @param states the number of states visited
     * @param violation the shortest trace to a violation, one line per step; null if there is none
     */
    record Result(int states, @Nullable String violation) {}

    private final Scenario scenario;
    private final Elections elections;
    private final Replication replication;
    private final MembershipChanges changes;
    private final DiskLosses disks;
    private final SafetyInvariants promises;
    private final StateReduction forgetting;
    private final Symmetry symmetry;

    private final VisitedStates seen = new VisitedStates();
    private final ArrayDeque<World> open = new ArrayDeque<>();
    /** For each state, in order of discovery: its predecessor and the index of the step that led to it. */
    private int[] parents = new int[1 << 16];

    private short[] steps = new short[1 << 16];

    private @Nullable String violation;

    Search(Scenario scenario, @Nullable Rule broken) {
        this.scenario = scenario;
        Quorums quorums = new Quorums(scenario.sets(), broken);
        FollowerSteps following = new FollowerSteps(scenario, broken);
        elections = new Elections(scenario, following);
        replication = new Replication(scenario, quorums, following);
        changes = new MembershipChanges(scenario, quorums, following, broken);
        disks = new DiskLosses(scenario, quorums, following, broken);
        promises = new SafetyInvariants(scenario, quorums);
        forgetting = new StateReduction(scenario, quorums);
        symmetry = new Symmetry(scenario);
    }

    Result run() {
        meet(scenario.first(), -1, 0);
        int at = 0;
        for (int taken = 0; taken < scenario.bounds().steps() && !open.isEmpty() && violation == null; taken++) {
            for (int end = seen.size(); at < end && violation == null; at++) {
                expand(open.remove(), at);
            }
        }
        return new Result(seen.size(), violation);
    }

    private void expand(World world, int at) {
        int[] step = {0};
        next(world, (next, words) -> meet(promises.after(next), at, step[0]++));
    }

    private void next(World world, Steps taken) {
        elections.next(world, taken);
        replication.next(world, taken);
        changes.next(world, taken);
        disks.next(world, taken);
    }

    private void meet(World met, int parent, int step) {
        if (violation != null) {
            return;
        }
        String wrong = promises.broken(met);
        if (wrong != null) {
            violation = wayTo(parent, step) + wrong;
            return;
        }
        World world = forgetting.forget(met);
        int index = seen.size();
        if (!seen.add(symmetry.fingerprint(world))) {
            return;
        }
        if (index == parents.length) {
            parents = Arrays.copyOf(parents, index * 2);
            steps = Arrays.copyOf(steps, index * 2);
        }
        parents[index] = parent;
        steps[index] = (short) step;
        open.add(world);
    }

    /** Replays the path to a state to describe its steps. */
    private String wayTo(int last, int lastStep) {
        List<Integer> way = new ArrayList<>();
        way.add(lastStep);
        for (int at = last; at > 0; at = parents[at]) {
            way.add((int) steps[at]);
        }
        Collections.reverse(way);
        StringBuilder lines = new StringBuilder();
        World world = scenario.first();
        for (int step : way) {
            List<World> worlds = new ArrayList<>();
            List<Supplier<String>> words = new ArrayList<>();
            next(world, (next, said) -> {
                worlds.add(next);
                words.add(said);
            });
            world = forgetting.forget(promises.after(worlds.get(step)));
            lines.append(words.get(step).get()).append('\n');
        }
        return lines.toString();
    }
}
