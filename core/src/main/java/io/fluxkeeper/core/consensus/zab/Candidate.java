package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.LogPosition;

/**
 * The candidate that a vote is for. The highest epoch wins, then the highest zxid, then the highest id.
 *
 * @param currentEpoch the epoch of the last leader that the candidate synchronized with
 * @param last the last transaction in the candidate's log
 */
public record Candidate(long currentEpoch, Zxid last, PeerId id) implements Comparable<Candidate> {
    LogPosition position() {
        return new LogPosition(currentEpoch, last);
    }

    @Override
    public int compareTo(Candidate other) {
        int byEpoch = Long.compare(currentEpoch, other.currentEpoch);
        if (byEpoch != 0) {
            return byEpoch;
        }
        int byLast = last.compareTo(other.last);
        return byLast != 0 ? byLast : id.compareTo(other.id);
    }
}
