package io.fluxkeeper.server.front;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.Account;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.loop.Mailbox;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the ensemble's accounts, and closes connections whose user or token is removed, or whose password is changed. The watch starts when the
 * first user authenticates on this peer.
 */
final class RevocationWatcher implements FrontStream {
    private static final Logger LOG = LoggerFactory.getLogger(RevocationWatcher.class);
    private static final ZnodePath USERS = new ZnodePath(Users.PATH);

    /** How long to wait before subscribing again after the subscription has ended. */
    private static final long RETRY_MILLIS = 500;

    private record CachedAccount(Zxid created, Set<String> hashes) {
        boolean has(Credential credential) {
            return created.equals(credential.created()) && hashes.contains(credential.hash());
        }
    }

    private final Mailbox mailbox;
    private final FrontPort port;
    private final AtomicBoolean watching = new AtomicBoolean();
    private volatile long number;

    /** Additional connections to check for revoked credentials. The {@link FrontPort} does not list them. */
    private final Set<FrontConnection> registered = ConcurrentHashMap.newKeySet();

    /** The cached accounts, by user name. Written on the replica's thread, read by event loops. */
    private final Map<String, CachedAccount> byName = new ConcurrentHashMap<>();

    /** {@link #byName} reflects every account change up to at least this zxid. Null while the accounts are loading. */
    private volatile @Nullable Zxid currentAsOf;

    RevocationWatcher(Mailbox mailbox, FrontPort port) {
        this.mailbox = mailbox;
        this.port = port;
    }

    /** Starts the watch unless it is running. Thread-safe. */
    void startWatching() {
        if (!watching.compareAndSet(false, true)) {
            return;
        }
        number = port.nextNumber();
        port.add(this);
        ClientRequest.Observe all = new ClientRequest.Observe(USERS, 1, null, null, true, null, null);
        mailbox.internal(new ReplicaInput.Subscribed(number, number, all, List.of(Identity.SUPER)));
        mailbox.internal(new ReplicaInput.Demanded(number, Long.MAX_VALUE));
    }

    /** Adds a connection to check for revoked credentials, and returns an action that removes it again. */
    Runnable register(FrontConnection connection) {
        registered.add(connection);
        return () -> registered.remove(connection);
    }

    Stream<FrontConnection> connections() {
        return Stream.concat(port.open().stream(), registered.stream());
    }

    /** Whether the credential's user, token or password has been removed or replaced since it was verified. */
    boolean isRevoked(Credential credential) {
        Zxid at = currentAsOf;
        if (at == null || credential.verifiedAt().isAfter(at)) {
            // The cache is older than the credential. The watch will report any later removal.
            return false;
        }
        CachedAccount known = byName.get(credential.user());
        return known == null || !known.has(credential);
    }

    @Override
    public long number() {
        return number;
    }

    @Override
    public void emit(List<WatchItem> items) {
        boolean removed = false;
        for (WatchItem item : items) {
            if (item instanceof WatchItem.Reset) {
                currentAsOf = null;
                byName.clear();
            } else if (item instanceof WatchItem.Present present) {
                put(present.path(), present.stat(), present.data());
            } else if (item instanceof WatchItem.Changed changed) {
                removed |= changed.type() == EventType.DELETED
                        ? byName.remove(changed.path().name()) != null
                        : put(changed.path(), changed.stat(), changed.data());
            } else if (item instanceof WatchItem.Exact exact) {
                currentAsOf = exact.zxid();
                removed = true; // check all connections: a user may have been removed before the watch started
            }
        }
        if (currentAsOf != null) {
            currentAsOf = items.get(items.size() - 1).zxid();
        }
        if (removed) {
            // Close after the batch's replies, because a client that has replaced its own token must learn of its
            // success.
            connections()
                    .forEach(connection -> connection
                            .outbox()
                            .add(() -> connection.outbox().flushLater(() -> closeIfRevoked(connection))));
        }
    }

    /** Caches the new state of an account, and returns whether the update may have revoked a credential. */
    private boolean put(ZnodePath path, @Nullable Stat stat, byte @Nullable [] data) {
        if (stat == null || path.equals(USERS)) {
            return false;
        }
        Set<String> hashes;
        try {
            hashes = Account.of(data).hashes();
        } catch (IllegalArgumentException unreadable) {
            LOG.warn("{} is not a valid account: {}", path, unreadable.getMessage());
            hashes = Set.of();
        }
        CachedAccount before = byName.put(path.name(), new CachedAccount(stat.czxid(), hashes));
        return before != null && (!before.created().equals(stat.czxid()) || !hashes.containsAll(before.hashes()));
    }

    private void closeIfRevoked(FrontConnection connection) {
        if (connection.identities().isRevoked(this)) {
            // Clients recognize a revocation by the text up to the comma.
            connection.close(
                    "the user or token that this client authenticated with has been removed, or the password has changed");
        }
    }

    /**
     * Resubscribes if any connection is open. Without the watch, connections would stay open after their user is
     * removed.
     */
    @Override
    public void end(ServerReply.Refused why) {
        LOG.debug("the internal watch on user accounts has ended: {}", why.message());
        currentAsOf = null;
        port.remove(this);
        watching.set(false);
        connections()
                .findAny()
                .map(FrontConnection::outbox)
                .ifPresent(outbox -> outbox.add(() -> {
                    Future<?> _ = outbox.loop().schedule(this::startWatching, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                }));
    }
}
