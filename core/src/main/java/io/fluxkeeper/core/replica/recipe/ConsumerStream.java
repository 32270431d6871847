package io.fluxkeeper.core.replica.recipe;

import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.QueueScan;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;

/** Delivers the elements that are claimed for one consumer. */
final class ConsumerStream extends RecipeStream {
    final QueueLayout queue;
    final boolean untilEmpty;

    /** The claims that the consumer has not received yet. Each is an ephemeral znode, so {@code ephemeralsMax} bounds them. */
    final ArrayDeque<ClaimId> undelivered = new ArrayDeque<>();

    /** The number of elements that submitted transactions may still claim. */
    int claiming;

    /** The number of elements to claim in one transaction; 1 while the tree has no room for more. */
    int batchMax = Transaction.Claim.COUNT_MAX;

    private final ReplicaContext context;
    private final RecipeStreams streams;
    private final QueueDispatcher dispatcher;
    private final List<ClaimId> received;

    ConsumerStream(
            ReplicaInput.Subscribed input,
            RecipeRequest.Consume request,
            ReplicaContext context,
            RecipeStreams streams,
            QueueDispatcher dispatcher) {
        super(input, request);
        this.queue = QueueLayout.of(request.path());
        this.untilEmpty = request.untilEmpty();
        this.received = request.held();
        this.context = context;
        this.streams = streams;
        this.dispatcher = dispatcher;
    }

    String name() {
        return QueueLayout.consumerName(token);
    }

    /** The number of elements to claim next. A consumer that does not read its items gets no more than one batch. */
    int credit() { // A failed claim ends the stream, so the client must have its token first.
        return !unsent.isEmpty() ? 0 : (int) Math.max(0, Math.min(demand, batchMax) - undelivered.size() - claiming);
    }

    @Override
    List<ZnodePath> revealed() {
        return queue.required();
    }

    @Override
    List<ZnodePath> findNodes() {
        return List.of(queue.consumers().child(name()));
    }

    @Override
    void start() {
        streams.send(this, new RecipeItem.Joined(context.state.applied(), token));
        undelivered.addAll(new QueueScan(context.state.tree(), queue).claimsOf(session, token));
        dispatcher.add(this);
        undelivered.removeAll(new HashSet<>(received));
    }

    /** Sends an error rather than an item, because a busy consumer has no demand. */
    @Override
    void lost() {
        String path = queue.consumers().child(name()).value();
        streams.fail(
                this,
                Refused.at(
                        context.state.applied(),
                        ErrorCode.NO_NODE,
                        path,
                        "this session's consumer " + path + " does not exist any more"));
    }

    @Override
    void stop() {
        undelivered.clear();
        dispatcher.remove(this);
    }

    @Override
    boolean isEndedBy(Operation operation) {
        return operation instanceof RecipeOperation.Leave leave && leave.token().equals(token);
    }

    @Override
    void demandGrew() {
        dispatcher.creditChanged(this);
    }

    @Override
    boolean sendMore() {
        while (demand > 0 && !undelivered.isEmpty()) {
            ClaimId claim = undelivered.element();
            if (streams.owns(this, queue.claims().child(claim.element()), claim.token()) && !deliver(claim)) {
                return false;
            }
            undelivered.remove();
        }
        dispatcher.creditChanged(this);
        return true;
    }

    /** An element that is gone or unreadable by now is delivered without data, so that the consumer ends its claim. */
    private boolean deliver(ClaimId claim) {
        ZnodeTree tree = context.state.tree();
        Znode found = tree.get(queue.ready().child(claim.element()).value());
        Znode element = found != null && context.state.mayRead(found, identities) ? found : null;
        Znode sent = element != null && element.dataLength() <= ApiCodec.DATA_BYTES_MAX ? element : null;
        long bytes = ItemSize.of(claim.element().length(), sent == null ? 0 : sent.dataLength());
        if (!streams.hasRoom(this, bytes, sent != null && sent.blobRef() != null)) {
            return false;
        }
        streams.emit(
                this,
                new RecipeItem.Claimed(
                        context.state.applied(),
                        claim.element(),
                        claim.token(),
                        ElementName.failures(claim.element()),
                        element == null ? 1 : element.version(),
                        sent == null ? null : tree.values().of(sent)));
        return true;
    }
}
