package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may see the paths in a load report. Operators always may, and other clients only while no znode has an
 * ACL. A report looks back in time, so its paths also stay hidden for a while after the last ACL has gone.
 */
final class LoadPathPolicy implements ReplicaProcessor {
    /** Twice the longest window, because a request that was made under the ACL may be answered much later. */
    private static final int HIDDEN_MILLIS = 2 * 1_000 * ClientRequest.MeasureLoad.SECONDS_MAX;

    private final ReplicaContext context;
    private long aclRemovals;
    private int aclCount;
    private long hiddenUntilTick;

    LoadPathPolicy(ReplicaContext context) {
        this.context = context;
    }

    @Override
    public void tick() {
        ZnodeTree tree = context.state.tree();
        // A snapshot replaces the tree without removing ACLs one by one, which only the count reveals.
        if (tree.aclRemovals() != aclRemovals || tree.aclCount() < aclCount) {
            hiddenUntilTick = context.tick + context.ticksOf(HIDDEN_MILLIS);
        }
        aclRemovals = tree.aclRemovals();
        aclCount = tree.aclCount();
    }

    /** Returns why a client with these identities may not see paths; null if it may. */
    @Nullable String whyHidden(List<Identity> identities) {
        OperatorPolicy.Denial denial = context.operators.check(OperatorPolicy.Action.SEE_REQUESTED_PATHS, identities);
        if (denial != null) {
            return denial.message();
        }
        tick();
        return context.tick < hiddenUntilTick && context.state.enforcesAcls() && !AccessRules.isSuper(identities)
                ? "this ensemble had ACLs within the last " + HIDDEN_MILLIS / 1_000
                        + " s, so only an operator may see the paths of requests"
                : null;
    }
}
