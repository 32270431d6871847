package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks whether the logs and the state files of all peers are full. */
final class SteadyState {
    /** What a measurement of the steady state needs. */
    enum Check {
        BURST("the whole burst was sent"),
        UNDO_LOG("the undo log was full"),
        CHANGE_LOG("the change log was full"),
        STATE_FILE("the state file had levelled off"),
        PASS_BEGAN("a scrubber pass began in the window"),
        PASS_ENDED("a scrubber pass ended in the window"),
        BACKUP("a whole backup was in the window");

        final String label;

        Check(String label) {
            this.label = label;
        }
    }

    private static final double GROWTH_PER_MINUTE_MAX = 0.01;

    private final Map<ServerProbe, ServerProbe.LogStarts> initial = new HashMap<>();
    private final Map<ServerProbe, Long> greatestFileBytes = new HashMap<>();

    /** Must be called after the first write, and before the burst. */
    SteadyState(List<ServerProbe> probes) throws IOException {
        for (ServerProbe probe : probes) {
            probe.logStarts().ifPresent(starts -> initial.put(probe, starts));
        }
    }

    /** Whether the servers have logs to fill, a state file and a scrubber. */
    boolean applies() {
        return !initial.isEmpty();
    }

    /** A log is full once it has dropped its oldest entries. */
    Map<Check, Boolean> checkLogs() throws IOException {
        Map<Check, Boolean> checks = new EnumMap<>(Check.class);
        for (Map.Entry<ServerProbe, ServerProbe.LogStarts> peer : initial.entrySet()) {
            ServerProbe.LogStarts now = peer.getKey().logStarts().orElseThrow();
            checks.merge(Check.UNDO_LOG, !now.undoLog().equals(peer.getValue().undoLog()), Boolean::logicalAnd);
            checks.merge(
                    Check.CHANGE_LOG, !now.changeLog().equals(peer.getValue().changeLog()), Boolean::logicalAnd);
        }
        return checks;
    }

    /**
     * Records the sizes of the state files, and returns whether none has outgrown its earlier sizes.
     *
     * @param loadSeconds the time under load since the last call; without load, nothing is proven
     */
    boolean sampleFiles(int loadSeconds) {
        boolean level = true;
        for (ServerProbe peer : initial.keySet()) {
            long bytes = peer.fileBytes("state-");
            long before = greatestFileBytes.getOrDefault(peer, 0L);
            level &= loadSeconds > 0 && bytes <= before * (1 + GROWTH_PER_MINUTE_MAX * loadSeconds / 60);
            greatestFileBytes.put(peer, Math.max(before, bytes));
        }
        return level;
    }
}
