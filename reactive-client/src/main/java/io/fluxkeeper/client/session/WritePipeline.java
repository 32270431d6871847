package io.fluxkeeper.client.session;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;

/**
 * The session's pending writes, which are applied exactly once and in order. A write is assigned its cxid when it is
 * first handed to the connection. Until its response arrives, the write is resent with the same cxid after a reconnect,
 * a GAP error or a TOO_BUSY error. Confined to the client's event loop.
 */
final class WritePipeline {
    private static final Logger LOG = LoggerFactory.getLogger(WritePipeline.class);

    /**
     * The number of slots in the write window that are reserved for the request that closes the session. The write
     * window limits the number of unacknowledged writes.
     */
    private static final int WINDOW_RESERVE = 1;

    private static final long NONE = Long.MAX_VALUE;

    /** A no-op that every server version supports and every client may execute. */
    private static final List<io.fluxkeeper.core.protocol.Operation> NO_OP =
            List.of(new io.fluxkeeper.core.protocol.Operation.Check(ZnodePath.ROOT, -1));

    private final CallHost host;
    private final Backoff backoff;

    /** Writes without a cxid yet, in call order. Bounded by {@code pendingWritesMax}. */
    private final CallList waiting = new CallList();

    /**
     * The writes that have a cxid, in cxid order. The first entry is the oldest write without a response. A later write
     * that completes stays here until all earlier writes have completed. Bounded by the session's window.
     */
    private final ArrayDeque<Write<?>> numbered = new ArrayDeque<>();

    /** In-flight writes of a client without a session, which have no cxid. Bounded by {@code pendingWritesMax}. */
    private final CallList unnumbered = new CallList();

    private final OpenSequences sequences = new OpenSequences();

    /** The {@link ClientCall#order} of the latest write that begins a sequence or may have to wait for one. */
    private long lastSequenceOrder;

    private int windowMax = 1;
    private long lastCxid;

    /** The highest cxid of a write that was bound to the session, and was applied or found no znode; 0 for none. */
    private long lastBoundCxid;

    /**
     * The cxid to resend from; {@link #NONE} if no resend is pending. The resend waits for {@link #retry} if that is set,
     * and otherwise for earlier watches to be sent.
     */
    private long resendFrom = NONE;

    /**
     * The cxid at which the last immediate resend on this connection started. A GAP error normally triggers an
     * immediate resend. If the error asks for this cxid or a lower one, the resend is delayed instead.
     */
    private long gapFilled;

    private @Nullable Disposable retry;

    WritePipeline(CallHost host) {
        this.host = host;
        this.backoff = host.newBackoff();
    }

    /** The last cxid assigned; 0 for none. */
    long lastCxid() {
        return lastCxid;
    }

    /** The cxid up to which all responses have been received. */
    private long acked() {
        Write<?> first = numbered.peekFirst();
        return first == null ? lastCxid : first.cxid - 1;
    }

    /** Resends all unacknowledged writes in order on the new connection. */
    void attached(int sessionWindowMax) {
        windowMax = sessionWindowMax;
        gapFilled = 0;
        backoff.reset();
        resend(0);
    }

    void detached() {
        clearRetry();
    }

    /** Whether any write without a cxid is in flight. */
    boolean hasUnnumberedInFlight() {
        return unnumbered.first() != null;
    }

    void forEach(Consumer<ClientCall<?>> action) {
        waiting.forEach(action);
        unnumbered.forEach(action);
        List.copyOf(numbered).forEach(action);
    }

    /** Whether no write is queued or in flight. */
    boolean isEmpty() {
        return waiting.first() == null && numbered.isEmpty() && !hasUnnumberedInFlight();
    }

    /**
     * Fails the unsent writes, except those that are bound to a session. A bound write stays queued because it may
     * release a lock, and the lock must still be released if the session survives.
     */
    void failQueued(Supplier<Throwable> notApplied) {
        waiting.forEach(operation -> {
            Write<?> write = (Write<?>) operation;
            if (write.boundSession == null) {
                write.end(notApplied.get());
            }
        });
    }

