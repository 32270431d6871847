package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Connectivity;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.VersionedStateFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Injects the faults that {@link FaultInjector} lacks. They last until {@link #undoAll}. */
final class LastingFaults {

    private enum Kind {
        ISOLATE,
        PARTITION,
        DEGRADE_PEER,
        DEGRADE_CLIENTS,
        KILL,
        CHANGE_MEMBERS,
        UPGRADE,
        DAMAGE
    }

    /** How long the operator waits for a response. The request may still take effect later. */
    private static final Duration PATIENCE = ofSeconds(5);

    private static final int SPARE_PEERS = 2;

    /** Enough to fill several undo blocks, of which only the newest is also in memory. */
    private static final int FILLER_BYTES = 400;

    private final SimulatedEnsemble ensemble;
    private final Peers peers;
    private final RandomGenerator random;
    private final FluxkeeperClient operator;
    private final Collection<SimulatedProcess> processes;

    /** The voters of the last completed change, and of each change that was requested since. */
    private final List<List<PeerId>> voterSets = new ArrayList<>();

    /** The spare peers that stay down until a member list names them. */
    private final Set<PeerId> unused = new TreeSet<>();

    private boolean damaged;

    /** Whether the ensemble is known to run the newest semantics version. */
    private boolean upgraded;

    LastingFaults(SimulatedEnsemble ensemble, Collection<SimulatedProcess> processes) {
        this.ensemble = ensemble;
        this.peers = ensemble.hosts();
        this.random = ensemble.random();
        this.operator = ensemble.client();
        this.processes = processes;
        this.upgraded = peers.awaitLeader().supportedVersion() == SemanticsVersion.known();
        voterSets.add(ensemble.peers());
        unused.addAll(Operator.startPeers(ensemble, SPARE_PEERS));
        unused.forEach(ensemble::kill);
    }

    List<List<PeerId>> voterSets() {
        return voterSets;
    }

    void injectOne() {
        switch (anyOf(List.of(Kind.values()))) {
            case ISOLATE -> {
                PeerId victim = victim();
                othersThan(victim).forEach(other -> ensemble.cutLink(victim, other));
            }
            case PARTITION -> partition();
            case DEGRADE_PEER -> {
                PeerId victim = victim();
                othersThan(victim).forEach(other -> degrade(Peers.machine(victim), Peers.machine(other)));
            }
            case DEGRADE_CLIENTS -> processes.forEach(process -> degrade(process.name(), Peers.machine(victim())));
            case KILL -> ensemble.kill(victim());
            case CHANGE_MEMBERS -> changeMembers();
            case UPGRADE -> upgrade();
            case DAMAGE -> damageWhileAnotherIsDown();
        }
    }

    void undoAll() {
        ensemble.heal();
        peers.ids().stream().filter(peer -> !unused.contains(peer)).forEach(ensemble::restart);
    }

    private void partition() {
        int count = peers.ids().size();
        Connectivity graph = new Connectivity(count, random.nextInt(Connectivity.count(count)));
        for (PeerId peer : peers.ids()) {
            peers.ids().stream()
                    .filter(other -> other.compareTo(peer) > 0 && !graph.links(peer, other))
                    .forEach(other -> ensemble.cutLink(peer, other));
        }
    }

    private void degrade(String one, String other) {
        degradeOneWay(one, other);
        degradeOneWay(other, one);
    }

    private void degradeOneWay(String from, String to) {
        switch (random.nextInt(4)) {
            case 0 -> ensemble.world().network().stall(from, to);
            case 1 -> ensemble.world().network().trickle(from, to, ofMillis(random.nextInt(300, 1_200)));
            default -> {}
        }
    }

    private void changeMembers() {
        List<PeerId> all = shuffled(peers.ids());
        List<PeerId> voters = all.subList(0, 3);
        List<PeerId> observers = all.subList(3, 3 + random.nextInt(2));
        ensemble.note("wants the voters " + voters + " and the observers " + observers);
        voterSets.add(voters);
        for (PeerId member : all.subList(0, voters.size() + observers.size())) {
            if (unused.remove(member)) {
                ensemble.restart(member);
            }
        }
        attempt(operator.admin().members().replace(Operator.members(voters, observers)));
    }

    /** Narrows {@link #voterSets} if no change is in progress. Requires a sound network. */
    void forgetCompletedChanges() {
        attempt(operator.at("/")
                .freshness(Freshness.linearizable())
                .get()
                .then(operator.admin().members().list())
                .map(ServerReply.Members::members)
                .filter(members -> members.stream()
                        .allMatch(member -> member.votes() == member.wanted().equals("voter")))
                .doOnNext(members -> {
                    voterSets.clear();
                    voterSets.add(members.stream()
                            .filter(ServerReply.Member::votes)
                            .map(ServerReply.Member::peer)
                            .toList());
                }));
    }

    private void upgrade() {
        for (PeerId peer : shuffled(peers.ids())) {
            if (peers.host(peer).supportedVersion() < SemanticsVersion.known()) {
                ensemble.note("upgrades peer " + peer);
                ensemble.kill(peer);
                peers.disk(peer).upgrade();
                ensemble.restart(peer);
                ensemble.runFor(ofMillis(random.nextInt(3_000)));
            }
        }
        attempt(operator.admin()
                .changeSettings(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()))
                .doOnNext(changed -> upgraded = true));
    }

    /** One voter misses so much that it needs a snapshot, which only the damaged one can send. Once per run, so that no data is lost. */
    private void damageWhileAnotherIsDown() {
        List<PeerId> voters = shuffled(voterSets.get(0));
        if (damaged || !voters.stream().allMatch(voter -> peers.host(voter).serves())) {
            return;
        }
        damaged = true;
        ensemble.kill(voters.get(0));
        attempt(Flux.range(0, 2 * PeerDisk.HISTORY_ENTRIES)
                .flatMap(n -> operator.at("/filler/" + n / 2).put(new byte[FILLER_BYTES + n % 2]))
                .then());
        ensemble.runFor(ofSeconds(5));
        ensemble.kill(voters.get(1));
        StateTable table = random.nextBoolean() ? StateTable.UNDO : anyOf(List.copyOf(StateTable.STORED));
        // At an older semantics version, only a quorum can give up a block of the past.
        flipBit(voters.get(2), upgraded ? table : StateTable.ZNODES);
        ensemble.restart(voters.get(0));
    }

    private void flipBit(PeerId peer, StateTable table) {
        VersionedStateFiles states = peers.disk(peer).states();
        SelfRepairingStore store = peers.host(peer).store();
        List<String> keys = states.keys(store.fileName(), table);
        if (!keys.isEmpty()) {
            states.flipBit(store.fileName(), table, anyOf(keys));
            store.reportDamage("a bit is flipped in " + table);
        }
    }

    private void attempt(Mono<?> request) {
        ensemble.await(request.take(PATIENCE).onErrorComplete(FluxkeeperException.class));
    }

    /** The leader in half of all cases. */
    private PeerId victim() {
        PeerId any = anyOf(anyOf(voterSets));
        return random.nextBoolean() ? peers.leader().map(ReplicaHost::id).orElse(any) : any;
    }

    private List<PeerId> othersThan(PeerId peer) {
        return peers.ids().stream().filter(other -> !other.equals(peer)).toList();
    }

    private List<PeerId> shuffled(List<PeerId> all) {
        List<PeerId> copy = new ArrayList<>(all);
        Collections.shuffle(copy, new Random(random.nextLong()));
        return copy;
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
