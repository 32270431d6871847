package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plays one schedule, ends its faults, and requires that all peers then serve every acknowledged write. */
final class ScheduleRun implements BroadcastCluster.Observer {
    /** An election may fail several times while messages arrive, but only time may start it over and over. */
    private static final int CANDIDACIES_PER_TICK_MAX = 25;

    /** Longer than {@code --accept-loss} waits, and several elections. */
    private static final int RECOVERY_TICKS_MAX = 500;

    /** How often the operator may have to empty a directory or accept a loss. */
    private static final int REPAIRS_MAX = 6;

    private static final int PROPOSAL_TICKS_MAX = 5;

    /** The steps that happen in a random order when faults begin or end. */
    private static final int FIRST_STEPS_MAX = 60;

    private final Schedule schedule;
    private final @Nullable Consumer<String> trace;
    private final BroadcastCluster cluster;
    private final SplittableRandom random;
    private final List<BroadcastHost> firstPositions;
    private final Clients clients;
    private final MemberLists memberLists;
    private final Situations situations;
    private final StalledCandidate stalled;
    private final Set<List<PeerId>> silentDirections = new HashSet<>();
    private BroadcastHost lastLeader;
    private int candidaciesInTick;
    private int now;

    /** @param trace receives a line for each event; null for none */
    ScheduleRun(Algorithm algorithm, Schedule schedule, @Nullable Consumer<String> trace) {
        this.schedule = schedule;
        this.trace = trace;
        random = new SplittableRandom(schedule.seed());
        cluster = ObservedEnsemble.serving(algorithm, schedule.peers(), schedule.voters(), schedule.seed());
        cluster.commit("first"); // a member list is an entry, so no log is empty
        firstPositions = new ArrayList<>(ObservedEnsemble.byRole(cluster));
        lastLeader = cluster.leader();
        clients = new Clients(cluster);
        memberLists = new MemberLists(cluster, new TreeSet<>(cluster.ids.subList(0, schedule.voters())));
        situations = new Situations(cluster);
        stalled = new StalledCandidate(cluster);
    }

    /** @throws AssertionError if a promise is broken */
    Set<Situation> run() {
        cluster.observer = this;
        cluster.silent = (from, to) -> !silentDirections.isEmpty() && silentDirections.contains(List.of(from, to))
                || stalled.isSilent(from, to);
        cluster.unreachable = stalled::isUnreachable;
        schedule.rounds().forEach(this::play);
        log("the faults end");
        heal();
        stir(random.nextInt(FIRST_STEPS_MAX));
        clients.useEveryLeader();
        recover();
        return situations.reached();
    }

    // ---- rounds

    private void play(Round round) {
        List<BroadcastHost> positions = positions();
        log(round + " with the positions "
                + positions.stream().map(BroadcastHost::id).toList());
        if (round.heals()) {
            heal();
        }
        if (!round.voters().isEmpty()) {
            memberLists.want(idsAt(round.voters(), firstPositions));
            if (round.duringChange()) {
                runIntoProposal(positions.get(0));
            }
        }
        if (round.has(Round.Fault.CANDIDATE_STALLS)) {
            stalled.await();
        }
        breakLinks(round, positions);
        stir(random.nextInt(FIRST_STEPS_MAX));
        if (!stalled.isPending() || round.has(Round.Fault.CANDIDATE_RESUMES)) {
            clients.useEveryLeader();
        }
        if (round.lastSteps() % 2 == 0) {
            cluster.settle();
        }
        round.events().forEach(event -> inflict(event.fault(), positions.get(event.position())));
        for (int i = 0; i < round.ticks(); i++) {
            tick();
            if (stalled.pauseIfPromised()) {
                replaceDiskOfPromiser();
                return;
            }
        }
        if (round.lastSteps() > 0) {
            beginTick();
            stir(round.lastSteps());
        }
    }

    private void replaceDiskOfPromiser() {
        BroadcastHost promiser = stalled.promiser();
        log("candidate " + stalled.candidate().id() + " is paused, and " + promiser.id() + " gets a new disk");
        restart(promiser, promiser::wipe);
        Collections.swap(firstPositions, 1, firstPositions.indexOf(stalled.candidate()));
        Collections.swap(firstPositions, 2, firstPositions.indexOf(promiser));
    }

