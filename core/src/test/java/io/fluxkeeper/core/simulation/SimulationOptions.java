package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.SettingDefinition;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The parameters that a seed determines up front; printed first when a run fails. Many seeds disable each kind of
 * fault, so that the other kinds dominate. Chances are per 1,000 ticks unless stated otherwise.
 *
 * @param faultTicks length of the fault phase
 * @param writesPerClient the number of writes that each client must complete
 * @param expiryRaces chance that a client request races with session expiry or a leader change
 * @param lostRoutes chance that a leader is isolated and paused until it has a successor
 * @param leftovers chance, per 1,000 messages, of a stale message from a closed link in the opposite direction
 * @param slowLeader whether, after healing, a client writes while the leader's disk is slow
 * @param treeBytesMax the tree size limit, small enough that most runs reach it; 0 for none
 * @param lateWord whether, after healing, a client sends a request while its session's expiry is in flight
 */
record SimulationOptions(
        int peers,
        int clients,
        int faultTicks,
        int writesPerClient,
        Network network,
        Disks disks,
        Processes processes,
        Clients clientHabits,
        Bounds bounds,
        int expiryRaces,
        int lostRoutes,
        int leftovers,
        boolean slowLeader,
        long treeBytesMax,
        boolean lateWord) {
    /**
     * @param delayMax maximum message delay in time units; at least 1
     * @param cuts chance of cutting a random link
     * @param partitions chance of starting a partition
     * @param heals chance of ending all ongoing faults
     * @param slowLinks chance of slowing down one link
     * @param latePercent chance that in-flight or recent messages of a cut link are delivered late
     */
    record Network(int delayMax, int cuts, int partitions, int heals, int slowLinks, int latePercent) {}

    /**
     * @param syncDelayMax maximum fsync duration in time units
     * @param slowSyncs how many of 1,000 fsyncs take many times longer
     * @param failures chance of a failed fsync or a full disk
     * @param damages chance of recoverable damage to stored data
     * @param segmentBytes the journal segment size
     */
    record Disks(int syncDelayMax, int slowSyncs, int failures, int damages, int segmentBytes) {}

    /**
     * @param crashes chance that one peer crashes
     * @param powerCuts chance that all peers lose power
     * @param downTicksMax the longest time that a peer stays down
     * @param pauses chance that one peer pauses, sometimes for longer than a session timeout
     * @param clockJumps chance that one peer's wall clock jumps
     * @param handOvers chance that one peer shuts down cleanly
     */
    record Processes(int crashes, int powerCuts, int downTicksMax, int pauses, int clockJumps, int handOvers) {}

    /**
     * @param pacePercent chance that a client sends when it is allowed to
     * @param pipeline maximum in-flight writes per client
     * @param moves chance that an attached client reconnects, to any peer
     * @param silences chance that a client goes silent, sometimes for longer than its session timeout
     * @param sessionMillis the session timeout
     */
    record Clients(int pacePercent, int pipeline, int moves, int silences, int sessionMillis) {}

    /**
     * @param historyCount entries that a leader retains for DIFF; a small number makes SNAP frequent
     * @param counterMax transactions per epoch; a small number forces leader elections
     * @param changeLogCount changes retained for watches
     * @param pending maximum pending writes and reads per peer
     */
    record Bounds(int historyCount, int counterMax, int changeLogCount, int pending) {}

    static SimulationOptions draw(Scenarios scenarios, SplittableRandom random) {
        int peers = random.nextInt(8) == 0 ? 5 : 3;
        boolean shortLogs = FillingDisks.hasShortLogs(scenarios);
        return new SimulationOptions(
                scenarios.has(Scenario.LASTING_PARTITIONS)
                        ? LastingPartitions.graphOf(scenarios.baseSeed()).peers()
                        : peers,
                1 + random.nextInt(4),
                250 + random.nextInt(350),
                15 + random.nextInt(120),
                new Network(
                        1 + random.nextInt(12),
                        some(random, 40),
                        some(random, 12),
                        5 + random.nextInt(25),
                        some(random, 10),
                        random.nextInt(2) * random.nextInt(60)),
                new Disks(
                        1 + random.nextInt(20),
                        some(random, 150),
                        some(random, 6),
                        some(random, 15),
                        random.nextInt(2) == 0 || shortLogs ? 4 << 10 : 64 << 10),
                new Processes(
                        some(random, 20),
                        some(random, 12),
                        5 + random.nextInt(60),
                        some(random, 10),
                        some(random, 8),
                        some(random, 5)),
                new Clients(
                        1 + random.nextInt(60),
                        1 + random.nextInt(8),
                        random.nextInt(3) == 0 ? random.nextInt(80) : random.nextInt(5),
                        some(random, 6),
                        1_000 + random.nextInt(2_000)),
                new Bounds(
                        historyCount(scenarios, random),
                        random.nextInt(4) == 0 ? 40 : 1 << 20,
                        random.nextInt(3) == 0 || shortLogs ? 30 : 10_000,
                        random.nextInt(4) == 0 ? 6 : 10_000),
                random.nextInt(4) == 3 ? 1 + random.nextInt(12) : 0,
                random.nextInt(8) == 7 ? 1 + random.nextInt(12) : 0,
                random.nextInt(8) == 3 ? 20 + random.nextInt(180) : 0,
                random.nextInt(4) == 0,
                random.nextInt(8) == 5 && !scenarios.fillsDisks() && !scenarios.has(Scenario.DAMAGE_WITHOUT_QUORUM)
                        ? 1_500 + random.nextInt(2_000)
                        : 0,
                random.nextInt(4) == 0);
    }

    private static int historyCount(Scenarios scenarios, SplittableRandom random) {
        int drawn = random.nextInt(3) == 0 || scenarios.has(Scenario.DAMAGE_WITHOUT_QUORUM) ? 5 : 1_000;
        return scenarios.fillsDisks() ? FillingDisks.HISTORY_ENTRIES : drawn;
    }

    /** So small that a run seals and drops undo blocks. */
    static final long UNDO_BYTES_MAX = 16 << 10;

    /** The ensemble's initial settings: the defaults, but with a small undo log and often a short change log. */
    EnsembleSettings founding(int semanticsVersion, long undoBytesMax) {
        Map<String, Long> settings = new TreeMap<>(EnsembleSettings.DEFAULT.byName());
        settings.put("changeLogCountMax", (long) bounds.changeLogCount());
        Map<String, Long> raised = EnsembleSettings.ofNames(settings)
                .with(new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) semanticsVersion)))
                .byName();
        raised.replace(SettingDefinition.UNDO_BYTES_MAX, undoBytesMax);
        return EnsembleSettings.ofNames(raised);
    }

    /** Returns 0 for half of all seeds. */
    private static int some(SplittableRandom random, int max) {
        return random.nextBoolean() ? 0 : 1 + random.nextInt(max);
    }
}
