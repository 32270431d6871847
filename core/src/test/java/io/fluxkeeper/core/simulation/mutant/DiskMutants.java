package io.fluxkeeper.core.simulation.mutant;

import java.util.List;
import java.util.stream.Stream;

/** Mutants of the rules by which the undo log makes way on a disk that fills up. */
final class DiskMutants {
    private static final String GIVES_WAY = "the past gives way";

    static final List<Mutant> ALL = Stream.of(
                    Mutant.of(
                            "disk: the undo log ignores the free space",
                            GIVES_WAY,
                            "replica/Replica",
                            "undoBudget.onMeasured(input);",
                            ""),
                    Mutant.of(
                            "disk: the leader ignores its followers' disks",
                            GIVES_WAY,
                            "replica/PeerMessageDispatcher",
                            "trimmer.onRequest(from, message);",
                            ""),
                    Mutant.of(
                            "disk: one follower's shortage cuts the past",
                            "a minority costs no past",
                            "replica/maintenance/UndoTrimmer",
                            "mapToLong(Request::ceiling)",
                            "mapToLong(Request::bytesMax)"),
                    Mutant.of(
                            "disk: the log outgrows a follower's disk",
                            "a minority stops the growth",
                            "replica/maintenance/UndoTrimmer",
                            "mapToLong(Request::ceiling)",
                            "mapToLong(request -> NO_LIMIT)"),
                    Mutant.of(
                            "disk: absent peers outvote a short follower",
                            "a needed disk counts in full",
                            "replica/maintenance/UndoTrimmer",
                            "quorum < 0 ? NO_LIMIT : quorum",
                            "quorum < 0 || requests.size() == 1 ? NO_LIMIT : quorum"),
                    Mutant.of(
                            "disk: space that is on its way back does not count",
                            "the past gives way in steps",
                            "replica/maintenance/UndoDiskBudget",
                            "headroom + pendingBytes - minimum",
                            "headroom - minimum"))
            .map(Mutant::whereDisksFill)
            .toList();

    private DiskMutants() {}
}
