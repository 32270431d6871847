package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.admission.Verdict.Cost;
import io.fluxkeeper.core.admission.Verdict.Rejection;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.Quotas;
import io.fluxkeeper.core.tree.TreeGrowth;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Admits or rejects the writes and new sessions of this peer's clients. Used on the replica's thread only. */
public final class WriteAdmission {

    /** The parts of the replica that admission control needs. */
    public interface Peer {
        StateMachine state();

        /** The number of peers that may be admitting writes at the same time. */
        int ensembleSize();

        List<SessionId> sessionsOf(long connection);

        /**
         * Reports a rejection that an operator should know about. The caller does not rate-limit these reports.
         */
        void limitReached(String limit, String message);
    }

    /**
     * An upper bound for the cost of one setData, the most common write. Charging this constant avoids looking up the
     * znode and allocating an exact cost.
     */
    private static final Cost ONE_SET = new Cost(BlobRef.LENGTH_MIN, 0, 0, 0, false, 0);

    private static final Rejection RETRY = new Rejection(
            ErrorCode.TOO_BUSY,
            "",
            "Write rejected: writes still in flight may use up the tree size limit or a quota. Try again");

    private final Peer peer;
    private final PendingCosts pending = new PendingCosts();
    private final TreeBudget tree;
    private final SessionBudget sessions;

    /** @param treeBytesMax 0 for no limit */
    public WriteAdmission(Peer peer, long treeBytesMax, MemoryBudgets budgets) {
        this.peer = peer;
        this.tree = new TreeBudget(treeBytesMax, this::ephemeralsOf);
        this.sessions = new SessionBudget(budgets, treeBytesMax, peer::sessionsOf);
    }

    /**
     * Rejects paths that are too long or too deep. Call this before all other checks, because their error messages
     * would include the whole oversized path.
     */
    public @Nullable Rejection checkPaths(List<Operation> operations) {
        for (int i = 0; i < operations.size(); i++) {
            Rejection rejection =
                    PathLimits.check(operations.get(i), peer.state().tree());
            if (rejection != null) {
                return rejection;
            }
        }
        return null;
    }

    /**
     * Admits or rejects a write to the tree.
     *
     * @param operations all operations that the write may execute
     */
    public Verdict write(
            long connection, List<Identity> identities, @Nullable WriteStamp stamp, List<Operation> operations) {
        StateMachine state = peer.state();
        if (operations.size() == 1
                && operations.get(0) instanceof Operation.SetData set
                && TreeGrowth.dataBytes(set.target(), set.data()) <= ONE_SET.treeBytes()
                && tree.fits(
                        state.treeBytes() + sessions.loan(state),
                        2 * (pending.treeBytes + ONE_SET.treeBytes()),
                        peer.ensembleSize())) {
            return ONE_SET;
        }
        int purged = PurgeBudget.costOf(operations);
        if (purged > 0
                && state.undo().horizonCharacters() + pending.purgedCharacters + purged > PurgeBudget.CHARACTERS_MAX) {
            return PurgeBudget.EXCEEDED;
        }
        TreeGrowth growth = new TreeGrowth(state.tree(), pending.ephemerals, pending.perEphemeralChild).add(operations);
        Rejection overQuota = checkQuotas(state, growth);
        return overQuota != null
                ? overQuota
                : checkTree(new Writer(connection, identities), stamp != null, growth, purged);
    }

    private @Nullable Rejection checkQuotas(StateMachine state, TreeGrowth growth) {
        Quotas quotas = state.tree().quotas();
        if (QuotaOverhead.exceeded(quotas, growth, pending.excessBytes) == null) {
            return null;
        }
        Quotas.Quota quota = QuotaOverhead.exceeded(quotas, growth, 0);
        if (quota == null) {
            return RETRY;
        }
        String message = "This write exceeds the quota of " + PathLimits.shown(quota.path())
                + ". Long paths and ACLs count toward the byte limit, and also toward the znode limit (one"
                + " znode per KiB)";
        peer.limitReached("quota", message);
        return new Rejection(ErrorCode.QUOTA_EXCEEDED, "", message);
    }

    private Verdict checkTree(Writer writer, boolean inSession, TreeGrowth growth, int purged) {
        long loan = sessions.loan(peer.state());
        long treeBytes = peer.state().treeBytes() + loan;
        TreeBudget.Decision decision =
                tree.decide(writer, inSession, growth, treeBytes, pending.treeBytes, peer.ensembleSize());
        return switch (decision) {
            case ADMIT, ADMIT_FROM_RESERVE ->
                new Cost(
                        growth.bytes(),
                        growth.excess(),
                        growth.ephemerals(),
                        growth.perEphemeralChild(),
                        decision == TreeBudget.Decision.ADMIT_FROM_RESERVE,
                        purged);
            case RETRY -> RETRY;
            case FULL -> {
                String message = TreeSizeLimit.message(treeBytes, tree.bytesMax())
                        + (loan == 0 ? "" : ". Sessions have borrowed " + loan + " of those bytes");
                String path = PathLimits.shown(growth.parts().get(0).operation().target());
                peer.limitReached(
                        "tree", message + " (rejected a write to " + path + " from " + writer.address() + ")");
                yield new Rejection(ErrorCode.TREE_FULL, "", message);
            }
        };
    }

    public Verdict openSession(long connection, List<Identity> identities) {
        Writer writer = new Writer(connection, identities);
        String violation = sessions.violation(writer, peer.state());
        if (violation == null) {
            return Cost.NEW_SESSION;
        }
        peer.limitReached("sessions", violation + " (rejected a session from " + writer.address() + ")");
        return new Rejection(ErrorCode.LIMIT_REACHED, "", violation);
    }

    /** Charges an admitted request's cost while it is pending. */
    public void acquire(long connection, Cost cost) {
        account(connection, cost, 1);
    }

    /** Releases the cost of a request that is no longer pending, whatever its outcome. */
    public void release(long connection, Cost cost) {
        account(connection, cost, -1);
    }

    @SuppressWarnings("ReferenceEquality") // NEW_SESSION differs from NONE only by identity
    private void account(long connection, Cost cost, int sign) {
        pending.add(cost, sign);
        if (cost == Cost.NEW_SESSION) {
            sessions.opening(connection, sign);
        } else if (cost.fromReserve()) {
            tree.drawing(connection, sign > 0);
        }
    }

    /** Records that a client of this peer has opened or reattached the session. */
    public void sessionAttached(SessionId session, long connection, List<Identity> identities) {
        sessions.opened(session, new Writer(connection, identities).address());
    }

    public void sessionEnded(SessionId session) {
        sessions.ended(session);
    }

    public void connectionClosed(long connection) {
        tree.connectionClosed(connection);
    }

    public void stateReplaced() {
        sessions.stateReplaced(peer.state());
    }

    private int ephemeralsOf(long connection) {
        return peer.sessionsOf(connection).stream()
                .mapToInt(peer.state().tree()::ephemeralCount)
                .sum();
    }
}