    /** Fails all writes. Those still queued were not applied; the outcome of those already sent is unknown. */
    void failAll(Supplier<Throwable> notApplied) {
        clearRetry();
        forEach(operation -> ((Write<?>) operation).end(notApplied.get()));
        numbered.clear();
    }

    /**
     * Handles session expiry in a client that will open a new session. Fails the writes that have a cxid or are bound
     * to the expired session. The others were never sent and carry over to the next session.
     */
    void expired(SessionId ended) {
        clearRetry();
        SessionExpiredException notApplied = new SessionExpiredException(ended);
        List<Write<?>> sent = List.copyOf(numbered);
        numbered.clear();
        lastCxid = 0;
        lastBoundCxid = 0;
        sent.forEach(write -> write.end(notApplied));
        waiting.forEach(operation -> {
            Write<?> write = (Write<?>) operation;
            if (write.boundSession != null) {
                write.end(notApplied);
            }
        });
    }

    /**
     * Whether the service still has all writes that it acknowledged.
     *
     * @param lastExecuted the session's last cxid according to the service
     */
    boolean serviceHasAckedWrites(long lastExecuted) {
        return lastExecuted >= acked();
    }

    /** Like {@link #serviceHasAckedWrites}, but only for the writes that were bound to the session. */
    boolean serviceHasBoundWrites(long lastExecuted) {
        return lastExecuted >= lastBoundCxid;
    }

    /**
     * Called when the service was restored from a backup in which this session still exists. In-flight writes fail with
     * an unknown outcome. New cxids continue from {@code lastExecuted}, the session's last cxid in the restored state.
     */
    void onHistoryChanged(long lastExecuted) {
        clearRetry();
        List<Write<?>> sent = List.copyOf(numbered);
        numbered.clear();
        lastCxid = lastExecuted;
        sent.forEach(write -> write.end(new NotReachableException("the service was restored from a backup", null)));
    }

    /** Sends or resends the writes that were waiting for earlier watches. */
    void onWatchesSent() {
        if (resendFrom != NONE && retry == null) {
            resend(resendFrom);
        } else {
            sendQueued();
        }
    }

    /** Sends the calls that were waiting for the sequence. */
    void onSequenceEnded(WriteSequence sequence) {
        sequences.end(sequence);
        sendQueued();
    }

    /**
     * Whether the read must wait for an earlier write to be sent. A peer orders a read only after the writes that
     * already have a cxid. Writes that are queued only because of back-pressure do not delay reads.
     */
    boolean delays(ClientCall<?> read) {
        return host.session() != null
                && (sequences.delaysRead(read.order) || hasQueuedUpTo(Math.min(read.order, lastSequenceOrder)));
    }

    private boolean hasQueuedUpTo(long order) {
        ClientCall<?> first = waiting.first();
        return first != null && first.order <= order;
    }

    /** Assigns cxids to queued writes and sends them, as far as the window allows. */
    private void sendQueued() {
        Link link = host.link();
        if (link == null || resendFrom != NONE) {
            return;
        }
        Write<?> write = (Write<?>) waiting.first();
        while (write != null
                && fitsInWindow(write)
                && !host.waitsForWatches(write)
                && !sequences.delaysWrite(write.sequence, write.request)) {
            host.sendReadsBefore(write.order);
            CallList.remove(write);
            if (write.isCancelled()) {
                // The write is still queued only because the event loop has not processed its cancellation yet.
                write.releaseSlot();
            } else {
                if (write.sequence != null) {
                    sequences.sent(write.sequence, write.order);
                }
                assignCxid(write);
                sendFirst(write, link);
            }
            write = (Write<?>) waiting.first();
        }
        host.sendReadsBefore(Long.MAX_VALUE);
    }

    /**
     * Sends a write for the first time. If the write is too large, it fails without being sent, and the next write
     * reuses its cxid.
     */
    private void sendFirst(Write<?> write, Link link) {
        try {
            write.sendOn(link);
        } catch (OutOfMemoryError outOfMemory) {
            notSent(write, outOfMemory);
        } catch (BadRequestException tooLong) {
            if (write.cxid != 0) {
                numbered.removeLast();
                lastCxid--;
            }
            CallList.remove(write);
            write.releaseSlot();
            write.answered = true;
            write.fail(tooLong);
        }
    }

