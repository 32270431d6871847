package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.membership.BootHistory;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Injects the faults of the first phase. All are recoverable: a disk is damaged only while all other disks are intact
 * and their peers can vote.
 */
final class Faults {
    private final Simulation simulation;
    private final SimulationOptions options;
    private final SplittableRandom random;
    private final Races races;
    private final TreeMap<PeerId, Long> downUntil = new TreeMap<>();
    private final TreeMap<PeerId, Long> pausedUntil = new TreeMap<>();
    private long flapsUntil;
    private int flapKind;
    private int crashes;
    private int partitions;
    private DamageTally damages = DamageTally.NONE;
    private boolean over;

    /** @param ownOfRaces a separate random stream for some races, so that they do not affect other choices */
    Faults(Simulation simulation, SplittableRandom random, SplittableRandom ownOfRaces) {
        this.simulation = simulation;
        this.options = simulation.options();
        this.random = random;
        this.races = new Races(simulation, this, random, ownOfRaces);
    }

    int crashes() {
        return crashes;
    }

    int partitions() {
        return partitions;
    }

    DamageTally damages() {
        return damages;
    }

    /** Runs one tick of the fault phase. */
    void cause() {
        network();
        SimulationOptions.Processes processes = options.processes();
        if (chance(processes.crashes())) {
            crashOne(anyPeer());
        }
        if (chance(processes.powerCuts())) {
            cutPower();
        }
        if (chance(processes.pauses())) {
            pause(anyPeer());
        }
        if (chance(options.expiryRaces())) {
            races.expiry();
        }
        races.lostRoute();
        races.outrunFollower();
        if (chance(processes.clockJumps())) {
            anyPeer().jumpClock(random.nextInt(7_200_000) - 3_600_000);
        }
        if (chance(processes.handOvers())) {
            SimulatedPeer peer = anyPeer();
            if (peer.isUp() && !peer.isPaused()) {
                peer.stopInOrder();
                peer.later(60 * Simulation.TICK, () -> crash(peer.id, false)); // the host's shutdown timeout expires
            }
        }
        if (chance(options.disks().damages())) {
            damageOne(anyPeer());
        }
        if (chance(options.disks().failures())) {
            failDisk(anyPeer());
        }
        bringBack();
    }

    private void network() {
        SimulatedNetwork network = simulation.network();
        if (chance(options.network().cuts())) {
            network.cutRandomLink();
        }
        if (chance(options.network().partitions())) {
            partitions++;
            network.heal();
            flapKind = random.nextInt(4);
            flapsUntil = random.nextInt(3) == 0 ? simulation.tick() + random.nextInt(80) : 0;
            partition(flapKind);
        } else if (simulation.tick() < flapsUntil && random.nextInt(6) == 0) {
            network.heal();
            partition(flapKind);
        } else if (chance(options.network().heals())) {
            network.heal();
        }
        if (chance(options.network().slowLinks())) {
            network.slow(anyPeer().id, anyPeer().id, 50 + random.nextInt(150));
        }
    }

    private void partition(int kind) {
        List<PeerId> all = new ArrayList<>(simulation.ids());
        PeerId alone = all.get(random.nextInt(all.size()));
        if (kind == 0) {
            block(List.of(alone), all);
            crashLater(alone);
        } else if (kind == 1) {
            List<PeerId> half = new ArrayList<>();
            all.stream().filter(peer -> random.nextBoolean()).forEach(half::add);
            block(half, all);
        } else if (kind == 2) { // asymmetric partition: the peer can only send or only receive
            boolean deaf = random.nextBoolean();
            for (PeerId other : all) {
                simulation.network().block(deaf ? other : alone, deaf ? alone : other);
            }
        } else { // bridge partition: two peers reach all others but not each other
            block(List.of(alone), List.of(all.get(random.nextInt(all.size()))));
        }
        if (random.nextInt(3) > 0) {
            simulation.network().cutBlocked(); // otherwise messages queue until the partition heals
        }
    }

    private void block(List<PeerId> some, List<PeerId> all) {
        for (PeerId a : some) {
            for (PeerId b : all) {
                if (!some.contains(b)) {
                    simulation.network().block(a, b);
                    simulation.network().block(b, a);
                }
            }
        }
    }

    /** Sometimes crashes an isolated peer later, when its journal may have entries that no other peer has. */
    private void crashLater(PeerId alone) {
        if (random.nextInt(3) == 0) {
            simulation.events().in(Simulation.TICK * (1L + random.nextInt(14)), () -> {
                if (!over) {
                    crash(alone, random.nextBoolean());
                }
            });
        }
    }