    /** Stops while the proposal is still in flight. */
    private void runIntoProposal(BroadcastHost leader) {
        for (int i = 0; i < PROPOSAL_TICKS_MAX && leader.hasAnnouncedLeading(); i++) {
            beginTick();
            if (!leader.broadcast().members().proposed().isEmpty()) {
                leader.persistOne();
                return;
            }
            cluster.settle();
        }
    }

    private List<BroadcastHost> positions() {
        if (hasLeader()) {
            lastLeader = cluster.leader();
        }
        List<BroadcastHost> positions = new ArrayList<>(firstPositions);
        Collections.swap(positions, 0, positions.indexOf(lastLeader));
        return positions;
    }

    private static SortedSet<PeerId> idsAt(Set<Integer> wanted, List<BroadcastHost> positions) {
        return new TreeSet<>(
                wanted.stream().map(positions::get).map(BroadcastHost::id).toList());
    }

    private void breakLinks(Round round, List<BroadcastHost> positions) {
        BroadcastHost leader = positions.get(0);
        for (int position = 1; position < positions.size(); position++) {
            BroadcastHost other = positions.get(position);
            Round.Link link = round.leaderLinks().get(position - 1);
            if (link == Round.Link.CLOSED) {
                cluster.cut(leader, other);
            }
            if (link == Round.Link.SILENT || link == Round.Link.SILENT_TO_LEADER) {
                silentDirections.add(List.of(other.id(), leader.id()));
            }
            if (link == Round.Link.SILENT || link == Round.Link.SILENT_FROM_LEADER) {
                silentDirections.add(List.of(leader.id(), other.id()));
            }
            if (round.apart().contains(position)) {
                SortedSet<PeerId> together = idsAt(round.apart(), positions);
                cluster.isolate(other, id -> !id.equals(leader.id()) && !together.contains(id));
            }
        }
    }

    private void inflict(Round.Fault fault, BroadcastHost host) {
        switch (fault) {
            case CLOCK_STOPS -> host.clockHeld = true;
            case DISK_STOPS -> host.diskHeld = true;
            case PAUSE -> {
                host.clockHeld = true;
                host.diskHeld = true;
                cluster.ids.forEach(from -> silentDirections.add(List.of(from, host.id())));
            }
            case CRASH -> cluster.crash(host);
            case RESTART -> restart(host, () -> {});
            case RESTART_WITH_TRIMMED_LOG -> {
                if (host.isUp()) {
                    host.checkpoint();
                }
                restart(host, () -> {});
            }
            case RESTART_WIPED -> restart(host, host::wipe);
            case RESTART_WITH_OLD_DATA -> restart(host, () -> host.disk().forgetSyncedBallot());
            case RESTART_ACCEPTING_LOSS -> restartAcceptingLoss(host);
            case CANDIDATE_STALLS -> {} // since before the links broke, which may start an election at once
            case CANDIDATE_RESUMES ->
                situations.record(Situation.CANDIDATE_HAS_PROMISE_OF_READMITTED_PEER, stalled.resume());
        }
    }

    private void restart(BroadcastHost host, Runnable whileDown) {
        cluster.crash(host);
        whileDown.run();
        start(host);
        cluster.connectAll();
    }

    private void restartAcceptingLoss(BroadcastHost host) {
        restart(host, () -> {}); // the flag counts again only after a start without it
        restart(host, () -> host.disk().acceptsLoss = true);
        host.disk().acceptsLoss = false;
    }

    private void start(BroadcastHost host) {
        host.start();
        memberLists.onStart(host);
    }

    private void heal() {
        silentDirections.clear();
        for (BroadcastHost host : cluster.hosts()) {
            host.clockHeld = false;
            host.diskHeld = false;
            if (!host.isUp()) {
                start(host);
            }
        }
        stalled.onHealing();
        cluster.healAll();
    }

    private void stir(int steps) {
        for (int i = 0; i < steps; i++) {
            cluster.stir(random);
        }
    }

