package io.fluxkeeper.client.session;

import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Makes a new client see every write that was acknowledged before it connected. Opening a session does that, because it is a
 * transaction. A client without a session instead syncs once, before its first read or watch, and from then on requires the
 * zxid that it has seen. It does not sync on connecting, so that it can still ask a peer without a quorum for its status.
 * Confined to the client's event loop.
 */
final class InitialSync {
    private final CallHost host;
    private final boolean applies;
    private final Runnable onSynced;
    private final Consumer<Throwable> onRefused;
    private final Backoff backoff;

    private boolean synced;
    private @Nullable Attempt attempt;

    /** @param applies false for a client with a session, and for a read-only connection */
    InitialSync(CallHost host, boolean applies, Runnable onSynced, Consumer<Throwable> onRefused) {
        this.host = host;
        this.applies = applies;
        this.onSynced = onSynced;
        this.onRefused = onRefused;
        this.backoff = host.newBackoff();
    }

    /** Whether the route reads replicated state, rather than the state of the connected peer. */
    static boolean precedes(Routes.Route<?, ?> route) {
        return ClientRequest.ReadRequest.class.isAssignableFrom(route.request())
                || route.equals(Routes.ENSEMBLE_MEMBERS)
                || route.equals(Routes.SETTINGS_LIST);
    }

    /** Starts the sync if it is due, and returns whether reads must wait for it. */
    boolean startIfDue() {
        if (!applies || synced) {
            return false;
        }
        Link link = host.link();
        if (attempt == null && link != null) {
            Attempt next = new Attempt();
            attempt = next;
            next.send(link);
        }
        return true;
    }

    /** Requires another sync, because the client has changed to another ensemble. */
    void reset() {
        synced = false;
    }

    /** Cancels the current attempt. The waiting calls start the next one. */
    void stop() {
        if (attempt != null) {
            attempt.work.dispose();
            attempt = null;
        }
    }

    private final class Attempt implements ReplyHandler<ServerReply.Synced> {
        private final Disposable.Composite work = Disposables.composite();

        void send(Link link) {
            work.add(link.request(Routes.ZNODE_SYNC, new ClientRequest.Sync(ReadStamp.NONE), 0, this)::cancel);
            // A peer without a quorum holds a sync for replica.readWait, but rejects this request at once.
            work.add(link.request(Routes.ENSEMBLE_MEMBERS, new ClientRequest.ListMembers(), 0, new Probe())::cancel);
        }

        @Override
        public void onReply(ServerReply.Synced reply, int any) {
            if (attempt == this) {
                stop();
                synced = true;
                host.seen(reply.zxid());
                host.progress();
                onSynced.run();
            }
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int any) {
            if (attempt == this) {
                onRefused.accept(ErrorResponses.exceptionOf(refused, 0));
                if (refused.code().next() == ErrorCode.Next.RETRY_LATER) {
                    retryLater();
                } else {
                    host.failOver(refused.code() + ": " + refused.message());
                }
            }
        }

        @Override
        public void onLost(Throwable cause, int any) {
            if (attempt == this) {
                retryLater();
            }
        }

        private void retryLater() {
            work.add(host.loop().after(backoff.next(), () -> {
                stop();
                startIfDue();
            }));
        }

        private final class Probe implements ReplyHandler<ServerReply.Members> {
            @Override
            public void onReply(ServerReply.Members members, int any) {}

            @Override
            public void onRefused(ServerReply.Refused refused, int any) {
                if (refused.code() == ErrorCode.NOT_SERVING) {
                    Attempt.this.onRefused(refused, any);
                }
            }

            @Override
            public void onLost(Throwable cause, int any) {}
        }
    }
}
