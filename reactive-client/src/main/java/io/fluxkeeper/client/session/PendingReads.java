package io.fluxkeeper.client.session;

import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;

/**
 * The pending reads. Reads are idempotent, so they are retried at other peers until they get a response or time out.
 * Confined to the client's event loop.
 */
final class PendingReads {
    private final CallHost host;
    private final WritePipeline writes;
    private final Backoff backoff;

    /** Reads that have been sent, in send order. */
    private final CallList inFlight = new CallList();
    /** Reads that are waiting for a connection, or for earlier watches or writes to be sent. */
    private final CallList waiting = new CallList();
    /** Reads that are waiting for the {@link InitialSync}. They do not hold up the calls that need no quorum. */
    private final CallList unsynced = new CallList();

    /** Reads that are waiting for a retry, for example because the peer was too busy. */
    private final CallList later = new CallList();

    private @Nullable Disposable retry;
    private ReadStamp lastStamp = ReadStamp.NONE;

    PendingReads(CallHost host, WritePipeline writes) {
        this.host = host;
        this.writes = writes;
        this.backoff = host.newBackoff();
    }

    void sendQueued() {
        if (unsynced.first() != null && !host.syncIfDue()) {
            unsynced.drain(operation -> send((Read<?>) operation));
        }
        sendQueuedBefore(Long.MAX_VALUE);
    }

    void sendQueuedBefore(long order) {
        Read<?> read = (Read<?>) waiting.first();
        while (read != null && read.order < order && host.link() != null && !mustWait(read)) {
            send(read);
            read = (Read<?>) waiting.first();
        }
    }

    private boolean mustWait(Read<?> read) {
        return host.waitsForWatches(read) || writes.delays(read);
    }

    /** Makes the reads that wait for the sync report this failure if they time out. */
    void onSyncRefused(Throwable why) {
        unsynced.forEach(read -> read.lastFailure = why);
    }

    void forEach(java.util.function.Consumer<ClientCall<?>> action) {
        inFlight.forEach(action);
        waiting.forEach(action);
        unsynced.forEach(action);
        later.forEach(action);
    }

    /** Answers the waiting status calls. The peer may belong to another ensemble, so its zxid does not count as seen. */
    @SuppressWarnings("unchecked") // the route determines the type of the response
    void answerStatusCalls(ServerReply.Status status) {
        List<Read<ServerReply.Status>> calls = new ArrayList<>();
        waiting.forEach(call -> {
            if (call.route.equals(Routes.ENSEMBLE_STATUS)) {
                calls.add((Read<ServerReply.Status>) call);
            }
        });
        calls.forEach(Read::abandon); // first, because a subscriber may make or cancel calls
        calls.forEach(call -> call.succeed(status));
    }

    /** Fails all pending reads. */
    void failAll(Supplier<Throwable> why) {
        if (retry != null) {
            retry.dispose();
            retry = null;
        }
        forEach(operation -> ((Read<?>) operation).end(why.get()));
    }

    private void send(Read<?> read) {
        Link link = host.link();
        CallList.remove(read);
        if (link == null || mustWait(read)) {
            waiting.addLast(read);
        } else if (InitialSync.precedes(read.route) && host.syncIfDue()) {
            unsynced.addLast(read);
        } else {
            inFlight.addLast(read);
            try {
                read.sendOn(link);
            } catch (OutOfMemoryError outOfMemory) {
                read.lastFailure = outOfMemory;
                sendLater(read);
            } catch (RuntimeException notSent) {
                CallList.remove(read);
                read.releaseSlot();
                read.fail(notSent);
            }
        }
    }

    private void sendLater(Read<?> read) {
        CallList.remove(read);
        later.addLast(read);
        if (retry == null) {
            retry = host.loop().after(backoff.next(), () -> {
                retry = null;
                later.drain(operation -> send((Read<?>) operation));
            });
        }
    }

    /**
     * Returns the {@link ReadStamp} to send with a read: the session, its last cxid and the last zxid seen. Reads share
     * one instance until one of these values changes.
     */
    private ReadStamp stamp() {
        SessionId session = host.session();
        Zxid atLeast = host.atLeast();
        long after = session == null ? 0 : writes.lastCxid();
        if (lastStamp.after() != after
                || !Objects.equals(lastStamp.atLeast(), atLeast)
                || !Objects.equals(lastStamp.session(), session)) {
            lastStamp = new ReadStamp(session, after, atLeast);
        }
        return lastStamp;
    }

    private ReadStamp stamp(Freshness freshness) {
        ReadStamp local = stamp();
        if (freshness instanceof Freshness.AtLeast wanted) {
            Zxid seen = local.atLeast() == null ? Zxid.ZERO : local.atLeast();
            return new ReadStamp(local.session(), local.after(), Zxid.max(seen, wanted.zxid()));
        }
        return freshness instanceof Freshness.Linearizable
                ? new ReadStamp(local.session(), local.after(), local.atLeast(), true)
                : local;
    }

    /**
     * Whether the read requires a zxid newer than any that this client has seen. Such a zxid may not exist yet on any
     * peer. If the read times out, the peer is therefore not necessarily lagging, and the client should not fail over.
     */
    private boolean requiresUnseenZxid(Freshness freshness) {
        Zxid seen = host.atLeast();
        return freshness instanceof Freshness.AtLeast wanted
                && (seen == null || wanted.zxid().isAfter(seen));
    }

    final class Read<R extends ServerReply> extends ClientCall<R> {
        private final Function<ReadStamp, ? extends ClientRequest> request;
        private final Freshness freshness;

        Read(
                Routes.Route<?, R> route,
                Function<ReadStamp, ? extends ClientRequest> request,
                Freshness freshness,
                CoreSubscriber<? super R> actual) {
            super(route, actual, host.isObserved());
            this.request = request;
            this.freshness = freshness;
        }

        @Override
        void accepted() {
            send(this);
        }

        void sendOn(Link link) {
            exchange = link.request(route, request.apply(stamp(freshness)), ++attempt, this);
        }

        @Override
        public void onReply(R reply, int answered) {
            CallList.remove(this);
            releaseSlot();
            host.seen(reply.zxid());
            host.progress();
            backoff.reset();
            succeed(reply);
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int answered) {
            host.seen(refused.zxid());
            lastFailure = ErrorResponses.exceptionOf(refused, 0);
            if (refused.code() == ErrorCode.READ_TIMEOUT && requiresUnseenZxid(freshness)) {
                end(lastFailure);
            } else if (host.handleSessionError(refused)) {
                if (!isTerminated()) { // session expiry may already have failed this read
                    send(this);
                }
            } else if (refused.code().next() == ErrorCode.Next.RETRY_LATER) {
                sendLater(this);
            } else {
                end(lastFailure);
            }
        }

        @Override
        public void onLost(Throwable cause, int lost) {
            lastFailure = cause;
            send(this);
        }

        @Override
        void cancelled() {
            host.loop().execute(() -> abandon());
        }

        @Override
        void timedOut() {
            abandon();
            fail(timeoutError(host.connectionFailure()));
        }

        void end(Throwable why) {
            abandon();
            fail(why);
        }

        private void abandon() {
            CallList.remove(this);
            releaseSlot();
            if (exchange != null) {
                exchange.cancel();
            }
        }
    }
}