    /**
     * Handles running out of memory while sending a write. The write may already have reached the peer. A write with a
     * cxid is resent, because the service detects duplicates. A write without a cxid fails with an unknown outcome.
     */
    private void notSent(Write<?> write, OutOfMemoryError outOfMemory) {
        if (write.cxid == 0) {
            CallList.remove(write);
            write.releaseSlot();
            write.fail(new OutcomeUnknownException(
                    0, "the client ran out of memory while sending the write", outOfMemory));
        } else {
            write.lastFailure = outOfMemory;
            resendLater(write.cxid);
        }
    }

    /** Assigns the next cxid, if the client has a session. */
    private void assignCxid(Write<?> write) {
        if (host.session() == null) {
            unnumbered.addLast(write);
        } else {
            write.cxid = ++lastCxid;
            numbered.addLast(write);
            write.releaseSlot();
        }
    }

    private boolean fitsInWindow(Write<?> write) {
        int reserve = write.route.equals(Routes.SESSION_CLOSE) ? 0 : WINDOW_RESERVE;
        return host.session() == null || numbered.size() < Math.max(1, windowMax - reserve);
    }

    private void resend(long fromCxid) {
        clearRetry();
        Link link = host.link();
        if (link == null) {
            return;
        }
        for (Write<?> write : numbered) {
            if (write.answered || write.cxid < fromCxid) {
                continue;
            }
            if (host.waitsForWatches(write)) {
                resendFrom = write.cxid;
                return;
            }
            if (!sendAgain(write, link)) {
                return;
            }
        }
        sendQueued();
    }

    /**
     * Resends a write. Returns false if memory ran out; this write and all later ones are then resent after a delay.
     */
    private boolean sendAgain(Write<?> write, Link link) {
        try {
            write.sendOn(link);
            return true;
        } catch (OutOfMemoryError outOfMemory) {
            notSent(write, outOfMemory);
            return false;
        }
    }

    private void resendLater(long fromCxid) {
        resendFrom = Math.min(resendFrom, fromCxid);
        if (retry == null) {
            retry = host.loop().after(backoff.next(), () -> resend(resendFrom));
        }
    }

    private void clearRetry() {
        resendFrom = NONE;
        if (retry != null) {
            retry.dispose();
            retry = null;
        }
    }

    /**
     * Handles a GAP error, which means that an earlier write did not reach the peer. Resends the missing write and all
     * later ones immediately. Every write after the gap gets the same error, so the immediate resend happens only once
     * per gap and connection.
     */
    private void onGap(Write<?> write, @Nullable Long expected) {
        Write<?> first = numbered.peekFirst();
        long from = expected == null || first == null ? write.cxid : Math.max(expected, first.cxid);
        if (expected != null && from > expected) {
            LOG.warn(
                    "session {}: the peer expects cxid {}, but that write was already acknowledged;"
                            + " resending the pending writes after a delay",
                    host.session(),
                    expected);
            resendLater(from);
        } else if (resendFrom != NONE || from <= gapFilled) {
            resendLater(from);
        } else {
            gapFilled = from;
            resend(from);
        }
    }

    private void removeCompleted() {
        Write<?> first = numbered.peekFirst();
        while (first != null && first.answered) {
            numbered.pollFirst();
            first = numbered.peekFirst();
        }
    }

    final class Write<R extends ServerReply> extends ClientCall<R> {
        private final Function<@Nullable WriteStamp, ? extends ClientRequest> request;

        /** The session that this write is restricted to; null for any. */
        private final @Nullable SessionId boundSession;

        private final @Nullable WriteSequence sequence;

        /** The sequence number in the session; 0 until assigned. */
        private long cxid;

        private boolean answered;

        /**
         * The error to report if the client has abandoned this write, otherwise null. The client abandons a write that
         * the peer is too old to support, or that timed out because the service's disk was full. A no-op is then sent
         * with the write's cxid, because a skipped cxid would block all later writes.
         */
        private @Nullable Throwable abandonReason;

        private boolean expired;

