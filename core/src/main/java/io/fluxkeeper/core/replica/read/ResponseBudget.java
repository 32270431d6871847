package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.blob.BlobLoader;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ResponseSize;
import io.fluxkeeper.core.replica.request.Reads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Applies back-pressure to reads by limiting unread response bytes, per connection and in total. A large response is
 * built only when the budget has room. Until then the request waits here, and a waiting request takes almost no memory.
 * Responses are thus built only as fast as clients read them. Small responses and responses to writes never wait.
 *
 * <p>Part of the budget is a reserve ({@link FairShare}) for connections that have few unread bytes. Such a connection
 * can still get a response of a few KiB, such as the child list of a lock znode, when large responses have used up the
 * rest of the budget.
 *
 * <p>A ZooKeeper client's read cannot wait once a later write of that client is in the log. Such a read makes a
 * reservation first, and its response may then overdraw the budget.
 */
public final class ResponseBudget implements ReplicaProcessor {
    /** A connection with this many unread bytes must read some before it gets another large response. */
    static final int CONNECTION_BYTES_MAX = 512 << 10;

    /** A connection that reads no responses for this long is closed if other connections are waiting for the budget. */
    static final int STALL_MILLIS = 20_000;

    /** Limits the total of all reservations and overdrafts to {@code max / OVERDRAFT_DIVISOR} bytes. */
    private static final int OVERDRAFT_DIVISOR = 2;

    /**
     * Limits one connection's reservations: its reserved and unread bytes together must not exceed {@code max /
     * CONNECTION_RESERVATION_DIVISOR}.
     */
    private static final int CONNECTION_RESERVATION_DIVISOR = 8;

    private static final class ConnectionAccount {
        final long connection;
        final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
        int heldReads;
        long bytes;
        long progressTick;
        long reserved;

        /** The part of {@link #bytes} that was charged while the budget had no room. */
        long overdraft;

        ConnectionAccount(long connection) {
            this.connection = connection;
        }
    }

    private final ReplicaContext context;
    private final BlobLoader values;
    private final long max;
    private final ScanThrottle scans;
    private final Map<Long, ConnectionAccount> connections = new HashMap<>();

    /** Connections that are under their own limit but blocked by the shared budget, longest waiting first. */
    private final Set<ConnectionAccount> blocked = new LinkedHashSet<>();

    private long bytes;

    /**
     * The total unread bytes of the connections that may use the reserved part of the budget. A connection may use that
     * part while it has few unread bytes. This total is included in {@link #bytes}.
     */
    private long smallHoldings;

    /**
     * The unread bytes of the connections that have closed since the last tick, which {@link #bytes} still includes. Their responses may
     * be on the way to the event loop, and the connections that would get the memory next may have closed at the same time.
     */
    private long closedBytes;

    private int heldReads;

    private long reserved;
    private long overdraft;

    private final List<OversizedSnapshot> oversizedSnapshots = new ArrayList<>();

    public ResponseBudget(ReplicaContext context, BlobLoader values) {
        this.values = values;
        this.context = context;
        this.scans = new ScanThrottle(context);
        this.max = context.config.bounds().answerBytesMax();
    }

    /** The number of reads that {@link #hold} keeps. */
    int size() {
        return heldReads;
    }

    /** The response bytes that clients have not read yet. */
    long unreadBytes() {
        return bytes;
    }

    /** The number of reads that {@link #hold} keeps for one connection. */
    int sizeOf(long connection) {
        ConnectionAccount account = connections.get(connection);
        return account == null ? 0 : account.heldReads;
    }

