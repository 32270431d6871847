package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Referral;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.maintenance.MembershipProcessor;
import io.fluxkeeper.core.replica.session.StallEvictor;
import java.util.function.Consumer;

/** Tells the clients of a removed peer where the members are, by adding a {@link Referral} to whatever sends them away. */
final class ClientRedirector implements ReplicaProcessor {

    private final ReplicaContext context;
    private final MembershipProcessor members;
    private final Consumer<ReplicaEffect> effects;
    private boolean hadLeft;

    ClientRedirector(ReplicaContext context, MembershipProcessor members, Consumer<ReplicaEffect> effects) {
        this.context = context;
        this.members = members;
        this.effects = effects;
    }

    @Override
    public void tick() {
        if (context.hasLeft() && !hadLeft) {
            redirectAll();
        }
        hadLeft = context.hasLeft();
    }

    /** Also reaches idle clients, whose next request may come after this peer has been stopped. Does nothing on a member. */
    void redirectAll() {
        if (!members.successors().isEmpty()) {
            effects.accept(new ReplicaEffect.CloseAllConnections(withReferral(StallEvictor.REMOVED)));
        }
    }

    String withReferral(String message) {
        return Referral.append(message, members.successors());
    }

    Refused withReferral(Refused refused) {
        return members.successors().isEmpty() || refused.code().next() != ErrorCode.Next.RETRY_ELSEWHERE
                ? refused
                : Refused.of(refused.zxid(), refused.code(), withReferral(refused.message()));
    }
}
