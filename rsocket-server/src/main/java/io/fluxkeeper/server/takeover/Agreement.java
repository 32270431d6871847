package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.takeover.Report.Phase;
import java.util.Collections;
import java.util.List;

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
        JOIN
    }

    Step next() {
        if (own.phase() == Phase.STOPPED) {
            return in(Phase.STOPPED).size() + in(Phase.FENCED).size() == all.size() && isArmed()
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
        return all.stream().anyMatch(report -> report.armed() || report.phase() == Phase.FENCED);
    }

    Report newest() {
        return Collections.max(all, Report.ELECTION);
    }

    private List<PeerId> in(Phase phase) {
        return all.stream()
                .filter(report -> report.phase() == phase)
                .map(Report::peer)
                .toList();
    }

    /** Tells the operator what the take-over waits for. */
    String describe() {
        // A peer installs only after every server is fenced, so the operator has gone back since.
        if ((own.phase() == Phase.RUNNING || own.phase() == Phase.STOPPED)
                && !in(Phase.INSTALLED).isEmpty()) {
            return "not ready: peers " + in(Phase.INSTALLED)
                    + " hold the state of an earlier take-over; stop them, empty their data directories, and start them again";
        }
        if (!in(Phase.UNREACHABLE).isEmpty()) {
            return "not ready: peers " + in(Phase.UNREACHABLE) + " are unreachable; start them with --take-over";
        }
        if (!in(Phase.NOT_READY).isEmpty()) {
            return "not ready: see the logs of peers " + in(Phase.NOT_READY);
        }
        if (!in(Phase.RUNNING).isEmpty()) {
            return "ready to take over: stop ZooKeeper servers " + in(Phase.RUNNING)
                    + (in(Phase.RUNNING).size() == 1 ? " (a restart or crash of this last server counts too)" : "");
        }
        return isArmed() ? "taking over" : "not ready: no peer has seen ZooKeeper running; start ZooKeeper";
    }
}