    /**
     * Whether this read must wait, given that the budget for large responses is exhausted. Small responses do not wait.
     */
    public boolean mustWait(long connection, ClientRequest.ReadRequest request) {
        if (!Reads.mayExceed(context.state.tree(), request, ResponseSize.UNCOUNTED_BYTES_MAX)) {
            return false;
        }
        ConnectionAccount account = connections.get(connection);
        long held = account == null ? 0 : account.bytes;
        long wanted = FairShare.reserveEligibleMax(max) - held;
        // A response's size is unknown until it is built, so the last large response may have exceeded the shared part
        // of the budget. Ignore that excess here, so that the reserve for small responses stays available.
        long used = Math.min(bytes - smallHoldings, FairShare.unreserved(max)) + smallHoldings;
        return wanted <= 0
                || !values.hasCapacity()
                || !FairShare.admits(max, used, held, wanted)
                || Reads.mayExceed(context.state.tree(), request, (int) Math.min(wanted, CONNECTION_BYTES_MAX));
    }

    /** Whether a large response may be built for this connection now. */
    public boolean hasCapacityFor(long connection) {
        if (!values.hasCapacity() || scans.isThrottled(connection)) {
            return false;
        }
        if (bytes == 0) {
            return true; // the common case
        }
        ConnectionAccount account = connections.get(connection);
        return bytes < FairShare.unreserved(max) && (account == null || account.bytes < CONNECTION_BYTES_MAX);
    }

    /**
     * Makes a connection's queue wait for the budget. The queue counts and limits its requests itself.
     *
     * @param then runs when the budget has room; never runs if the connection closes first
     */
    public void await(long connection, Runnable then) {
        ConnectionAccount account = connections.computeIfAbsent(connection, ConnectionAccount::new);
        account.waiting.add(then);
        if (waitsForOthers(account)) {
            blocked.add(account);
        }
    }

    /** Like {@link #await}, for a read that is in no other queue, and therefore counts here. */
    void hold(long connection, Runnable answer) {
        ConnectionAccount account = connections.computeIfAbsent(connection, ConnectionAccount::new);
        account.heldReads++;
        heldReads++;
        await(connection, () -> {
            account.heldReads--;
            heldReads--;
            answer.run();
        });
    }

    /**
     * Tries to reserve memory for a response that will have to be built without waiting for the budget. Returns false
     * if the budget has no room.
     */
    public boolean tryReserve(long connection, long size) {
        if (size == 0) {
            return true;
        }
        ConnectionAccount account = connections.get(connection);
        long held = account == null ? 0 : account.bytes + account.reserved;
        if (size > max / CONNECTION_RESERVATION_DIVISOR - held
                || size > max / OVERDRAFT_DIVISOR - reserved - overdraft) {
            return false;
        }
        connections.computeIfAbsent(connection, ConnectionAccount::new).reserved += size;
        reserved += size;
        return true;
    }

    public void unreserve(long connection, long size) {
        ConnectionAccount account = size == 0 ? null : connections.get(connection);
        if (account != null) {
            account.reserved -= size;
            reserved -= size;
        }
    }

    /**
     * Whether a response may be built even though it is larger than its reservation. This is allowed while the total
     * overdraft (the bytes charged when the budget had no room) is below its limit.
     */
    public boolean mayOverdraw() {
        return overdraft < max / OVERDRAFT_DIVISOR;
    }

    /** Records that a response was built although the budget had no room. The caller must also {@link #charge} it. */
    public void overdraw(long connection, ServerReply reply) {
        long size = ResponseSize.counted(reply);
        connections.computeIfAbsent(connection, ConnectionAccount::new).overdraft += size;
        overdraft += size;
    }

    private boolean waitsForOthers(ConnectionAccount account) {
        return account.bytes < CONNECTION_BYTES_MAX && !scans.isThrottled(account.connection);
    }

    private void add(ConnectionAccount account, long size) {
        long small = FairShare.reserveEligibleMax(max);
        smallHoldings -= account.bytes <= small ? account.bytes : 0;
        account.bytes += size;
        smallHoldings += account.bytes <= small ? account.bytes : 0;
        bytes += size;
        long repaid = Math.max(0, account.overdraft - account.bytes);
        account.overdraft -= repaid;
        overdraft -= repaid;
        if (account.bytes <= max && !oversizedSnapshots.isEmpty()) {
            oversizedSnapshots.removeIf(snapshot -> snapshot.connection == account.connection);
        }
    }

