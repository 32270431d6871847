package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import java.util.Comparator;
import java.util.List;

/**
 * A peer's progress, as it tells the other peers.
 *
 * @param epoch the epoch of the server's vote; {@link #NO_VOTE} for an observer
 * @param zxid the last zxid in the server's files; final from {@link Phase#FENCED} on
 * @param digest the digest of the installed state; 0 if there is none, or it is unknown
 */
record Report(PeerId peer, Phase phase, long epoch, long zxid, long digest, ServerState server, Findings findings) {
    static final long NO_VOTE = -1;

    /** The order of votes in ZooKeeper's FastLeaderElection. */
    static final Comparator<Report> ELECTION = Comparator.comparingLong(Report::epoch)
            .thenComparingLong(Report::zxid)
            .thenComparing(Report::peer);

    private static final int FIELDS = 13;

    enum Phase {
        /** The peer has sent no recent report. */
        UNREACHABLE,
        /** The peer has not finished checking its server's files. */
        BUSY,
        NOT_READY,
        /** The files have passed the checks, and the ZooKeeper server runs. */
        RUNNING,
        /** The server has stopped, and its files have passed the checks since. */
        STOPPED,
        /** The ZooKeeper server has stopped, and cannot start again. */
        FENCED,
        /** The peer's data directory holds ZooKeeper's last state. */
        INSTALLED,
        /** The peer has served, so ZooKeeper's data is outdated. */
        COMPLETE
    }

    /** Whether a peer's limits hold ZooKeeper's sessions, connections and watches. */
    enum Fit {
        PENDING,
        FITS,
        UNKNOWN,
        TOO_SMALL
    }

    /** The outcome of all checks when they could last be judged. Stopping ZooKeeper makes checks fail, but does not change it. */
    enum Verdict {
        NONE,
        READY,
        CALLED_OFF
    }

    enum Purpose {
        TAKE_OVER,
        DRY_RUN,
        /** The dry run has its result, and stays only for the other peers. */
        DRY_RUN_DONE
    }

    /**
     * A peer's conclusions from all reports.
     *
     * @param quorum the last one that the peer has seen; final from {@link Phase#FENCED} on
     */
    record Findings(Verdict verdict, Fit fit, ServingQuorum quorum, Purpose purpose) {
        static final Findings NONE = new Findings(Verdict.NONE, Fit.PENDING, ServingQuorum.NONE, Purpose.TAKE_OVER);
    }

    static Report of(PeerId peer, Phase phase) {
        return new Report(peer, phase, 0, 0, 0, ServerState.STOPPED, Findings.NONE);
    }

    static Report vote(PeerId peer, long epoch, long zxid, ServingQuorum quorum) {
        Findings fixed = new Findings(Verdict.READY, Fit.FITS, quorum, Purpose.TAKE_OVER);
        return new Report(peer, Phase.FENCED, epoch, zxid, 0, ServerState.STOPPED, fixed);
    }

    /** Whether the epoch and the zxid are those of the server's files. */
    boolean knowsFiles() {
        return phase != Phase.UNREACHABLE && phase != Phase.BUSY && phase != Phase.NOT_READY;
    }

    Report in(Phase other) {
        return new Report(peer, other, epoch, zxid, digest, server, findings);
    }

    Report installed(long stateDigest) {
        return new Report(peer, Phase.INSTALLED, epoch, zxid, stateDigest, server, findings);
    }

    String encode() {
        return phase + " " + epoch + " " + zxid + " " + digest + " " + findings.verdict + " " + findings.fit + " "
                + findings.quorum.encode() + " " + findings.purpose + " " + server.encode();
    }

    static Report decode(PeerId peer, String line) {
        List<String> fields = List.of(line.split(" ", -1));
        if (fields.size() != FIELDS) {
            throw new IllegalArgumentException("its report is malformed");
        }
        return new Report(
                peer,
                Phase.valueOf(fields.get(0)),
                Long.parseLong(fields.get(1)),
                Long.parseLong(fields.get(2)),
                Long.parseLong(fields.get(3)),
                ServerState.decode(fields.subList(8, FIELDS)),
                new Findings(
                        Verdict.valueOf(fields.get(4)),
                        Fit.valueOf(fields.get(5)),
                        ServingQuorum.decode(fields.get(6)),
                        Purpose.valueOf(fields.get(7))));
    }
}
