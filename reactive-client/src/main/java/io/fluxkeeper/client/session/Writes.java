package io.fluxkeeper.client.session;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;

/**
 * The session's writes, applied exactly once and in order. A write gets its number here, when its request is handed to
 * the connection. It keeps the number and is resent with it until it is answered: after the session is attached again,
 * after a gap, or after a peer was too busy. Used on the client's loop only.
 */
final class Writes {
    private static final Logger LOG = LoggerFactory.getLogger(Writes.class);

    /** Numbers of the window that are reserved for closing the session. */
    private static final int WINDOW_RESERVE = 1;

    private static final long NONE = Long.MAX_VALUE;

    /** What every version knows and may always be done. */
    private static final List<io.fluxkeeper.core.protocol.Operation> NOTHING =
            List.of(new io.fluxkeeper.core.protocol.Operation.Check(ZnodePath.ROOT, -1));

    private final CallHost host;
    private final Backoff backoff;

    /** Not numbered yet, in the order of their calls; limited by {@code pendingWritesMax}. */
    private final Chain waiting = new Chain();

    /**
     * Numbered, in order, starting with the first unanswered one; answered ones after it stay until it is answered.
     * Limited by the session's window.
     */
    private final ArrayDeque<Write<?>> numbered = new ArrayDeque<>();

    /** Sent without numbers, by a client without a session; limited by {@code pendingWritesMax}. */
    private final Chain unnumbered = new Chain();

    private int windowMax = 1;
    private long lastCxid;

    /** The number to resend from when {@link #retry} fires; {@link #NONE} if nothing is due. */
    private long resendFrom = NONE;

    /** The highest gap that has been filled immediately on this connection, which is done only once for each. */
    private long gapFilled;

    private @Nullable Disposable retry;

    Writes(CallHost host) {
        this.host = host;
        this.backoff = host.newBackoff();
    }

    /** The last number used; 0 for none. */
    long lastCxid() {
        return lastCxid;
    }

    /** Every reply up to this number has been received. */
    private long acked() {
        Write<?> first = numbered.peekFirst();
        return first == null ? lastCxid : first.cxid - 1;
    }

    /** Resends everything unanswered in order, since a new connection knows nothing of the earlier ones. */
    void attached(int sessionWindowMax) {
        windowMax = sessionWindowMax;
        gapFilled = 0;
        backoff.reset();
        resend(0);
    }

    void detached() {
        clearRetry();
    }

    /** Whether any is on its way that has no number. */
    boolean anySent() {
        return unnumbered.first() != null;
    }

    void forEach(Consumer<Operation<?>> action) {
        waiting.forEach(action);
        unnumbered.forEach(action);
        List.copyOf(numbered).forEach(action);
    }

    /** Fails all of them. Those without a number were not applied; the outcome of the others is unknown. */
    void failAll(Supplier<Throwable> notApplied) {
        clearRetry();
        forEach(operation -> ((Write<?>) operation).end(notApplied.get()));
        numbered.clear();
    }

    /**
     * The session has ended and another follows. Numbered writes end with it, as do those that had to be made in it.
     * All others were never sent and continue in the next one.
     */
    void expired(SessionId ended) {
        clearRetry();
        SessionExpiredException notApplied = new SessionExpiredException(ended);
        List<Write<?>> sent = List.copyOf(numbered);
        numbered.clear();
        lastCxid = 0;
        sent.forEach(write -> write.end(notApplied));
        waiting.forEach(operation -> {
            Write<?> write = (Write<?>) operation;
            if (write.only != null) {
                write.end(notApplied);
            }
        });
    }

    /** Whether the service still has what it has answered. @param lastExecuted the last number that the session knows there */
    boolean areKnown(long lastExecuted) {
        return lastExecuted >= acked();
    }

    /**
     * The service was restored from a backup, and the session with it. The outcome of pending writes is unknown, and
     * the next write continues after the last number that the session knows.
     */
    void otherHistory(long lastExecuted) {
        clearRetry();
        List<Write<?>> sent = List.copyOf(numbered);
        numbered.clear();
        lastCxid = lastExecuted;
        sent.forEach(write -> write.end(new NotReachableException("the service was restored from a backup", null)));
    }