    /** Cuts power to all peers. Often one stays down so long that the others continue from their own disks. */
    private void cutPower() {
        simulation.ids().forEach(id -> crash(id, true));
        if (random.nextBoolean()) {
            PeerId absent = anyPeer().id;
            downUntil.replaceAll((id, until) -> simulation.tick() + 1 + random.nextInt(5));
            downUntil.replace(absent, simulation.tick() + 60 + random.nextInt(60));
        }
    }

    private void crashOne(SimulatedPeer peer) {
        if (!peer.isUp()) {
            return;
        }
        if (random.nextInt(3) == 0) {
            peer.crashAfterEffects(random.nextInt(12));
            return;
        }
        crash(peer.id, random.nextBoolean());
    }

    /** Crashes a peer and damages its disk. */
    private void damageOne(SimulatedPeer peer) {
        if (random.nextInt(3) == 0) {
            damageNow(peer);
        } else {
            atTheWorstMoment(peer, () -> damageNow(peer));
        }
    }

    /**
     * Makes a peer lose data while a second peer lags slightly; then the third crashes and the first restarts at once.
     *
     * @param loses causes the loss; returns false if the peer is spared
     */
    void atTheWorstMoment(SimulatedPeer peer, BooleanSupplier loses) {
        PeerId behind = anyPeer().id;
        for (PeerId other : simulation.ids()) {
            simulation.network().slow(other, behind, 50 + random.nextInt(80));
        }
        simulation.events().in(Simulation.TICK * (2L + random.nextInt(12)), () -> {
            if (!over && loses.getAsBoolean()) {
                downUntil.put(peer.id, simulation.tick() + 1);
                for (SimulatedPeer other : simulation.peers()) {
                    if (other != peer && !other.id.equals(behind)) {
                        crash(other.id, random.nextBoolean());
                        downUntil.put(other.id, simulation.tick() + 40 + random.nextInt(60));
                        break;
                    }
                }
            }
        });
    }

