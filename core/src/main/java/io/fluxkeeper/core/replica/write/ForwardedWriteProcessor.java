package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.AtomicBroadcast.Availability;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ForwardedRequest;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.RequestRefused;
import io.fluxkeeper.core.replica.sequencer.LeaderSequencer;
import io.fluxkeeper.core.state.EncodedTransaction;
import java.util.ArrayDeque;

/**
 * On the leader, handles writes forwarded by followers. Each write is either proposed or explicitly rejected, even
 * after this peer has lost leadership. Without a rejection, the follower would have to assume that the write may have
 * been proposed. A new leader queues forwarded writes until it has applied the log entries from earlier epochs,
 * and any raise of the version.
 */
public final class ForwardedWriteProcessor implements ReplicaProcessor {
    private record QueuedWrite(PeerId from, long link, ForwardedRequest request) {}

    private static final LeaderSequencer.ProposalRejection QUEUE_FULL = new LeaderSequencer.ProposalRejection(
            ErrorCode.TOO_BUSY,
            0,
            "too many writes are waiting for the new leader; nothing was applied, try again later");

    private static final LeaderSequencer.ProposalRejection NOT_LEADER = new LeaderSequencer.ProposalRejection(
            ErrorCode.NOT_SERVING,
            0,
            "this peer is transferring leadership or is no longer the leader; nothing was applied");

    private final ReplicaContext context;
    private final LeaderSequencer sequencer;
    private final ArrayDeque<QueuedWrite> queued = new ArrayDeque<>();

    public ForwardedWriteProcessor(ReplicaContext context, LeaderSequencer sequencer) {
        this.context = context;
        this.sequencer = sequencer;
    }

    public void forwarded(PeerId from, long link, ForwardedRequest request) {
        boolean leads = context.leadsEpoch(request.epoch());
        if (leads && queued.isEmpty() && sequencer.isOpen(context.state)) {
            submit(from, link, request);
        } else if (!leads || context.broadcast.availability() == Availability.HANDING_OVER) {
            sendRejection(from, link, request, NOT_LEADER);
        } else if (queued.size() < context.config.bounds().pendingWritesMax()) {
            queued.add(new QueuedWrite(from, link, request));
        } else {
            sendRejection(from, link, request, QUEUE_FULL);
        }
    }

    /** Submits queued writes as soon as the leader is ready, ahead of writes from this peer's own clients. */
    @Override
    public void endOfBatch() {
        while (!queued.isEmpty() && sequencer.isOpen(context.state)) {
            QueuedWrite next = queued.remove();
            submit(next.from, next.link, next.request);
        }
    }

    /** Rejects the queued writes, so that the followers that forwarded them resubmit them to the next leader. */
    @Override
    public void leaderLost() {
        queued.forEach(each -> sendRejection(each.from, each.link, each.request, NOT_LEADER));
        queued.clear();
    }

    private void submit(PeerId from, long link, ForwardedRequest request) {
        LeaderSequencer.ProposalRejection refusal = sequencer.submit(
                request.session(),
                request.generation(),
                request.cxid(),
                new EncodedTransaction(request.payload()),
                context.nowMillis,
                context.state,
                context.effects);
        if (refusal != null) {
            sendRejection(from, link, request, refusal);
        }
    }

    private void sendRejection(
            PeerId to, long link, ForwardedRequest request, LeaderSequencer.ProposalRejection refusal) {
        context.output.send(
                to,
                link,
                new RequestRefused(
                        request.epoch(), request.number(), refusal.code(), refusal.expected(), refusal.message()));
    }
}
