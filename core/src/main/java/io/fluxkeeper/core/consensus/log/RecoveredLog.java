package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import java.util.List;

/**
 * The consensus state recovered from disk at startup.
 *
 * @param membership only FOUNDED peers vote; a peer with damaged data starts as LEARNER
 * @param ensembleId 0 if the membership is NONE
 * @param acceptedEpoch the highest epoch promised (f.p in the Zab paper); under Multi-Paxos, the promised ballot
 * @param currentEpoch the epoch of the last leader that this peer synchronized with (f.a in the Zab paper)
 * @param base the last transaction before {@code entries}
 * @param baseChain the chain hash at {@code base}
 * @param entries the rest of the log, in order and without gaps
 * @param applied the last transaction in the loaded checkpoint; between the base and the last entry
 * @param committed the recorded commit position; entries up to it may be applied immediately
 * @param accepted Multi-Paxos: the undecided values after the last entry, in slot order, possibly with gaps
 * @param memory the persisted membership state, including the current boot
 * @param acceptsLoss whether {@code --accept-loss} is in effect for this boot
 * @param note what recovery found, for the operator; may be empty
 */
public record RecoveredLog(
        Membership membership,
        long ensembleId,
        long acceptedEpoch,
        long currentEpoch,
        Zxid base,
        long baseChain,
        List<ReplicatedEntry> entries,
        Zxid applied,
        Zxid committed,
        List<DurableRecord.Accepted> accepted,
        PersistedMembership memory,
        boolean acceptsLoss,
        String note) {
    /** The state recovered from an empty data directory. */
    public static final RecoveredLog EMPTY =
            new RecoveredLog(Membership.NONE, 0, 0, 0, Zxid.ZERO, ChainHash.EMPTY, List.of(), Zxid.ZERO, Zxid.ZERO, "");

    /** A log without undecided values or membership state. */
    public RecoveredLog(
            Membership membership,
            long ensembleId,
            long acceptedEpoch,
            long currentEpoch,
            Zxid base,
            long baseChain,
            List<ReplicatedEntry> entries,
            Zxid applied,
            Zxid committed,
            String note) {
        this(
                membership,
                ensembleId,
                acceptedEpoch,
                currentEpoch,
                base,
                baseChain,
                entries,
                applied,
                committed,
                List.of(),
                PersistedMembership.NONE,
                false,
                note);
    }

    public Zxid last() {
        return entries.isEmpty() ? base : entries.get(entries.size() - 1).zxid();
    }
}
