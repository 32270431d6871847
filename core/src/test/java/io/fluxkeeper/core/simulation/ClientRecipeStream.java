package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.LockHolders;
import io.fluxkeeper.core.simulation.check.Model;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client's end of a lock or consumer stream, which it resumes by its token after each reconnect. */
final class ClientRecipeStream {
    private static final int DEMAND = 2;

    private final Simulation simulation;
    private final RecipeRequest request;
    private final List<ClaimId> received = new ArrayList<>();
    /** How many of the received claims the client has begun to finish. */
    private int finished;

    private @Nullable Zxid token;
    private RecipeItem.@Nullable Granted grant;
    /** Null while the stream is not subscribed. */
    private @Nullable SimulatedPeer peer;

    private long subscription;
    private boolean ended;

    ClientRecipeStream(Simulation simulation, RecipeRequest request) {
        this.simulation = simulation;
        this.request = request;
    }

    RecipeRequest request() {
        return request;
    }

    @Nullable Zxid token() {
        return token;
    }

    RecipeItem.@Nullable Granted grant() {
        return grant;
    }

    @Nullable ClaimId nextClaim() {
        return finished < received.size() ? received.get(finished++) : null;
    }

    boolean hasEnded() {
        return ended;
    }

    boolean is(long id) {
        return peer != null && subscription == id;
    }

    void subscribeIfNeeded(SimulatedPeer at, long connection) {
        if (peer == null) {
            peer = at;
            subscription = simulation.nextConnection();
            at.take(new ReplicaInput.Subscribed(
                    connection, subscription, token == null ? request : resumption(), List.of()));
            at.take(new ReplicaInput.Demanded(subscription, DEMAND));
        }
    }

    private RecipeRequest resumption() {
        return request instanceof RecipeRequest.Lock lock
                ? new RecipeRequest.Lock(lock.locks(), null, null, request.owner(), token)
                : new RecipeRequest.Consume(request.path(), null, false, received, null, request.owner(), token);
    }

    /** Handles the reply to any of the session's writes. Like a server, it cancels a stream whose write was rejected. */
    void written(WriteStamp stamp, ServerReply reply) {
        if (stamp.equals(request.stamp())) {
            token = reply.zxid();
            ended = reply instanceof ServerReply.Refused;
            if (ended && peer != null) {
                peer.take(new ReplicaInput.Cancelled(subscription));
            }
        }
    }

    void receive(RecipeItem item) {
        simulation.trace().event("stream", item.zxid().value(), () -> request.owner() + " gets " + item);
        simulation.checkers().received(request, item);
        if (item instanceof RecipeItem.Claimed claimed) {
            received.add(new ClaimId(claimed.element(), claimed.token()));
        } else {
            token = item.token();
        }
        grant = item instanceof RecipeItem.Granted granted ? granted : grant;
        ended |= item instanceof RecipeItem.End;
        peer.take(new ReplicaInput.Demanded(subscription, 1));
    }

    void failed(ErrorCode code) {
        ended |= code == ErrorCode.NO_NODE;
        disconnected();
    }

    void disconnected() {
        peer = null;
    }

    /** Whether the client knows of every grant and claim that the model has for it. */
    boolean isComplete() {
        Model model = simulation.model();
        if (request instanceof RecipeRequest.Lock lock) {
            return token != null && (grant != null || !LockHolders.holds(model, lock, token, model.last()));
        }
        ZnodePath claims = QueueLayout.of(request.path()).claims();
        return token != null
                && model.children(claims.value(), model.last()).stream().allMatch(element -> {
                    Model.Node claim = model.node(claims.child(element).value(), model.last());
                    return !Arrays.equals(claim.data(), ZnodeData.text(QueueLayout.consumerName(token)))
                            || received.contains(
                                    new ClaimId(element, claim.stat().czxid()));
                });
    }

    @Override
    public String toString() {
        return request.path() + " with token " + token + (isComplete() ? "" : ", incomplete");
    }
}
