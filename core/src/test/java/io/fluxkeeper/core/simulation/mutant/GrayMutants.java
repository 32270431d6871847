package io.fluxkeeper.core.simulation.mutant;

import java.util.List;

/** Mutants of the handling of stalled and slow peers. */
final class GrayMutants {

    private static final String HEALTH = "consensus/health/PeerHealth";
    private static final String DETECTOR = "consensus/health/SlowDiskDetector";
    private static final String SHEDS = "slow followers stop serving";
    private static final String HANDS_OVER = "slow leaders hand over";

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "gray: a stalled follower serves on",
                    "stalled peers stop serving",
                    "consensus/RolePeer",
                    "present.isServing() && !stalled",
                    "present.isServing()"),
            Mutant.of(
                    "gray: a stall never ends",
                    "stalled peers recover, liveness",
                    "consensus/health/DiskStall",
                    "healthyTicks > timeoutTicks / 4",
                    "false"),
            Mutant.of("gray: a leader with a slow disk stays", HANDS_OVER, DETECTOR, "slowTicks > period()", "false"),
            Mutant.of("gray: a paused leader stays", HANDS_OVER, HEALTH, "starvedReports >= STARVED_REPORTS", "false"),
            Mutant.of(
                    "gray: a leader ignores that the followers' disks are slow too",
                    "no flapping",
                    DETECTOR,
                    "SLOWDOWN_MIN * quorumTicks",
                    "0"),
            Mutant.of(
                    "gray: a leader ignores that the followers are paused too",
                    "no flapping",
                    "consensus/lead/LeaderRole",
                    "health.of(follower.id()).slow()",
                    "false"),
            Mutant.of(
                    "gray: a follower with a slow disk serves on", SHEDS, HEALTH, "return SLOW_DISK;", "return null;"),
            Mutant.of("gray: a paused follower serves on", SHEDS, HEALTH, "? STARVED : null", "? null : null"),
            Mutant.of(
                    "gray: a follower ignores that the leader is paused too",
                    "no flapping",
                    HEALTH,
                    " && !of(followed).slow()",
                    ""),
            Mutant.of(
                    "gray: a slow leader wins the next election back",
                    "slow peers yield",
                    HEALTH,
                    "cooldownUntil = peer.now() + (long) COOLDOWN_TIMEOUTS * diskStallTicks;",
                    ""),
            Mutant.of(
                            "gray: an old state is dropped without proof that the new one contains it",
                            "nothing is lost",
                            "consensus/RolePeer",
                            "ContinuityCheck.isUnbroken(peer, RolePeer.this::rulesOutMissedRecovery)",
                            "true")
                    .and(
                            "state/StateMachine",
                            "return consistent ? Lineage.CONSISTENT : byLog;",
                            "return Lineage.CONSISTENT;")
                    .whereLossIsAccepted());

    private GrayMutants() {}
}
