package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.DigestRefuted;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.DigestTold;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ForwardedRequest;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ReadIndexAnswered;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ReadIndexAsked;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.RequestRefused;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.Touches;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.TouchesCounted;

/**
 * Dispatches messages from other replicas to their processors. A message for another epoch or role is dropped, and its
 * sender retries. Forwarded writes are never dropped, because they cannot always be retried safely.
 */
final class PeerMail implements ReplicaMessage.Handler {
    private final ReplicaContext context;
    private final ForwardDesk forwards;
    private final WriteDesk writes;
    private final ReadDesk reads;
    private final SessionDesk sessions;
    private final DigestDesk digests;

    PeerMail(
            ReplicaContext context,
            ForwardDesk forwards,
            WriteDesk writes,
            ReadDesk reads,
            SessionDesk sessions,
            DigestDesk digests) {
        this.context = context;
        this.forwards = forwards;
        this.writes = writes;
        this.reads = reads;
        this.sessions = sessions;
        this.digests = digests;
    }

    private boolean isForThisLeader(ReplicaMessage message) {
        return context.isLeading() && message.epoch() == context.status.epoch();
    }

    private boolean isFromOurLeader(long link, ReplicaMessage message) {
        return context.isFollowing() && link == context.status.link() && message.epoch() == context.status.epoch();
    }

    @Override
    public void onForwardedRequest(PeerId from, long link, ForwardedRequest message) {
        forwards.forwarded(from, link, message);
    }

    @Override
    public void onTouches(PeerId from, long link, Touches message) {
        if (isForThisLeader(message)) {
            sessions.touched(from, link, message);
        }
    }

    @Override
    public void onReadIndexAsked(PeerId from, long link, ReadIndexAsked message) {
        if (isForThisLeader(message)) {
            reads.asked(from, link, message);
        }
    }

    @Override
    public void onDigestTold(PeerId from, long link, DigestTold message) {
        if (isForThisLeader(message)) {
            digests.told(from, link, message);
        }
    }

    @Override
    public void onRequestRefused(PeerId from, long link, RequestRefused message) {
        if (isFromOurLeader(link, message)) {
            writes.refused(message.number(), message.code(), message.expected(), message.message());
        }
    }

    @Override
    public void onTouchesCounted(PeerId from, long link, TouchesCounted message) {
        if (isFromOurLeader(link, message)) {
            sessions.counted(message.sequence(), message.upTo());
        }
    }

    @Override
    public void onReadIndexAnswered(PeerId from, long link, ReadIndexAnswered message) {
        if (isFromOurLeader(link, message)) {
            reads.answered(message.token(), message.zxid());
        }
    }

    @Override
    public void onDigestRefuted(PeerId from, long link, DigestRefuted message) {
        if (isFromOurLeader(link, message)) {
            digests.refuted(message);
        }
    }
}
