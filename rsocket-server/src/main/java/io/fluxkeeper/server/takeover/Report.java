package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import java.util.Comparator;

/**
 * A peer's progress, as it tells the other peers.
 *
 * @param armed whether the peer has been ready while its ZooKeeper server ran
 * @param epoch the epoch of the server's vote; {@link #NO_VOTE} for an observer
 * @param zxid the last zxid in the server's files; final from {@link Phase#FENCED} on
 * @param digest the digest of the installed state; 0 if there is none, or it is unknown
 */
record Report(PeerId peer, Phase phase, boolean armed, long epoch, long zxid, long digest) {
    static final long NO_VOTE = -1;

    /** The order of votes in ZooKeeper's FastLeaderElection. */
    static final Comparator<Report> ELECTION = Comparator.comparingLong(Report::epoch)
            .thenComparingLong(Report::zxid)
            .thenComparing(Report::peer);

    enum Phase {
        /** The peer has sent no recent report. */
        UNREACHABLE,
        NOT_READY,
        /** The peer is ready, and its ZooKeeper server runs. */
        RUNNING,
        STOPPED,
        /** The ZooKeeper server has stopped, and cannot start again. */
        FENCED,
        /** The peer's data directory holds ZooKeeper's last state. */
        INSTALLED
    }

    Report(PeerId peer, Phase phase, boolean armed, long epoch, long zxid) {
        this(peer, phase, armed, epoch, zxid, 0);
    }

    Report installed(long stateDigest) {
        return new Report(peer, Phase.INSTALLED, armed, epoch, zxid, stateDigest);
    }

    static Report of(PeerId peer, Phase phase) {
        return new Report(peer, phase, false, NO_VOTE, 0);
    }

    String encode() {
        return phase + " " + armed + " " + epoch + " " + zxid + " " + digest;
    }

    static Report decode(PeerId peer, String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != 5) {
            throw new IllegalArgumentException("its report is malformed");
        }
        return new Report(
                peer,
                Phase.valueOf(fields[0]),
                Boolean.parseBoolean(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                Long.parseLong(fields[4]));
    }
}
