package io.fluxkeeper.core.simulation.mutant;

import java.util.List;
import java.util.stream.Stream;

/** Mutants of the store worker's schedules. */
final class WorkerMutants {
    private static final String BOUNDED = "files stay bounded";

    static final List<Mutant> ALL = Stream.of(
                    Mutant.of(
                            "worker: writes bring no round of garbage collection forward",
                            BOUNDED,
                            "worker/ReclaimSchedule",
                            "roundAtNanos = Nanos.earlier(roundAtNanos, earlyRoundAtNanos);",
                            ""),
                    Mutant.of(
                            "worker: only its size triggers a checkpoint",
                            BOUNDED,
                            "worker/CheckpointSchedule",
                            "pace.now() - commitAtNanos >= 0",
                            "false"))
            .map(Mutant::whereValuesAreLarge)
            .toList();

    private WorkerMutants() {}
}