        /** The stream that this write starts; null for an ordinary write. */
        @Nullable RecipeSubscription starts;

        /** True if the write was sent but is known not to have been applied, because the session had expired. */
        private boolean certainlyNotApplied;

        Write(
                Routes.Route<?, R> route,
                @Nullable SessionId boundSession,
                Function<@Nullable WriteStamp, ? extends ClientRequest> request,
                CoreSubscriber<? super R> actual) {
            super(route, actual, host.isObserved());
            this.boundSession = boundSession;
            this.request = request;
            this.sequence = actual.currentContext().getOrDefault(WriteSequence.class, null);
        }

        @Override
        boolean continuesSequence() {
            return sequence != null && sequence.isOpen();
        }

        @Override
        @SuppressWarnings("unchecked") // a stream's write is a multi
        void accepted() {

            if (sequence != null && sequence.isOpen()) {
                order = sequence.order;
                waiting.insertInOrder(this);
            } else {
                if (sequence != null || !sequences.isEmpty() || hasQueuedUpTo(lastSequenceOrder)) {
                    lastSequenceOrder = order;
                }
                waiting.addLast(this);
            }
            if (starts != null && !starts.accepted((Write<ServerReply.MultiDone>) this)) {
                withdraw();
            } else if (boundSession == null || boundSession.equals(host.session())) {
                sendQueued();
            } else {
                end(new SessionExpiredException(boundSession));
            }
        }

        /** Fails the write if it is still queued. */
        void withdraw() {
            if (chain == waiting) {
                end(new CancellationException());
            }
        }

        /** Resends this write and the later ones, unless it has already been resent. */
        void resendNow() {
            if (attempt == 1) {
                resend(Math.min(cxid, resendFrom));
            }
        }

        private void sendOn(Link link) {
            SessionId session = host.session();
            WriteStamp stamp = session == null || cxid == 0 ? null : new WriteStamp(session, cxid, acked());
            if (attempt == 0 && starts != null && stamp != null && starts.sendFirst(link, stamp)) {
                attempt++;
            } else if (abandonReason == null) {
                exchange = link.request(route, request.apply(stamp), ++attempt, this);
            } else {
                link.request(Routes.ZNODE_MULTI, new ClientRequest.Multi(NO_OP, stamp), ++attempt, new NoOpHandler());
            }
        }

        @Override
        public void onReply(R reply, int answeredAttempt) {
            if (answered) {
                return; // duplicate response to a resend
            }
            host.seen(reply.zxid());
            recordIfBound();
            complete(reply.zxid());
            succeed(reply);
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int refusedAttempt) {
            host.seen(refused.zxid());
            ErrorCode code = refused.code();
            boolean consumesCxid = isFinal(code);
            if (answered || !consumesCxid && refusedAttempt != attempt) {
                return; // already completed, or a stale response to an earlier attempt
            }
            if (consumesCxid) {
                if (code == ErrorCode.NO_NODE) {
                    recordIfBound(); // a recipe takes this as proof that its znode is gone
                }
                complete(null);
                fail(abandonReason == null ? ErrorResponses.exceptionOf(refused, cxid) : abandonReason);
                return;
            }
            lastFailure = ErrorResponses.exceptionOf(refused, cxid);
            Link link = host.link();
            if (code == ErrorCode.UNKNOWN_ROUTE) {
                abandonReason = lastFailure;
                if (link != null) {
                    sendAgain(this, link);
                }
                return;
            }
            if (code == ErrorCode.DISK_FULL && expired && cxid != 0 && !route.equals(Routes.SESSION_CLOSE)) {
                // Abandon the timed-out write, so that it does not block later deletes that would free up disk space.
                abandonReason = lastFailure;
            }
            if (code == ErrorCode.SESSION_EXPIRED && attempt == 1) {
                // The write was sent only once and was rejected, so it cannot have been applied.
                notAppliedFromHereOn();
            }
            if (host.handleSessionError(refused)) {
                requeueIfUnnumbered();
            } else if (cxid == 0) {
                requeueIfUnnumbered();
                resendLater(0);
            } else if (code == ErrorCode.GAP) {
                onGap(this, refused.expected());
            } else {
                resendLater(cxid);
            }
        }

