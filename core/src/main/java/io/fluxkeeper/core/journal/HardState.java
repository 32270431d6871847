package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.DurableRecord;

/**
 * Everything that the journal persists apart from the log entries, as of one point in the journal. Immutable; applying
 * a record yields the next state. Every segment starts with a copy, so that earlier segments can be deleted.
 *
 * @param membership this peer's membership status
 * @param ensembleId 0 until the peer has an ensemble
 * @param accepted the highest epoch promised; under Multi-Paxos, the highest ballot
 * @param current the epoch of the last leader that this peer synchronized with
 * @param last the last log entry
 * @param chain the chain hash at {@code last}; valid only if {@code chainKnown}
 * @param chainKnown false between a truncation and the next entry, because the writer keeps no earlier chain hashes
 * @param committed the last transaction known to be committed
 * @param stateFile the name of the current state file
 */
record HardState(
        Membership membership,
        long ensembleId,
        long accepted,
        long current,
        Zxid last,
        long chain,
        boolean chainKnown,
        Zxid committed,
        String stateFile) {
    /** Returns the hard state of a new journal. {@code stateFile} names the initial, empty state file. */
    static HardState first(String stateFile) {
        return new HardState(Membership.NONE, 0, 0, 0, Zxid.ZERO, ChainHash.EMPTY, true, Zxid.ZERO, stateFile);
    }

    HardState after(DurableRecord record) {
        if (record instanceof DurableRecord.Append append) {
            return at(append.entry().zxid(), append.entry().chain(), true);
        }
        if (record instanceof DurableRecord.Epochs epochs) {
            return new HardState(
                    membership,
                    ensembleId,
                    epochs.accepted(),
                    epochs.current(),
                    last,
                    chain,
                    chainKnown,
                    committed,
                    stateFile);
        }
        if (record instanceof DurableRecord.TruncateAfter truncate) {
            return truncate.last().isAfter(last) || truncate.last().equals(last)
                    ? this
                    : at(truncate.last(), 0, truncate.last().equals(Zxid.ZERO));
        }
        if (record instanceof DurableRecord.MembershipMark mark) {
            return with(mark.membership(), mark.ensembleId());
        }
        if (record instanceof DurableRecord.Promised promised) {
            return withEpochsAtLeast(promised.ballot(), current);
        }
        if (record instanceof DurableRecord.Accepted) {
            return this;
        }
        if (record instanceof DurableRecord.Decided decided) {
            return at(decided.last(), decided.chain(), true);
        }
        DurableRecord.SnapshotInstalled installed = (DurableRecord.SnapshotInstalled) record;
        return at(installed.zxid(), installed.chain(), true).withStateFile(installed.file());
    }

    HardState with(Membership newMembership, long newEnsembleId) {
        return new HardState(
                newMembership, newEnsembleId, accepted, current, last, chain, chainKnown, committed, stateFile);
    }

    HardState withEpochsAtLeast(long atLeastAccepted, long atLeastCurrent) {
        return new HardState(
                membership,
                ensembleId,
                Math.max(accepted, atLeastAccepted),
                Math.max(current, atLeastCurrent),
                last,
                chain,
                chainKnown,
                committed,
                stateFile);
    }

    HardState withCommitted(Zxid newCommitted) {
        return newCommitted.equals(committed)
                ? this
                : new HardState(
                        membership, ensembleId, accepted, current, last, chain, chainKnown, newCommitted, stateFile);
    }

    HardState withStateFile(String file) {
        return new HardState(membership, ensembleId, accepted, current, last, chain, chainKnown, committed, file);
    }

    /** Returns a copy of this state with the given last zxid and chain hash. */
    HardState at(Zxid newLast, long newChain, boolean newChainKnown) {
        return new HardState(
                membership, ensembleId, accepted, current, newLast, newChain, newChainKnown, committed, stateFile);
    }
}
