package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.DigestMismatch;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.DigestReport;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ForwardedRequest;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ReadIndexRequest;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ReadIndexResponse;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.RequestRefused;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.Touches;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.TouchesCounted;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.UndoBudget;
import io.fluxkeeper.core.replica.maintenance.ConsistencyChecker;
import io.fluxkeeper.core.replica.maintenance.UndoTrimmer;
import io.fluxkeeper.core.replica.read.ReadProcessor;
import io.fluxkeeper.core.replica.session.SessionProcessor;
import io.fluxkeeper.core.replica.write.ForwardedWriteProcessor;
import io.fluxkeeper.core.replica.write.WriteProcessor;

/**
 * Dispatches messages from other replicas to their processors. A message for another epoch or role is dropped, and its
 * sender retries. The exception is forwarded writes: they are never dropped, because they cannot always be retried
 * safely.
 */
final class PeerMessageDispatcher implements ReplicaMessage.Handler {
    private final ReplicaContext context;
    private final ForwardedWriteProcessor forwards;
    private final WriteProcessor writes;
    private final ReadProcessor reads;
    private final SessionProcessor sessions;
    private final ConsistencyChecker digests;
    private final UndoTrimmer trimmer;

    PeerMessageDispatcher(
            ReplicaContext context,
            ForwardedWriteProcessor forwards,
            WriteProcessor writes,
            ReadProcessor reads,
            SessionProcessor sessions,
            ConsistencyChecker digests,
            UndoTrimmer trimmer) {
        this.context = context;
        this.forwards = forwards;
        this.writes = writes;
        this.reads = reads;
        this.sessions = sessions;
        this.digests = digests;
        this.trimmer = trimmer;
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
    public void onReadIndexRequest(PeerId from, long link, ReadIndexRequest message) {
        if (context.leadsEpoch(message.epoch())) { // a follower asks only once in a term
            reads.onReadIndexRequest(from, link, message);
        }
    }

    @Override
    public void onDigestReport(PeerId from, long link, DigestReport message) {
        if (isForThisLeader(message)) {
            digests.onDigestReport(from, link, message);
        }
    }

    @Override
    public void onUndoBudget(PeerId from, long link, UndoBudget message) {
        if (isForThisLeader(message)) {
            trimmer.onRequest(from, message);
        }
    }

    @Override
    public void onRequestRefused(PeerId from, long link, RequestRefused message) {
        if (isFromOurLeader(link, message)) {
            writes.onRejected(message.number(), message.code(), message.expected(), message.message());
        }
    }

    @Override
    public void onTouchesCounted(PeerId from, long link, TouchesCounted message) {
        if (isFromOurLeader(link, message)) {
            sessions.counted(message.sequence(), message.upTo());
        }
    }

    @Override
    public void onReadIndexResponse(PeerId from, long link, ReadIndexResponse message) {
        if (isFromOurLeader(link, message)) {
            reads.onReadIndex(message.token(), message.zxid());
        }
    }

    @Override
    public void onDigestMismatch(PeerId from, long link, DigestMismatch message) {
        if (isFromOurLeader(link, message)) {
            digests.onDigestMismatch(message);
        }
    }
}