        /**
         * Handles the response to the no-op sent for an abandoned write, and fails the write with its original error.
         */
        private final class NoOpHandler implements ReplyHandler<ServerReply.MultiDone> {
            @Override
            public void onReply(ServerReply.MultiDone reply, int answeredAttempt) {
                if (!answered && abandonReason != null) {
                    host.seen(reply.zxid());
                    complete(null);
                    fail(abandonReason);
                }
            }

            @Override
            public void onRefused(ServerReply.Refused refused, int refusedAttempt) {
                Write.this.onRefused(refused, refusedAttempt);
            }

            @Override
            public void onLost(Throwable cause, int lostAttempt) {
                Write.this.onLost(cause, lostAttempt);
            }
        }

        /**
         * Marks this write and all later ones as not applied. The service applies a session's writes in order, so it
         * cannot have applied a later write without this one.
         */
        private void notAppliedFromHereOn() {
            for (Write<?> write : numbered) {
                write.certainlyNotApplied |= write.cxid >= cxid;
            }
        }

        /**
         * Handles the loss of the connection. A write with a cxid is resent after reconnecting. A write without a cxid
         * fails, because it may already have been applied.
         */
        @Override
        public void onLost(Throwable cause, int lostAttempt) {
            if (cxid == 0 && chain == unnumbered) {
                CallList.remove(this);
                releaseSlot();
                fail(new OutcomeUnknownException(0, "the connection was lost before the response arrived", cause));
            }
        }

        private boolean isFinal(ErrorCode code) {
            return switch (code.next()) {
                case NOT_APPLIED, OUTCOME_UNKNOWN -> true;
                case BAD_REQUEST -> code != ErrorCode.UNKNOWN_SESSION && (code != ErrorCode.UNKNOWN_ROUTE || cxid == 0);
                case RETRY_LATER, RETRY_ELSEWHERE, SESSION_OVER -> false;
            };
        }

        /**
         * Requeues a rejected write that has no cxid. A write that has timed out is dropped instead: its caller may
         * since have read the znode and concluded that the write was not applied.
         */
        private void requeueIfUnnumbered() {
            if (chain == unnumbered) {
                CallList.remove(this);
                if (isTerminated()) {
                    releaseSlot();
                } else {
                    waiting.addLast(this);
                }
            }
        }

        /** Ignores a response that arrives after its session has ended, since cxids start over in the next one. */
        private void recordIfBound() {
            if (boundSession != null && boundSession.equals(host.session())) {
                lastBoundCxid = Math.max(lastBoundCxid, cxid);
            }
        }

        /** @param applied the transaction; null if the write was rejected */
        private void complete(@Nullable Zxid applied) {
            answered = true;
            if (starts != null) {
                starts.written(applied);
            }
            CallList.remove(this);
            releaseSlot();
            host.progress();
            backoff.reset();
            removeCompleted();
            sendQueued();
        }

        /** Drops the write if it is still queued. A write that has been sent continues, and its result is discarded. */
        @Override
        void cancelled() {
            host.loop().execute(() -> {
                if (chain == waiting) {
                    CallList.remove(this);
                    releaseSlot();
                }
            });
        }

        @Override
        void timedOut() {
            deadlineNanos = Long.MAX_VALUE;
            if (chain == waiting) {
                end(timeoutError(host.connectionFailure()));
            } else if (!answered) {
                expired = true;
                String why = lastFailure == null
                        ? "no response arrived in time"
                        : "timed out while retrying (last error: " + lastFailure.getMessage() + ")";
                fail(new OutcomeUnknownException(cxid, why, lastFailure));
            }
        }

        private void end(Throwable notApplied) {
            boolean unknown = chain != waiting && !certainlyNotApplied;
            if (starts != null && !answered) {
                starts.written(null);
            }
            CallList.remove(this);
            releaseSlot();
            if (!answered) {
                fail(
                        unknown
                                ? new OutcomeUnknownException(
                                        cxid, "the session ended before the response arrived", notApplied)
                                : notApplied);
            }
        }
    }
}
