package io.fluxkeeper.core.replica.recipe;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.List;

/** One {@code lock} or {@code consume} stream. */
abstract class RecipeStream {
    final long id;
    final long connection;
    final SessionId session;
    final List<Identity> identities;

    /** The items that wait for demand or for send budget; a stream has at most three. */
    final ArrayDeque<RecipeItem> unsent = new ArrayDeque<>(2);

    /** The znodes whose deletion ends the stream. */
    List<ZnodePath> nodes = List.of();

    /** {@link Zxid#ZERO} until the stream's write has been applied. */
    Zxid token = Zxid.ZERO;

    long demand;

    RecipeStream(ReplicaInput.Subscribed input, RecipeRequest request) {
        this.id = input.subscription();
        this.connection = input.connection();
        this.session = request.owner();
        this.identities = input.identities();
    }

    /** The znodes whose children the stream reveals, so that the client needs READ on them. */
    abstract List<ZnodePath> revealed();

    /** Returns the paths that the stream's znodes have; empty if some are known to be missing. */
    abstract List<ZnodePath> findNodes();

    /** Starts following the tree. The stream's znodes exist. */
    abstract void start();

    /** Ends the stream, because one of its znodes is gone although its session did not ask for that. */
    abstract void lost();

    /** Stops following the tree. */
    abstract void stop();

    /** Whether this operation of the stream's session is the regular end of the stream. */
    abstract boolean isEndedBy(Operation operation);

    /**
     * Sends the items that are built only when they can be sent.
     *
     * @return false if the send budget is exhausted
     */
    boolean sendMore() {
        return true;
    }

    void demandGrew() {}
}