    private boolean damageNow(SimulatedPeer peer) {
        if (!peer.isUp() || !othersAreSound(peer)) {
            return false;
        }
        crash(peer.id, false); // no power cut: one within 100 ms of an fsync can hide damage, a known limit
        simulation.mistakes().correct(peer.id); // otherwise the empty directory would bootstrap a new ensemble
        try {
            DamageTally.Kind kind = peer.damageDisk();
            damages = kind == null ? damages : damages.withStruck(kind);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return true;
    }

    /** Whether the ensemble survives if that peer loses its data. */
    boolean othersAreSound(SimulatedPeer peer) {
        return !simulation.acceptedLoss().isAtWork()
                && simulation.canSpare(peer.id)
                && simulation.peers().stream()
                        .allMatch(other -> other == peer
                                ? !other.isDamaged()
                                : other.isUp()
                                        && !other.isDamaged()
                                        && other.view().status().serving()
                                        && other.disk().membership() == Membership.FOUNDED);
    }

    private void failDisk(SimulatedPeer peer) {
        if (peer.isUp() && random.nextBoolean()) {
            peer.disk().files().failForce(1 + random.nextInt(4));
        } else if (peer.isUp()) {
            int free = random.nextInt(3_000);
            peer.disk().files().setFreeBytes(free);
            peer.take(new ReplicaInput.DiskSpace(free < 1_500 ? DiskSpaceLevel.NONE : DiskSpaceLevel.LOW));
            peer.later(Simulation.TICK * (5L + random.nextInt(60)), () -> haveRoom(peer));
        }
    }

    static void haveRoom(SimulatedPeer peer) {
        peer.disk().files().setFreeBytes(Long.MAX_VALUE);
        peer.take(new ReplicaInput.DiskSpace(DiskSpaceLevel.PLENTY));
    }

    private void pause(SimulatedPeer peer) {
        if (peer.isUp() && !peer.isPaused()) {
            int ticks = switch (random.nextInt(4)) {
                case 0 -> 100 + random.nextInt(250);
                case 1 -> 20 + random.nextInt(100); // enough for a new leader, less than a session timeout
                default -> 1 + random.nextInt(30);
            };
            pause(peer, ticks);
            if (random.nextBoolean()) {
                simulation.events().in(Simulation.TICK * (1L + random.nextInt(ticks)), () -> {
                    if (!over) {
                        simulation.silence(peer.id);
                    }
                });
            }
        }
    }

    /** Pauses the peer for that many ticks, unless it crashes first. */
    void pause(SimulatedPeer peer, int ticks) {
        peer.pause();
        pausedUntil.put(peer.id, simulation.tick() + ticks);
    }

    /** Resumes a paused peer early. */
    void goOn(SimulatedPeer peer) {
        pausedUntil.remove(peer.id);
        peer.goOn();
    }

    /** Blocks all traffic to and from the peer without closing its links. */
    void loseRoutes(PeerId alone) {
        block(List.of(alone), List.copyOf(simulation.ids()));
    }

    /** Runs the action after that many ticks, unless the fault phase has ended. */
    void in(int ticks, Runnable what) {
        simulation.events().in((long) Simulation.TICK * ticks, () -> {
            if (!over) {
                what.run();
            }
        });
    }

    /** Kills the peer's process, if it is running. */
    void crash(PeerId id, boolean power) {
        SimulatedPeer peer = simulation.peer(id);
        if (peer.isUp()) {
            crashes++;
            peer.crash(power);
            stopped(id);
        }
    }

    /** Slows some of the leader's links, then crashes it and keeps it down for a long time. */
    void loseDuringChange(PeerId leader, SplittableRandom chance) {
        for (PeerId other : simulation.ids()) {
            if (chance.nextBoolean()) {
                simulation.network().slow(leader, other, 20 + chance.nextInt(100));
            }
        }
        in(1 + chance.nextInt(8), () -> {
            crash(leader, chance.nextBoolean());
            downUntil.put(leader, simulation.tick() + 20 + chance.nextInt(80));
        });
    }

    /** Schedules a restart of the peer. */
    void restart(PeerId id, int ticksDown) {
        crash(id, false);
        downUntil.put(id, simulation.tick() + ticksDown);
    }

    /** Records that a start detected disk damage. */
    void damageDetected(DamageTally.Kind kind) {
        damages = damages.withDetected(kind);
    }

    /** Records that an operator wiped a damaged directory. */
    void damagedEmptied() {
        damages = damages.withEmptied();
    }

    /** Called when the peer's process has exited. */
    void stopped(PeerId id) {
        simulation.network().crashed(id);
        downUntil.put(
                id, simulation.tick() + 1 + random.nextInt(options.processes().downTicksMax()));
    }

    /** Restarts the peers whose downtime is over. */
    void bringBack() {
        for (PeerId id : List.copyOf(downUntil.keySet())) {
            if (over || downUntil.get(id) <= simulation.tick()) {
                downUntil.remove(id);
                simulation.peer(id).start();
            }
        }
        for (PeerId id : List.copyOf(pausedUntil.keySet())) {
            if (over || pausedUntil.get(id) <= simulation.tick()) {
                pausedUntil.remove(id);
                simulation.peer(id).goOn();
            }
        }
    }

    /** Stops injecting faults and ends the ongoing ones. */
    void end() {
        over = true;
        simulation.network().heal();
        for (SimulatedPeer peer : simulation.peers()) {
            peer.crashAfterEffects(-1);
            peer.disk().files().failForce(Integer.MAX_VALUE);
            haveRoom(peer);
        }
        bringBack();
    }

    /** Continues the fault phase after {@link #end}. */
    void resume() {
        over = false;
    }

    /** After healing, runs the race in which the leader applies entries later than its followers. */
    void slowLeader() {
        races.slowLeader();
    }

    /** After healing, runs the race between a client request and the expiry of its session. */
    void lateWord() {
        races.lateWord();
    }

    /**
     * Leaves a minority partitioned or down.
     *
     * @return the peers of that minority
     */
    List<PeerId> leaveBroken() {
        boolean founded = simulation.peers().stream()
                .allMatch(peer -> peer.isDamaged() || peer.disk().membership() == Membership.FOUNDED);
        if (!founded || simulation.peers().stream().anyMatch(this::isTakenForACopy) || random.nextBoolean()) {
            return List.of(); // bootstrap needs all peers, and regaining a vote may too
        }
        PeerId broken = simulation.peers().stream()
                .filter(SimulatedPeer::isDamaged)
                .map(peer -> peer.id)
                .findFirst()
                .orElse(anyPeer().id);
        if (!simulation.canSpare(broken)) {
            return List.of();
        }
        int kind = random.nextInt(3);
        for (PeerId other : simulation.ids()) {
            if (!other.equals(broken)) {
                if (kind != 1) {
                    simulation.network().block(broken, other);
                }
                if (kind != 0) {
                    simulation.network().block(other, broken);
                }
            }
        }
        simulation.network().cutBlocked();
        return List.of(broken);
    }

    /**
     * Whether an intact peer looks like a restored copy because others remember a boot that its directory does not.
     * This happens if it lost its disk while running the first release, which does not tell a peer about its earlier
     * boots.
     */
    private boolean isTakenForACopy(SimulatedPeer peer) {
        BootHistory known = peer.disk().memory().boots();
        return !peer.isDamaged()
                && simulation.peers().stream()
                        .map(other -> other.disk().memory().met().get(peer.id))
                        .anyMatch(met -> met != null && known.isMissing(met));
    }

    private SimulatedPeer anyPeer() {
        List<SimulatedPeer> all = simulation.peers();
        return all.get(random.nextInt(all.size()));
    }

    private boolean chance(int perThousand) {
        return perThousand > 0 && random.nextInt(1_000) < perThousand;
    }
}