    private void beginTick() {
        now++;
        candidaciesInTick = 0;
        memberLists.advance();
        cluster.tickWithoutSettling();
    }

    private void tick() {
        beginTick();
        cluster.settle();
        situations.afterTick();
        if (!stalled.isPending()) {
            clients.useNewLeaders();
        }
        cluster.hosts().forEach(host -> host.trace.clear());
    }

    // ---- after the faults

    private void recover() {
        for (int repairs = 0; !runsInto(this::isWhole); repairs++) {
            if (repairs == REPAIRS_MAX || !repairAsAdvised()) {
                throw new AssertionError("the ensemble does not recover: " + cluster.hosts());
            }
        }
        int before = cluster.leader().applied().size();
        clients.useEveryLeader();
        if (!runsInto(() -> isWhole() && cluster.leader().applied().size() > before)) {
            throw new AssertionError("the recovered ensemble commits no write: " + cluster.hosts());
        }
    }

    private boolean runsInto(BooleanSupplier goal) {
        for (int i = 0; i < RECOVERY_TICKS_MAX; i++) {
            tick();
            if (goal.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    private boolean hasLeader() {
        return cluster.hosts().stream().anyMatch(BroadcastHost::hasAnnouncedLeading);
    }

    /** Whether all peers serve one history, with the voters that its member list names. */
    private boolean isWhole() {
        if (!cluster.allServe() || !hasLeader() || cluster.hasOneHistory && !cluster.allDelivered()) {
            return false;
        }
        BroadcastHost leader = cluster.leader();
        return cluster.hosts().stream()
                .allMatch(host -> leader.id().equals(host.status().leader())
                        && chains(host).equals(chains(leader))
                        && host.disk().membership() == Membership.FOUNDED
                        && ObservedEnsemble.hasCommitted(host, memberLists.storedAt(leader)));
    }

    private static List<Long> chains(BroadcastHost host) {
        return host.applied().stream().map(ReplicatedEntry::chain).toList();
    }

    /** Does what the peers' notes ask of the operator. Only a wiped disk or an unsafe recovery may need that. */
    private boolean repairAsAdvised() {
        if (cluster.hasOneHistory && !hasWipes()) {
            return false;
        }
        if (!hasLeader()) {
            List<BroadcastHost> asking = advising("--accept-loss");
            asking.stream().findFirst().ifPresent(host -> {
                log("the operator accepts a loss at " + host.id());
                restartAcceptingLoss(host);
            });
            return !asking.isEmpty();
        }
        List<BroadcastHost> diverged = cluster.hasOneHistory ? List.of() : advising("empty this peer's data directory");
        for (BroadcastHost host : diverged) {
            log("the operator empties " + host.id());
            restart(host, host::wipe);
        }
        return !diverged.isEmpty();
    }

    private boolean hasWipes() {
        return schedule.rounds().stream().anyMatch(round -> round.has(Round.Fault.RESTART_WIPED));
    }

    private List<BroadcastHost> advising(String advice) {
        return cluster.hosts().stream()
                .filter(host -> String.valueOf(host.status().note()).contains(advice))
                .toList();
    }

    // ---- observing

    @Override
    public void left(PeerId from, PeerId to, PeerMessage message) {
        stalled.onMessage(from, to, message);
    }

    @Override
    public void emitted(PeerId peer, Effect effect) {
        if (trace != null && !(effect instanceof Effect.Persist)) {
            log(peer + " " + effect);
        }
        situations.onEffect(cluster.host(peer), effect);
        if (effect instanceof Effect.ReadIndexReady read) {
            clients.onRead(peer, read);
        } else if (effect instanceof Effect.MembersChanged changed) {
            cluster.hasOneHistory &= !changed.members().committed().isForced();
        } else if (effect instanceof Effect.StatusChanged changed
                && changed.status().role() == Role.LEADING
                && ++candidaciesInTick > CANDIDACIES_PER_TICK_MAX) {
            throw new AssertionError("elections fail and start again without a pause: " + cluster.hosts());
        }
    }

    private void log(String line) {
        if (trace != null) {
            trace.accept(now + " " + line);
        }
    }
}
