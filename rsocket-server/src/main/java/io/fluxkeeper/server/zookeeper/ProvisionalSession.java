package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.ReplicaInputQueue;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The session of a client that must authenticate because of the secret or {@code access.required}, but has not done so yet.
 * ZooKeeper's protocol opens the session before the client can authenticate. If the connection ends while the client is
 * still unauthenticated, this peer closes the session. Methods must be called on the connection's event loop, unless
 * they are marked as thread-safe.
 */
final class ProvisionalSession {
    private static final long ADMISSION_RETRY_MILLIS = 50;
    private static final long CLOSE_RETRY_MILLIS = 2_000;

    /**
     * How long a session is protected from eviction after it opens, or after its client last sent credentials. This
     * gives the client time to authenticate.
     */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final byte[] NO_PASSWORD = {};

    private final ZooKeeperConnection connection;
    private final FrontServices front;
    private final ProvisionalSessions all;
    private final @Nullable AuditTrail trail;
    private final EventLoop loop;
    private final InetAddress address;

    /** The identities that own the session. */
    private final List<Identity> opener;

    private ServerReply.@Nullable SessionOpened session;
    private boolean opening;
    private boolean resolved;

    /**
     * The task that notifies the replica that the connection has closed. While the session is still being opened, the
     * task is held here until the replica replies, because closing the session requires the id in that reply.
     */
    private @Nullable Runnable heldDisconnect;

    // Read by the event loops of other connections.
    private volatile boolean evictable;
    private volatile long activeNanos;

    ProvisionalSession(ZooKeeperConnection connection, ZooKeeperServices services, @Nullable AuditTrail trail) {
        this.connection = connection;
        this.front = services.front();
        this.all = services.provisional();
        this.trail = trail;
        this.loop = connection.channel().eventLoop();
        this.address = ((InetSocketAddress) connection.channel().remoteAddress()).getAddress();
        this.opener = connection.identityList();
    }

    /** Runs {@code connect} as soon as this peer's limit on provisional sessions allows another one. */
    void open(ReplicaInputQueue lane, Runnable connect) {
        ReplyHandle handle = onLoop(reply -> {
            if (reply instanceof ServerReply.Settings settings) {
                admit(sessionsMax(settings), connect);
            } else {
                connection.close("this peer is shutting down");
            }
        });
        lane.send(new ReplicaInput.Requested(
                connection.number(), handle, new ClientRequest.ListSettings(), NO_PASSWORD, opener));
    }

    private static long sessionsMax(ServerReply.Settings settings) {
        return settings.settings().stream()
                .filter(setting -> setting.name().equals("sessionsMax"))
                .findFirst()
                .orElseThrow()
                .value();
    }

    /**
     * Runs {@code connect} if this peer is below its limit on provisional sessions. Otherwise retries until it is, or
     * until the connection is closed for taking too long to open a session.
     */
    private void admit(long sessionsMax, Runnable connect) {
        if (resolved) {
            return;
        }
        if (all.tryAdd(this, sessionsMax)) {
            opening = true;
            connect.run();
        } else {
            later(ADMISSION_RETRY_MILLIS, () -> admit(sessionsMax, connect));
        }
    }

    /** Called when the replica has answered one of the connection's requests. */
    void answered(PendingZooKeeperRequest request, ServerReply reply) {
        if (reply instanceof ServerReply.SessionOpened opened) {
            session = opened;
            activeNanos = System.nanoTime();
        }
        opening = false;
        boolean closed = request.request() instanceof FifoRequest.Close && !(reply instanceof ServerReply.Refused);
        if (session == null || closed || connection.isAdmitted()) {
            resolve();
        }
        evictable = !resolved;
        disconnectNow();
    }

    /** Called when the client has sent credentials. The session is not evicted while they are being checked. */
    void authenticating() {
        evictable = false;
        activeNanos = System.nanoTime();
    }

    /**
     * Called when the connection has closed.
     *
     * @param disconnect notifies the replica of the close
     */
    void disconnected(Runnable disconnect) {
        heldDisconnect = disconnect;
        if (opening) {
            later(front.limits().setupTimeout().toMillis(), this::disconnectNow);
        } else {
            disconnectNow();
        }
    }

    private void disconnectNow() {
        Runnable disconnect = heldDisconnect;
        heldDisconnect = null;
        if (disconnect != null) {
            disconnect.run();
            if (session == null || connection.isReadOnly() || connection.isAdmitted()) {
                resolve();
            } else {
                close(session);
            }
        }
    }

    /**
     * Closes the session, and retries until that succeeds. The client may have resumed the session on another
     * connection, so this method first takes the session over on an internal connection, and sends the close request
     * there.
     */
    private void close(ServerReply.SessionOpened opened) {
        evictable = false;
        if (resolved) {
            return;
        }
        long number = front.port().nextNumber();
        ReplicaInputQueue lane = new ReplicaInputQueue(loop, front.mailbox(), () -> {});
        ReplyHandle closed = onLoop(reply -> {
            if (trail != null) {
                trail.done(Routes.SESSION_CLOSE.name(), "access.required", opened.session(), reply);
            }
            if (!(reply instanceof ServerReply.Refused)) {
                resolve();
            }
        });
        ReplyHandle attached = onLoop(reply -> {
            if (reply instanceof ServerReply.SessionOpened) {
                lane.send(new ReplicaInput.FifoRequested(number, closed, new FifoRequest.Close(), opener));
            } else if (reply instanceof ServerReply.Refused refused && refused.code() == ErrorCode.SESSION_EXPIRED) {
                resolve();
            }
        });
        FifoRequest attach =
                new FifoRequest.Connect(Zxid.ZERO, opened.timeoutMillis(), opened.session(), opened.password());
        lane.send(new ReplicaInput.FifoRequested(number, attached, attach, opener));
        later(CLOSE_RETRY_MILLIS, () -> {
            lane.send(new ReplicaInput.ConnectionClosed(number));
            close(opened);
        });
    }

    /** Stops counting this session as provisional, because it has ended or its client has authenticated. */
    private void resolve() {
        resolved = true;
        all.remove(this);
    }

    private ReplyHandle onLoop(Consumer<ServerReply> answered) {
        return (reply, applied) -> connection.outbox().add(() -> answered.accept(reply));
    }

    private void later(long millis, Runnable task) {
        if (!loop.isShuttingDown()) {
            Future<?> _ = loop.schedule(task, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns the client's IP address. Thread-safe. */
    InetAddress address() {
        return address;
    }

    /** Whether this session may be evicted now to make room for another client. Thread-safe. */
    boolean isEvictable() {
        return evictable && System.nanoTime() - activeNanos > GRACE_NANOS;
    }

    /** Closes the client's connection if the session is still provisional. Thread-safe. */
    void evict() {
        evictable = false;
        loop.execute(() -> {
            if (!resolved) {
                connection.abort("the client has not authenticated, and other clients are waiting for a session");
            }
        });
    }
}
