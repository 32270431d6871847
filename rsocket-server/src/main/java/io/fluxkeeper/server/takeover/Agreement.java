package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.takeover.Report.Verdict;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rules by which the peers move from ZooKeeper to one new ensemble.
 *
 * @param all one report for each peer, including this one
 */
record Agreement(Report own, List<Report> all) {
    enum Step {
        WAIT,
        FENCE,
        /** Write this server's state into the data directory, and start. */
        INSTALL,
        /** Convert this server's state too, because it ends at the winner's zxid. That saves a snapshot transfer. */
        PREPARE,
        /** Start with the prepared state if it equals the installed one, and otherwise empty. */
        JOIN,
        /** Start empty, as after the loss of a disk, because other peers have served. */
        REJOIN
    }

    Step next() {
        if (!in(Phase.COMPLETE).isEmpty()) {
            return own.phase() == Phase.FENCED ? Step.REJOIN : Step.WAIT;
        }
        if (!membersWithLostFiles().isEmpty()) {
            return Step.WAIT;
        }
        if (own.phase() == Phase.STOPPED) {
            return in(Phase.STOPPED).size() + in(Phase.FENCED).size() == all.size() && isArmed() && !hasDryRun()
                    ? Step.FENCE
                    : Step.WAIT;
        }
        if (own.phase() == Phase.FENCED && !in(Phase.INSTALLED).isEmpty()) {
            return Step.JOIN;
        }
        if (in(Phase.FENCED).size() < all.size() || own.zxid() != newest().zxid()) {
            return Step.WAIT;
        }
        return newest().equals(own) ? Step.INSTALL : Step.PREPARE;
    }

    boolean isInstalled(Report state) {
        return all.stream()
                .anyMatch(report -> report.phase() == Phase.INSTALLED
                        && report.zxid() == state.zxid()
                        && report.digest() == state.digest());
    }

    /** Peers that start before ZooKeeper, as after a power cut, must not mistake that for the operator's signal. */
    private boolean isArmed() {
        return !in(Phase.FENCED).isEmpty()
                || validFindings().anyMatch(found -> found.verdict() == Verdict.READY)
                        && all.stream().noneMatch(report -> report.findings().verdict() == Verdict.CALLED_OFF)
                        && checks().verdictOr(Verdict.READY) == Verdict.READY;
    }

    /** A peer that saw no quorum while the ensemble was rebuilt still has its findings about the old ensemble. */
    private Stream<Report.Findings> validFindings() {
        return all.stream().map(Report::findings).filter(found -> all.stream().noneMatch(found.quorum()::isRefutedBy));
    }

    /** The servers that refute the quorums, if none remains. Nothing then shows which server has the acknowledged writes. */
    private List<PeerId> membersWithLostFiles() {
        // A winner that has restarted no longer reports its server's files.
        if (!lastQuorum().voters().isEmpty() || !in(Phase.INSTALLED).isEmpty()) {
            return List.of();
        }
        return all.stream()
                .filter(member ->
                        all.stream().anyMatch(seen -> seen.findings().quorum().isRefutedBy(member)))
                .map(Report::peer)
                .toList();
    }

    private boolean hasDryRun() {
        return all.stream().anyMatch(report -> report.findings().purpose() != Report.Purpose.TAKE_OVER);
    }

    EnsembleChecks checks() {
        return new EnsembleChecks(own, all);
    }

    /**
     * The quorum with the highest epoch and zxid that any peer has seen serving. Once every peer has voted, all get the
     * same result.
     *
     * <p>An idle ensemble can lose a member without a new zxid. The quorum with the lower winner then counts: both winners
     * have every acknowledged write, and the higher one may have received another ensemble's files since.
     */
    ServingQuorum lastQuorum() {
        return validFindings()
                .map(Report.Findings::quorum)
                .filter(quorum -> !quorum.voters().isEmpty())
                .max(Comparator.comparingLong(ServingQuorum::epoch)
                        .thenComparingLong(ServingQuorum::zxid)
                        .thenComparing(this::winnerOf, Report.ELECTION.reversed()))
                .orElse(ServingQuorum.NONE);
    }

    /** The winner of ZooKeeper's election among the last serving quorum. */
    Report newest() {
        return winnerOf(lastQuorum());
    }

    /** The fences of earlier releases name no quorum, and every server then takes part. */
    private Report winnerOf(ServingQuorum quorum) {
        Set<PeerId> voters = quorum.voters();
        return all.stream()
                .filter(report -> voters.isEmpty() || voters.contains(report.peer()))
                .max(Report.ELECTION)
                .orElse(own);
    }

    private List<PeerId> in(Phase phase) {
        return all.stream()
                .filter(report -> report.phase() == phase)
                .map(Report::peer)
                .toList();
    }

    /** Tells the operator what the take-over waits for. */
    String describe() {
        if (!in(Phase.COMPLETE).isEmpty()) {
            return "peers " + in(Phase.COMPLETE) + " have served, so ZooKeeper's data is outdated; "
                    + (next() == Step.REJOIN
                            ? "joining them"
                            : "stop ZooKeeper, and start this peer without --take-over");
        }
        // A peer installs only after every server is fenced, so the operator has gone back since.
        if ((own.phase() == Phase.RUNNING || own.phase() == Phase.STOPPED)
                && !in(Phase.INSTALLED).isEmpty()) {
            return "not ready: peers " + in(Phase.INSTALLED)
                    + " hold the state of an earlier take-over; stop them, empty their data directories, and start them again";
        }
        List<PeerId> running = in(Phase.RUNNING);
        if (running.isEmpty()
                && in(Phase.UNREACHABLE).isEmpty()
                && in(Phase.NOT_READY).isEmpty()
                && !hasDryRun()) {
            List<PeerId> lost = membersWithLostFiles();
            if (!lost.isEmpty()) {
                return "not ready: servers " + lost + " have lost transactions that they had logged; put their last"
                        + " files back and restart their peers"
                        + (in(Phase.FENCED).isEmpty() ? ", or start ZooKeeper to give up those transactions" : "");
            } else if (isArmed()) {
                return "taking over";
            } else if (in(Phase.BUSY).isEmpty()) {
                return "not ready: ZooKeeper stopped while the peers were not ready; start ZooKeeper";
            }
        }
        String last = running.size() == 1 ? " (a restart or crash of this last server counts too)" : "";
        Check problem = checks().problem().orElse(null);
        if (problem != null) {
            boolean mayStart = isArmed()
                    && !running.isEmpty()
                    && !hasDryRun()
                    && running.size() + in(Phase.STOPPED).size() == all.size();
            return "not ready: " + problem.detail()
                    + (mayStart
                            ? ". The peers were ready before, so stopping servers " + running
                                    + " still starts the take-over" + last
                            : "");
        }
        // The operator may rely on this line even if a peer dies next.
        return all.stream().allMatch(report -> report.findings().verdict() == Verdict.READY)
                ? "ready to take over: stop ZooKeeper servers " + running + last
                : "not ready: the peers are checking ZooKeeper's files";
    }
}
