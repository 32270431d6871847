package io.fluxkeeper.client.session;

import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Checks that the peer of a client with watches, but without a session, keeps up with the leader. Such a client sends no
 * heartbeats, and a quiet watch looks the same as a stale one. A peer that has lost its quorum disconnects its watchers,
 * but a follower that still hears its leader's old messages does not. Both reject a sync that they cannot complete within
 * {@code replica.readWait}. Confined to the client's event loop.
 */
final class PeerLagProbe implements ReplyHandler<ServerReply.Synced> {

    /** The time from a response to the next probe, which is about the interval of a default session's heartbeats. */
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    private final CallHost host;

    /** The timer or the request in flight. */
    private Disposable work = Disposables.disposed();

    PeerLagProbe(CallHost host) {
        this.host = host;
    }

    void schedule() {
        work = host.loop().after(INTERVAL, this::probe);
    }

    void stop() {
        work.dispose();
    }

    private void probe() {
        Link link = host.link();
        if (link == null || host.watches().isEmpty()) {
            schedule();
        } else {
            work = link.request(Routes.ZNODE_SYNC, new ClientRequest.Sync(ReadStamp.NONE), 0, this)::cancel;
        }
    }

    @Override
    public void onReply(ServerReply.Synced synced, int any) {
        host.progress();
        schedule();
    }

    @Override
    public void onRefused(ServerReply.Refused refused, int any) {
        if (!host.handleSessionError(refused)) {
            schedule();
        }
    }

    @Override
    public void onLost(Throwable cause, int any) {
        schedule();
    }
}
