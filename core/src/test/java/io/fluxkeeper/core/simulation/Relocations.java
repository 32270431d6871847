package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an operator whose flags disagree with the member list: all machines get new addresses, a peer's data is
 * started at test addresses, and peer 1 keeps a single-peer flag. Peers have addresses only in these runs;
 * a link then requires the peer with the higher id to dial the correct address of the other.
 */
final class Relocations {
    private static final PeerId FIRST = new PeerId(1);
    private static final String TEST_SITE = "test";
    private static final int BOOTSTRAP_DELAY_TICKS = 20;
    private static final int PATIENCE_TICKS = 3_000;
    private static final int ASK_AGAIN_TICKS = 40;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean atWork;

    /** The peers in each peer's next {@code --ensemble}, where that list is incomplete. */
    private final Map<PeerId, Set<PeerId>> shortFlags = new TreeMap<>();

    /** The flags of each peer's last process. */
    private final Map<PeerId, Ensemble> started = new TreeMap<>();

    /** For each peer, the addresses at which it dials the others. */
    private final Map<PeerId, Map<PeerId, String>> dials = new TreeMap<>();

    /** The peer that is started at test addresses; null for none. */
    private @Nullable PeerId copy;

    private int site;

    Relocations(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 59);
        this.atWork = simulation.has(Scenario.RELOCATIONS);
    }

    boolean isAtWork() {
        return atWork;
    }

    private MemberList.Member member(String siteName, PeerId peer) {
        return new MemberList.Member(siteName + "-" + peer, 1, 2, true);
    }

    private SortedMap<PeerId, MemberList.Member> members() {
        SortedMap<PeerId, MemberList.Member> members = new TreeMap<>();
        simulation.ids().forEach(peer -> members.put(peer, member("site" + site, peer)));
        return members;
    }

    /** The host of that peer's proper address. */
    String hostOf(PeerId peer) {
        return member("site" + site, peer).host();
    }

    /** The flags with which that peer is started next. */
    Ensemble flagsOf(PeerId self) {
        NavigableMap<PeerId, String> addresses = new TreeMap<>();
        for (PeerId peer :
                shortFlags.getOrDefault(self, Set.copyOf(simulation.mistakes().lineOf(self)))) {
            addresses.put(
                    peer,
                    member(self.equals(copy) ? TEST_SITE : "site" + site, peer).address());
        }
        Ensemble ensemble = new Ensemble(self, addresses.keySet(), addresses);
        if (addresses.size() == 1) {
            ensemble.foreign().delayBootstrap(BOOTSTRAP_DELAY_TICKS);
        }
        return ensemble;
    }

    void started(Ensemble flags) {
        started.put(flags.self(), flags);
        Map<PeerId, String> addresses = new TreeMap<>();
        flags.startupAddresses().forEach((peer, address) -> addresses.put(peer, Ensemble.peerAddress(address)));
        dials.put(flags.self(), addresses);
    }

    /** Like the real host, keeps a peer's last known address if no new one is given. */
    void wants(PeerId peer, Map<PeerId, String> addresses) {
        addresses.forEach((other, address) -> {
            if (!address.isEmpty()) {
                dials.get(peer).put(other, address);
            }
        });
    }

    private String addressOf(PeerId peer) {
        return Ensemble.peerAddress(started.get(peer).startupAddresses().get(peer));
    }

    /** Whether the first peer dials the address where the second one runs. */
    boolean reaches(PeerId from, PeerId to) {
        boolean reaches = !atWork || addressOf(to).equals(dials.get(from).get(to));
        if (atWork
                && reaches
                && addressOf(from).startsWith(TEST_SITE)
                && !addressOf(to).startsWith(TEST_SITE)) {
            throw new Violation("a copy finds nobody", "the copy of %s dials %s", from, addressOf(to));
        }
        return reaches;
    }

    /** A wiped peer with a single-peer flag bootstraps a new ensemble unless the existing one contacts it in time. */
    boolean canSpare(PeerId peer) {
        return !atWork || !shortFlags.containsKey(peer);
    }

    void tick() {
        if (!atWork || simulation.ids().size() == 1) {
            return;
        }
        deliverClaims();
        if (!simulation.allowsChanges()) {
            return;
        }
        if (random.nextInt(ASK_AGAIN_TICKS) == 0
                && simulation.operator().isRaised()
                && !simulation.writtenMembers().ownsList()) {
            write(members(), reply -> {});
        }
        if (random.nextInt(400) == 0) {
            renumber();
        } else if (random.nextInt(100) == 0) {
            toggleCopy();
        } else if (random.nextInt(150) == 0) {
            toggleStaleFlag();
        }
    }

    private void deliverClaims() {
        SimulatedPeer first = simulation.peer(FIRST);
        if (first.isUp() && first.disk().membership() == Membership.NONE) {
            for (SimulatedPeer caller : simulation.peersUp()) {
                if (!first.isConfiguredWith(caller.id)
                        && caller.disk().membership() == Membership.FOUNDED
                        && reaches(caller.id, FIRST)) {
                    first.take(new ReplicaInput.ForeignPeer(caller.id, 1, true));
                }
            }
        }
    }

    private void renumber() {
        site++;
        copy = null;
        shortFlags.clear();
        simulation.trace().event("operator", site, () -> "moves all peers to site " + site);
        simulation.ids().forEach(this::restart);
        simulation.writtenMembers().moved();
    }

    private void toggleCopy() {
        PeerId before = copy;
        PeerId peer =
                before == null ? new PeerId(2 + random.nextInt(simulation.ids().size() - 1)) : before;
        copy = before == null ? peer : null;
        simulation.trace().event("operator", peer.value(), () -> "runs at test addresses: " + copy);
        restart(peer);
    }

    private void toggleStaleFlag() {
        SimulatedPeer first = simulation.peer(FIRST);
        if (shortFlags.remove(FIRST) != null) {
            restart(FIRST);
        } else if (!first.isDamaged() && first.disk().memory().hasMemberList()) {
            shortFlags.put(FIRST, Set.of(FIRST));
            restart(FIRST);
        }
    }

    private void restart(PeerId peer) {
        simulation.faults().restart(peer, 1 + random.nextInt(4));
    }

    /** Called when the fault phase ends. All flags are correct from now on, but the member list may not be. */
    void end() {
        if (shortFlags.remove(FIRST) != null) {
            restart(FIRST);
        }
        if (copy != null) {
            toggleCopy();
        }
    }

    /** Makes the mistakes whose outcome is predictable only without faults. */
    void afterHealing() {
        if (!atWork || simulation.ids().size() < 3) {
            return;
        }
        simulation
                .trace()
                .event("phase", 9, () -> "the operator mistypes a port, and empties a peer with a stale flag");
        writeUntil(members(), reply -> !(reply instanceof ServerReply.Refused));
        mistypePort();

        SimulatedPeer first = simulation.peer(FIRST);
        shortFlags.put(FIRST, Set.of(FIRST));
        restart(FIRST);
        runUntil("peer 1 serves with a stale flag", this::allServe);

        restart(FIRST);
        first.loseDirectory();
        runFor(5 * BOOTSTRAP_DELAY_TICKS);
        if (first.view().status().membership() != Membership.NONE) {
            throw new Violation(
                    "a claimed peer founds nothing",
                    "peer 1 is %s",
                    first.view().status());
        }

        String warning = first.membershipWarning();
        if (warning == null || !warning.contains("another ensemble")) {
            throw new Violation("foreign peers are reported", "peer 1 warns of %s", warning);
        }
        runUntil("a peer follows", () -> follower() != null);
        shortFlags.put(FIRST, Set.of(FIRST, follower()));
        restart(FIRST);
        runUntil("peer 1 finds the leader through a follower", this::allServe);
    }

    private void mistypePort() {
        SortedMap<PeerId, MemberList.Member> typo = members();
        typo.put(FIRST, new MemberList.Member(typo.get(FIRST).host(), 9, 2, true));
        runUntil("all serve", this::allServe);
        runFor(5 * ASK_AGAIN_TICKS); // followers connect with each other too
        writeUntil(typo, reply -> {
            if (!(reply instanceof ServerReply.Refused refused)) {
                throw new Violation("addresses are checked", "%s was accepted", typo);
            }
            return refused.code() == ErrorCode.BAD_ARGUMENTS;
        });
    }

    private @Nullable PeerId follower() {
        return simulation.peersUp().stream()
                .filter(peer ->
                        peer.view().status().serving() && peer.view().status().role() == Role.FOLLOWING)
                .map(peer -> peer.id)
                .findFirst()
                .orElse(null);
    }

    private boolean allServe() {
        return simulation.peers().stream()
                .allMatch(peer ->
                        peer.isUp() && !peer.isDamaged() && peer.view().status().serving());
    }

    private void writeUntil(SortedMap<PeerId, MemberList.Member> members, Predicate<ServerReply> wanted) {
        List<ServerReply> replies = new ArrayList<>();
        runUntil("an answer to " + members, () -> {
            if (simulation.tick() % ASK_AGAIN_TICKS == 0) {
                write(members, replies::add);
            }
            return replies.stream().anyMatch(wanted);
        });
    }

    private void write(SortedMap<PeerId, MemberList.Member> members, Consumer<ServerReply> answered) {
        List<SimulatedPeer> up = simulation.peersUp();
        if (up.isEmpty()) {
            return;
        }
        byte[] list = new MemberList(members).toBytes();
        ClientRequest request = random.nextBoolean()
                ? new ClientRequest.SetData(ZnodePath.of(MemberList.PATH), list, -1, null)
                : new ClientRequest.Create(MemberList.PATH, list, CreateMode.PERSISTENT, null, null);
        ReplyHandle handle = (reply, applied) -> answered.accept(reply);
        up.get(random.nextInt(up.size()))
                .take(new ReplicaInput.Requested(0, handle, request, new byte[0], List.of(Identity.SUPER)));
    }

    private void runFor(int ticks) {
        long end = simulation.tick() + ticks;
        runUntil("time passes", () -> simulation.tick() >= end);
    }

    private void runUntil(String goal, BooleanSupplier reached) {
        long deadline = simulation.tick() + PATIENCE_TICKS;
        while (!reached.getAsBoolean()) {
            if (simulation.tick() > deadline) {
                throw new Violation("liveness", "not within %s ticks: %s", PATIENCE_TICKS, goal);
            }
            simulation.oneTick();
            simulation.faults().bringBack();
        }
    }
}