    /** Numbers and sends queued writes as far as the window allows. */
    void pump() {
        Link link = host.link();
        if (link == null || resendFrom != NONE) {
            return;
        }
        Write<?> write = (Write<?>) waiting.first();
        while (write != null && hasRoomFor(write)) {
            Chain.remove(write);
            if (write.isCancelled()) {
                write.freePlace(); // the task of its cancelling stands behind this one
            } else {
                number(write);
                sendFirst(write, link);
            }
            write = (Write<?>) waiting.first();
        }
    }

    /** A write that is too long was never sent, so its number is free for the next. */
    private void sendFirst(Write<?> write, Link link) {
        try {
            write.sendOn(link);
        } catch (OutOfMemoryError noRoom) {
            notSent(write, noRoom);
        } catch (BadRequestException tooLong) {
            if (write.cxid != 0) {
                numbered.removeLast();
                lastCxid--;
            }
            Chain.remove(write);
            write.freePlace();
            write.answered = true;
            write.fail(tooLong);
        }
    }

    /** It may have been sent in part. With a number, it is resent. */
    private void notSent(Write<?> write, OutOfMemoryError noRoom) {
        if (write.cxid == 0) {
            Chain.remove(write);
            write.freePlace();
            write.fail(new OutcomeUnknownException(0, "there was not enough memory to send it", noRoom));
        } else {
            write.lastFailure = noRoom;
            resendLater(write.cxid);
        }
    }

    /** Without a session there are no numbers. */
    private void number(Write<?> write) {
        if (host.session() == null) {
            unnumbered.addLast(write);
        } else {
            write.cxid = ++lastCxid;
            numbered.addLast(write);
            write.freePlace();
        }
    }

