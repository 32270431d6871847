package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds which peers currently accept writes, which of them replicate to each other, and what each can read. */
final class ServingEnsembles {
    private static final AtomicLong PROBES = new AtomicLong();

    /** The names of the top-level znodes on each serving machine. */
    private final Map<Integer, TreeSet<String>> contents = new TreeMap<>();

    private ServingEnsembles() {}

    /** Writes one znode through each serving peer, then reads the tree from each of them. */
    static ServingEnsembles find(Machines machines) {
        List<Machine> writing = machines.all().stream()
                .filter(Machine::serves)
                .filter(machine -> ask(
                        machine,
                        client -> client.raw()
                                .create("/probe-" + PROBES.incrementAndGet(), null)
                                .block(SOON)))
                .toList();
        ServingEnsembles found = new ServingEnsembles();
        for (Machine machine : writing) {
            ask(machine, client -> {
                client.raw().sync().block(SOON);
                List<String> names = client.raw().children("/").block(SOON).names();
                found.contents.put(machine.number, new TreeSet<>(names));
            });
        }
        return found;
    }

    /** @return whether the request was answered */
    private static boolean ask(Machine machine, Consumer<FluxkeeperClient> question) {
        try {
            FluxkeeperClient client = machine.peer().connect();
            try {
                question.accept(client);
                return true;
            } finally {
                client.close().block(SOON);
            }
        } catch (FluxkeeperException notServingAnyMore) {
            return false;
        }
    }

    boolean has(Machine machine) {
        return contents.containsKey(machine.number);
    }

    /** Returns the names that are readable from at least one peer. */
    TreeSet<String> readable() {
        return contents.values().stream().flatMap(Collection::stream).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Describes each split brain: two peers that share acknowledged writes but do not see each other's new writes. */
    List<String> thatShare(Collection<String> acknowledged) {
        List<String> pairs = new ArrayList<>();
        contents.forEach((one, ofOne) -> contents.forEach((other, ofOther) -> {
            boolean apart = one < other && !ofOne.equals(ofOther);
            long common = acknowledged.stream()
                    .filter(name -> ofOne.contains(name) && ofOther.contains(name))
                    .count();
            if (apart && common > 0) {
                pairs.add("two ensembles serve: machines " + one + " and " + other + " have " + common
                        + " acknowledged writes in common, and each takes writes that the other one lacks");
            }
        }));
        return pairs;
    }
}