    /** Counts an outgoing response against the budget until the client has read it. */
    public void charge(long connection, ServerReply reply) {
        scans.record(connection, reply);
        long size = ResponseSize.counted(reply);
        if (size > 0) {
            ConnectionAccount account = connections.computeIfAbsent(connection, ConnectionAccount::new);
            if (account.bytes == 0) {
                account.progressTick = context.tick;
            }
            add(account, size);
            if (size > max && reply instanceof ServerReply.Streamed streamed) {
                oversizedSnapshots.add(new OversizedSnapshot(context, connection, streamed.retainedBytes()));
            }
        }
    }

    /** Releases the response bytes that the client has read. */
    public void release(long connection, long size) {
        ConnectionAccount account = connections.get(connection);
        if (account == null) {
            return; // the connection has been closed
        }
        add(account, -Math.min(size, account.bytes));
        account.progressTick = context.tick;
        resume();
        resume(account);
    }

    /** Resumes waiting requests while the budget has room. */
    public void resume() {
        while (bytes < FairShare.unreserved(max) && values.hasCapacity() && !blocked.isEmpty()) {
            ConnectionAccount first = blocked.iterator().next();
            blocked.remove(first);
            resume(first);
        }
    }

    private void resume(ConnectionAccount account) {
        while (!account.waiting.isEmpty() && hasCapacityFor(account.connection)) {
            account.waiting.remove().run();
        }
        if (account.waiting.isEmpty()) {
            blocked.remove(account);
            if (account.bytes == 0 && account.reserved == 0) {
                connections.remove(account.connection, account);
            }
        } else if (waitsForOthers(account)) {
            blocked.add(account);
        }
    }

    @Override
    public void connectionClosed(long connection) {
        scans.connectionClosed(connection);
        ConnectionAccount account = connections.remove(connection);
        if (account != null) {
            long unread = account.bytes;
            add(account, -unread);
            closedBytes += unread;
            bytes += unread; // the total keeps them until the next tick
            heldReads -= account.heldReads;
            reserved -= account.reserved;
            blocked.remove(account);
        }
    }

    /**
     * Resumes the reads that waited for closed connections or for a scan allowance, and closes a connection that blocks others by not
     * reading its responses.
     */
    @Override
    public void tick() {
        if (closedBytes > 0) {
            bytes -= closedBytes;
            closedBytes = 0;
            resume();
        }
        limitRetainedPages();
        for (long connection : scans.reset()) {
            ConnectionAccount account = connections.get(connection);
            if (account != null) {
                resume(account);
            }
        }
        if (blocked.isEmpty()) {
            return;
        }
        long before = context.tick - STALL_MILLIS / context.config.tickMillis();
        connections.values().stream()
                .filter(account -> account.bytes > 0 && account.progressTick <= before)
                .min(Comparator.comparingLong((ConnectionAccount account) -> account.progressTick)
                        .thenComparingLong(account -> account.connection))
                .ifPresent(this::closeStalled);
    }

    /**
     * Closes each connection whose subtree snapshot retains more memory than the whole budget. A snapshot initially
     * shares its pages with the tree, and starts to use extra memory only when writes replace those pages.
     */
    private void limitRetainedPages() {
        oversizedSnapshots.removeIf(snapshot -> {
            boolean exceeded = snapshot.retainsMoreThan(max);
            if (exceeded) {
                context.output.closeConnection(
                        snapshot.connection,
                        "the client is reading a large listing too slowly: more than " + max
                                + " bytes of the listed znodes changed in the meantime");
            }
            return exceeded;
        });
    }

    private void closeStalled(ConnectionAccount account) {
        account.progressTick = context.tick; // do not select this connection again while it is closing
        context.output.closeConnection(
                account.connection,
                "the client is not reading its responses: " + account.bytes
                        + " bytes are unread, and other clients are waiting for that memory");
    }
}