    private boolean hasRoomFor(Write<?> write) {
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
            if (!write.answered && write.cxid >= fromCxid && !sendAgain(write, link)) {
                return;
            }
        }
        pump();
    }

    /** @return false if there was not enough memory; it is sent later, with all writes after it */
    private boolean sendAgain(Write<?> write, Link link) {
        try {
            write.sendOn(link);
            return true;
        } catch (OutOfMemoryError noRoom) {
            notSent(write, noRoom);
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
     * An earlier write has not arrived. It is resent at once with all that follow, but only once per expected number
     * and connection, because every write after the gap is refused with the same error.
     */
    private void onGap(Write<?> write, @Nullable Long expected) {
        Write<?> first = numbered.peekFirst();
        long from = expected == null || first == null ? write.cxid : Math.max(expected, first.cxid);
        if (expected != null && from > expected) {
            LOG.warn("{}: the peer expects write {}, which has been answered", host.session(), expected);
            resendLater(from);
        } else if (resendFrom != NONE || from <= gapFilled) {
            resendLater(from);
        } else {
            gapFilled = from;
            resend(from);
        }
    }

    private void forgetAnswered() {
        Write<?> first = numbered.peekFirst();
        while (first != null && first.answered) {
            numbered.pollFirst();
            first = numbered.peekFirst();
        }
    }

    /** One write. */
    final class Write<R extends ServerReply> extends Operation<R> {
        private final Function<@Nullable WriteStamp, ? extends ClientRequest> request;

        /** The session it must be made in; null for any. */
        private final @Nullable SessionId only;

        /** Its number in the session; 0 if it has none yet. */
        private long cxid;

        private boolean answered;

        /**
         * Why the write is given up: the peer is of an earlier version that does not know the route, or the write has timed out on
         * a full disk. It has not taken its number, which blocks all later writes, so something that changes nothing is sent in its
         * place.
         */
        private @Nullable Throwable givenUp;

        private boolean expired;

        /** Whether the end of the session proves that it was not applied, although it was sent. */
        private boolean certainlyNotApplied;

        Write(
                Routes.Route<?, R> route,
                @Nullable SessionId only,
                Function<@Nullable WriteStamp, ? extends ClientRequest> request,
                CoreSubscriber<? super R> actual) {
            super(route, actual, host.isObserved());
            this.only = only;
            this.request = request;
        }

        @Override
        void accepted() {
            waiting.addLast(this);
            if (only == null || only.equals(host.session())) {
                pump();
            } else {
                end(new SessionExpiredException(only));
            }
        }

        private void sendOn(Link link) {
            SessionId session = host.session();
            WriteStamp stamp = session == null || cxid == 0 ? null : new WriteStamp(session, cxid, acked());
            if (givenUp == null) {
                exchange = link.request(route, request.apply(stamp), ++attempt, this);
            } else {
                link.request(Routes.ZNODE_MULTI, new ClientRequest.Multi(NOTHING, stamp), ++attempt, new InItsPlace());
            }
        }

        @Override
        public void onReply(R reply, int answeredAttempt) {
            if (answered) {
                return; // a second sending of it was answered too, with the recorded reply
            }
            host.seen(reply.zxid());
            settle();
            succeed(reply);
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int refusedAttempt) {
            host.seen(refused.zxid());
            ErrorCode code = refused.code();
            boolean takesItsNumber = isFinal(code);
            if (answered || !takesItsNumber && refusedAttempt != attempt) {
                return; // it has been sent again since
            }
            if (takesItsNumber) {
                settle();
                fail(givenUp == null ? Refusals.exceptionOf(refused, cxid) : givenUp);
                return;
            }
            lastFailure = Refusals.exceptionOf(refused, cxid);
            Link link = host.link();
            if (code == ErrorCode.UNKNOWN_ROUTE) {
                givenUp = lastFailure;
                if (link != null) {
                    sendAgain(this, link);
                }
                return;
            }
            if (code == ErrorCode.DISK_FULL && expired && cxid != 0 && !route.equals(Routes.SESSION_CLOSE)) {
                givenUp = lastFailure; // the deletes that would free space must not wait behind it
            }
            if (code == ErrorCode.SESSION_EXPIRED && attempt == 1) {
                notAppliedFromHereOn(); // sent once, refused once: certain
            }
            if (host.movedOnAfter(refused)) {
                waitAgainIfUnnumbered();
            } else if (cxid == 0) {
                waitAgainIfUnnumbered();
                resendLater(0);
            } else if (code == ErrorCode.GAP) {
                onGap(this, refused.expected());
            } else {
                resendLater(cxid);
            }
        }

        /** Its answer is the write's refusal. */
        private final class InItsPlace implements ReplyHandler<ServerReply.MultiDone> {
            @Override
            public void onReply(ServerReply.MultiDone reply, int answeredAttempt) {
                if (!answered && givenUp != null) {
                    host.seen(reply.zxid());
                    settle();
                    fail(givenUp);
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

        /** Writes are applied in order, so those after one that was not applied were not applied either. */
        private void notAppliedFromHereOn() {
            for (Write<?> write : numbered) {
                write.certainlyNotApplied |= write.cxid >= cxid;
            }
        }

        /**
         * A numbered write is resent when the session is attached again; one without a number may have been applied.
         */
        @Override
        public void onLost(Throwable cause, int lostAttempt) {
            if (cxid == 0 && chain == unnumbered) {
                Chain.remove(this);
                freePlace();
                fail(new OutcomeUnknownException(0, "the connection was lost before it was answered", cause));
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
         * A caller who was told that the outcome is unknown may act on what it then reads, so the write is not resent
         * behind its back.
         */
        private void waitAgainIfUnnumbered() {
            if (chain == unnumbered) {
                Chain.remove(this);
                if (isOver()) {
                    freePlace();
                } else {
                    waiting.addLast(this);
                }
            }
        }

        private void settle() {
            answered = true;
            Chain.remove(this);
            freePlace();
            host.progress();
            backoff.reset();
            forgetAnswered();
            pump();
        }

        /** With a number, it continues without its caller; without one, it never happened. */
        @Override
        void cancelled() {
            host.loop().execute(() -> {
                if (chain == waiting) {
                    Chain.remove(this);
                    freePlace();
                }
            });
        }

        @Override
        void timedOut() {
            deadlineNanos = Long.MAX_VALUE;
            if (chain == waiting) {
                end(notAnswered(host.unreached()));
            } else if (!answered) {
                expired = true;
                fail(new OutcomeUnknownException(cxid, "it was not answered in time", lastFailure));
            }
        }

        private void end(Throwable notApplied) {
            boolean unknown = chain != waiting && !certainlyNotApplied;
            Chain.remove(this);
            freePlace();
            if (!answered) {
                fail(unknown ? new OutcomeUnknownException(cxid, "the session ended first", notApplied) : notApplied);
            }
        }
    }
}
