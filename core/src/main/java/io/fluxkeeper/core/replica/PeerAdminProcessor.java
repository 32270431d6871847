package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LoadCounts;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.ReplicaInput.Requested;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.watch.Watches;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Handles administrative requests about this peer, such as listing clients and leader transfer. The replica knows only
 * each connection's sessions and watches; the host adds the other connection details and the disk latency.
 */
final class PeerAdminProcessor {
    private final ReplicaContext context;
    private final Attachments attachments;
    private final LoadPathPolicy loadPaths;

    /** The requests that wait for the leader transfer to finish. */
    private final List<ReplyHandle> awaitingTransfer = new ArrayList<>();

    private @Nullable Watches watches;
    private LongToIntFunction fifoWatches = connection -> 0;

    PeerAdminProcessor(ReplicaContext context, Attachments attachments, LoadPathPolicy loadPaths) {
        this.loadPaths = loadPaths;
        this.context = context;
        this.attachments = attachments;
    }

    /** @param fifoWatchCount gives the number of watches on a ZooKeeper connection */
    void setWatchSources(Watches streams, LongToIntFunction fifoWatchCount) {
        watches = streams;
        fifoWatches = fifoWatchCount;
    }

    void handle(Requested from, ClientRequest.PeerRequest request) {
        if (request instanceof ClientRequest.ListClients page) {
            context.output.reply(from.handle(), clients(page));
        } else if (request instanceof ClientRequest.HandOver transfer) {
            transferLeadership(from.handle(), transfer.to());
        } else if (request instanceof ClientRequest.BeginReadOnly) {
            ServerReply refused = context.readOnly.begin(from.connection());
            context.output.reply(
                    from.handle(), refused == null ? new ServerReply.Synced(context.state.applied()) : refused);
        } else if (request instanceof ClientRequest.MeasureLoad) {
            context.output.reply(from.handle(), emptyLoad(from));
        } else if (request instanceof ClientRequest.Relay relay
                && relay.relayed() instanceof ClientRequest.MeasureLoad) {
            context.output.reply(from.handle(), ServerReply.Relayed.of(context.state.applied(), emptyLoad(from)));
        } else if (request instanceof ClientRequest.Relay) {
            // This reply tells the host that the request is authorized. The host fetches the other member's answer.
            context.output.reply(from.handle(), ServerReply.Relayed.empty(context.state.applied(), null));
        } else {
            context.output.reply(from.handle(), new ServerReply.Measured(context.state.applied(), self(), 0, 0, 0, -1));
        }
    }

    /** The host measures the load. This reply tells it whether the client may see the paths. */
    private ServerReply.Load emptyLoad(Requested from) {
        String pathsHidden = loadPaths.whyHidden(from.identities());
        return new ServerReply.Load(
                context.state.applied(), self(), 0, 0, false, LoadCounts.ZERO, List.of(), List.of(), pathsHidden);
    }

    private PeerId self() {
        return context.config.ensemble().self();
    }

    /** Returns one page of this peer's client connections. Only connections with a session or a watch are listed. */
    private ServerReply.Clients clients(ClientRequest.ListClients page) {
        long after = page.after() == null ? 0 : page.after();
        int limit = page.limit() == null ? ClientRequest.ListClients.LIMIT_MAX : page.limit();
        TreeSet<Long> numbers = new TreeSet<>(attachments.connections());
        if (watches != null) {
            numbers.addAll(watches.connections());
        }
        List<ServerReply.ConnectedClient> clients = new ArrayList<>();
        for (long number : numbers.tailSet(after, false)) {
            if (clients.size() == limit) {
                return new ServerReply.Clients(context.state.applied(), self(), clients, true);
            }
            clients.add(client(number));
        }
        return new ServerReply.Clients(context.state.applied(), self(), clients, false);
    }

    private ServerReply.ConnectedClient client(long number) {
        int watched = fifoWatches.applyAsInt(number) + (watches == null ? 0 : watches.sizeOf(number));
        return new ServerReply.ConnectedClient(number, "", null, List.of(), 0, attachments.on(number), 0, watched);
    }

    /** Starts a leader transfer. Writes wait for the new leader, as they do when a leader shuts down. */
    private void transferLeadership(ReplyHandle handle, @Nullable PeerId to) {
        PeerId leader = context.status.leader();
        String rejection = context.isLeading()
                ? context.broadcast.whyNoLeaderTransfer(to)
                : leader == null
                        ? "cannot transfer leadership: the ensemble has no leader"
                        : "this peer is not the leader; send the request to peer " + leader;
        if (rejection != null) {
            context.output.reply(
                    handle, ServerReply.Refused.of(context.state.applied(), ErrorCode.BAD_ARGUMENTS, rejection));
            return;
        }
        awaitingTransfer.add(handle);
        context.broadcast.handle(new Input.TransferLeadership(to), context.effects);
    }

    void onTransferDone() {
        List<ReplyHandle> waiting = List.copyOf(awaitingTransfer);
        awaitingTransfer.clear();
        waiting.forEach(handle -> context.output.reply(handle, new ServerReply.HandedOver(context.state.applied())));
    }
}
