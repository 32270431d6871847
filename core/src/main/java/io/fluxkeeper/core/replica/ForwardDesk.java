package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.AtomicBroadcast.Availability;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ForwardedRequest;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.RequestRefused;
import io.fluxkeeper.core.state.Draft;
import java.util.ArrayDeque;

/**
 * On the leader, handles writes forwarded by followers. Each is either proposed or explicitly rejected, even after this
 * peer has lost leadership, because a follower must assume that an unanswered write may have been proposed. Writes that
 * arrive before a new leader has applied its initial history are queued.
 */
final class ForwardDesk implements Desk {
    private record Early(PeerId from, long link, ForwardedRequest request) {}

    private static final LeaderDesk.Refusal TOO_MANY_WAIT = new LeaderDesk.Refusal(
            ErrorCode.TOO_BUSY,
            0,
            "too many writes are waiting for the new leader; nothing was applied, try again later");

    private static final LeaderDesk.Refusal LEADS_NO_MORE = new LeaderDesk.Refusal(
            ErrorCode.NOT_SERVING, 0, "this peer is transferring leadership or is no longer the leader; nothing was applied");

    private final ReplicaContext context;
    private final LeaderDesk leaderDesk;
    private final ArrayDeque<Early> early = new ArrayDeque<>();

    ForwardDesk(ReplicaContext context, LeaderDesk leaderDesk) {
        this.context = context;
        this.leaderDesk = leaderDesk;
    }

    void forwarded(PeerId from, long link, ForwardedRequest request) {
        boolean leads = context.isLeading() && request.epoch() == context.status.epoch();
        if (leads && early.isEmpty() && leaderDesk.isOpen(context.state)) {
            submit(from, link, request);
        } else if (!leads || context.broadcast.availability() == Availability.HANDING_OVER) {
            tellRefused(from, link, request, LEADS_NO_MORE);
        } else if (early.size() < context.config.bounds().pendingWritesMax()) {
            early.add(new Early(from, link, request));
        } else {
            tellRefused(from, link, request, TOO_MANY_WAIT);
        }
    }

    /** Submits queued writes as soon as the leader is ready, ahead of writes from this peer's own clients. */
    @Override
    public void endOfDrain() {
        while (!early.isEmpty() && leaderDesk.isOpen(context.state)) {
            Early next = early.remove();
            submit(next.from, next.link, next.request);
        }
    }

    /** Rejects the queued writes, so that their followers keep them for the next leader. */
    @Override
    public void leaderLost() {
        early.forEach(each -> tellRefused(each.from, each.link, each.request, LEADS_NO_MORE));
        early.clear();
    }

    private void submit(PeerId from, long link, ForwardedRequest request) {
        LeaderDesk.Refusal refusal = leaderDesk.submit(
                request.session(),
                request.generation(),
                request.cxid(),
                new Draft(request.payload()),
                context.nowMillis,
                context.state,
                context.effects);
        if (refusal != null) {
            tellRefused(from, link, request, refusal);
        }
    }

    private void tellRefused(PeerId to, long link, ForwardedRequest request, LeaderDesk.Refusal refusal) {
        context.output.tell(
                to,
                link,
                new RequestRefused(
                        request.epoch(), request.number(), refusal.code(), refusal.expected(), refusal.message()));
    }
}
