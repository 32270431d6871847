package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;

/**
 * How up to date a peer's log is. Positions compare by epoch first, then by last zxid.
 *
 * @param current the epoch of the last leader that the peer synchronized with; 0 under Multi-Paxos, where decided logs
 *     diverge only by an unsafe recovery; or {@link #ABANDONED}
 * @param last the log's last zxid
 */
public record LogPosition(long current, Zxid last) implements Comparable<LogPosition> {
    /** The epoch of a log whose history the ensemble has not continued. It ranks below all others, whatever its zxids. */
    public static final long ABANDONED = -1;

    @Override
    public int compareTo(LogPosition other) {
        int byEpoch = Long.compare(current, other.current);
        return byEpoch != 0 ? byEpoch : last.compareTo(other.last);
    }
}
