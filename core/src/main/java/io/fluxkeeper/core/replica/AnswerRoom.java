package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.AnswerSize;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Applies back-pressure to reads by limiting unread response bytes, per connection and in total. A large response is
 * built only when the budget has room; until then its request waits here, which takes almost no memory. Responses are
 * thus built only as fast as clients read them. Small responses and responses to writes never wait. The budget's
 * reserve ({@link FairShare}) is for responses of a few KiB, such as a lock's children, on connections that have read
 * their earlier responses.
 */
final class AnswerRoom implements Desk {
    /** A connection with this many unread bytes must read some before it gets another large response. */
    static final int CONNECTION_BYTES_MAX = 512 << 10;

    /** While other connections wait for the budget, a connection that reads nothing for this long is closed. */
    static final int STALL_MILLIS = 20_000;

    private static final class Untaken {
        final long connection;
        final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
        long bytes;
        long progressTick;

        Untaken(long connection) {
            this.connection = connection;
        }
    }

    private final ReplicaContext context;
    private final ValueDesk values;
    private final long max;
    private final ReplyEstimate estimate;
    private final ScanThrottle scans;
    private final Map<Long, Untaken> connections = new HashMap<>();

    /** Connections that are under their own limit but blocked by the shared budget, longest waiting first. */
    private final Set<Untaken> crowdedOut = new LinkedHashSet<>();

    private long bytes;

    /** The part of {@link #bytes} held by connections that are small enough to draw on the reserve. */
    private long smallHoldings;

    private int waiting;

    AnswerRoom(ReplicaContext context, ValueDesk values) {
        this.values = values;
        this.context = context;
        this.estimate = new ReplyEstimate(context);
        this.scans = new ScanThrottle(context);
        this.max = context.config.bounds().answerBytesMax();
    }

    /** The number of waiting requests. */
    int size() {
        return waiting;
    }

    /** The response bytes that clients have not read yet. */
    long untaken() {
        return bytes;
    }

    /** The number of waiting requests on one connection. */
    int sizeOf(long connection) {
        Untaken untaken = connections.get(connection);
        return untaken == null ? 0 : untaken.waiting.size();
    }

    /** Whether this read must wait, given that {@link #isFor} is false. Small responses need not. */
    boolean mustWait(long connection, ClientRequest.ReadRequest request) {
        if (!estimate.mayExceed(request, AnswerSize.UNCOUNTED_BYTES_MAX)) {
            return false;
        }
        Untaken untaken = connections.get(connection);
        long held = untaken == null ? 0 : untaken.bytes;
        long wanted = FairShare.smallHolding(max) - held;
        // The last large response may have overshot, since its size was unknown. That does not shrink the reserve.
        long used = Math.min(bytes - smallHoldings, FairShare.unreserved(max)) + smallHoldings;
        return wanted <= 0
                || !values.hasRoom()
                || !FairShare.admits(max, used, held, wanted)
                || estimate.mayExceed(request, (int) Math.min(wanted, CONNECTION_BYTES_MAX));
    }

    /** Whether a large response may be built for this connection now. */
    boolean isFor(long connection) {
        if (!values.hasRoom() || scans.isThrottled(connection)) {
            return false;
        }
        if (bytes == 0) {
            return true; // the common case
        }
        Untaken untaken = connections.get(connection);
        return bytes < FairShare.unreserved(max) && (untaken == null || untaken.bytes < CONNECTION_BYTES_MAX);
    }

    /** @param then runs when the budget has room; never runs if the connection closes first */
    void await(long connection, Runnable then) {
        Untaken untaken = connections.computeIfAbsent(connection, Untaken::new);
        untaken.waiting.add(then);
        waiting++;
        if (waitsForOthers(untaken)) {
            crowdedOut.add(untaken);
        }
    }

    private boolean waitsForOthers(Untaken untaken) {
        return untaken.bytes < CONNECTION_BYTES_MAX && !scans.isThrottled(untaken.connection);
    }

    private void add(Untaken untaken, long size) {
        long small = FairShare.smallHolding(max);
        smallHoldings -= untaken.bytes <= small ? untaken.bytes : 0;
        untaken.bytes += size;
        smallHoldings += untaken.bytes <= small ? untaken.bytes : 0;
        bytes += size;
    }

    /** Charges a response that is being sent to its client. */
    void answered(long connection, ServerReply reply) {
        scans.record(connection, reply);
        long size = AnswerSize.counted(reply);
        if (size > 0) {
            Untaken untaken = connections.computeIfAbsent(connection, Untaken::new);
            if (untaken.bytes == 0) {
                untaken.progressTick = context.tick;
            }
            add(untaken, size);
        }
    }

    /** Releases the response bytes that the client has read. */
    void taken(long connection, long size) {
        Untaken untaken = connections.get(connection);
        if (untaken == null) {
            return; // the connection has been closed
        }
        add(untaken, -Math.min(size, untaken.bytes));
        untaken.progressTick = context.tick;
        letIn();
        letIn(untaken);
    }

    /** Resumes waiting requests while the budget has room. */
    void letIn() {
        while (bytes < FairShare.unreserved(max) && values.hasRoom() && !crowdedOut.isEmpty()) {
            Untaken first = crowdedOut.iterator().next();
            crowdedOut.remove(first);
            letIn(first);
        }
    }

    private void letIn(Untaken untaken) {
        while (!untaken.waiting.isEmpty() && isFor(untaken.connection)) {
            waiting--;
            untaken.waiting.remove().run();
        }
        if (untaken.waiting.isEmpty()) {
            crowdedOut.remove(untaken);
            if (untaken.bytes == 0) {
                connections.remove(untaken.connection, untaken);
            }
        } else if (waitsForOthers(untaken)) {
            crowdedOut.add(untaken);
        }
    }

    @Override
    public void connectionClosed(long connection) {
        Untaken untaken = connections.remove(connection);
        if (untaken != null) {
            add(untaken, -untaken.bytes);
            waiting -= untaken.waiting.size();
            crowdedOut.remove(untaken);
            letIn();
        }
    }

    /** Resumes throttled scans, and closes a connection that blocks others by not reading its responses. */
    @Override
    public void tick() {
        for (long connection : scans.reset()) {
            Untaken untaken = connections.get(connection);
            if (untaken != null) {
                letIn(untaken);
            }
        }
        if (crowdedOut.isEmpty()) {
            return;
        }
        long before = context.tick - STALL_MILLIS / context.config.tickMillis();
        connections.values().stream()
                .filter(untaken -> untaken.bytes > 0 && untaken.progressTick <= before)
                .min(Comparator.comparingLong((Untaken untaken) -> untaken.progressTick)
                        .thenComparingLong(untaken -> untaken.connection))
                .ifPresent(this::giveUp);
    }

    private void giveUp(Untaken untaken) {
        untaken.progressTick = context.tick; // do not pick it again while the close is pending
        context.output.closeConnection(
                untaken.connection,
                "the client is not reading its " + untaken.bytes
                        + " bytes of responses, and other clients are waiting for that memory");
    }
}
