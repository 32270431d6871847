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
 * Bounds the answers that clients have not taken: of each connection, and of all together. A larger one is made only when
 * there is room for it, and until then its request waits here, which takes next to nothing. So answers are made as fast as
 * they are taken. Small ones, and those to writes, never wait. The reserve of the budget ({@link FairShare}) is for
 * answers of some KiB, such as the listing of a lock, to connections that have read their earlier ones.
 */
final class AnswerRoom implements Desk {
    /** A connection with so many untaken bytes gets its next larger answer when it has taken some. */
    static final int CONNECTION_BYTES_MAX = 512 << 10;

    /** While others wait for room, a connection that takes nothing of what it has for so long is closed. */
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

    /** Those with few untaken bytes of their own, which others leave no room; who has waited for longest is first. */
    private final Set<Untaken> crowdedOut = new LinkedHashSet<>();

    private long bytes;

    /** The part of {@link #bytes} of connections that hold little enough to draw on the reserve. */
    private long smallHoldings;

    private int waiting;

    AnswerRoom(ReplicaContext context, ValueDesk values) {
        this.values = values;
        this.context = context;
        this.estimate = new ReplyEstimate(context);
        this.scans = new ScanThrottle(context);
        this.max = context.config.bounds().answerBytesMax();
    }

    /** Requests that wait. */
    int size() {
        return waiting;
    }

    /** Bytes that were answered and not taken. */
    long untaken() {
        return bytes;
    }

    /** Requests of one connection that wait. */
    int sizeOf(long connection) {
        Untaken untaken = connections.get(connection);
        return untaken == null ? 0 : untaken.waiting.size();
    }

    /** Whether a read has to wait while {@link #isFor} is false. */
    boolean mustWait(long connection, ClientRequest.ReadRequest request) {
        if (!estimate.mayExceed(request, AnswerSize.UNCOUNTED_BYTES_MAX)) {
            return false;
        }
        Untaken untaken = connections.get(connection);
        long held = untaken == null ? 0 : untaken.bytes;
        long wanted = FairShare.smallHolding(max) - held;
        // The last large answer may have overshot, since its size was not known. That does not shrink the reserve.
        long used = Math.min(bytes - smallHoldings, FairShare.unreserved(max)) + smallHoldings;
        return wanted <= 0
                || !values.hasRoom()
                || !FairShare.admits(max, used, held, wanted)
                || estimate.mayExceed(request, (int) Math.min(wanted, CONNECTION_BYTES_MAX));
    }

    /** Whether a larger answer may be made now. */
    boolean isFor(long connection) {
        if (!values.hasRoom() || scans.isThrottled(connection)) {
            return false;
        }
        if (bytes == 0) {
            return true; // nearly always
        }
        Untaken untaken = connections.get(connection);
        return bytes < FairShare.unreserved(max) && (untaken == null || untaken.bytes < CONNECTION_BYTES_MAX);
    }

    /** @param then done when there is room; never if the connection is closed before */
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

    /** The answer leaves for its client. */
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

    /** The client has taken that much of its answers. */
    void taken(long connection, long size) {
        Untaken untaken = connections.get(connection);
        if (untaken == null) {
            return; // the connection was closed meanwhile
        }
        add(untaken, -Math.min(size, untaken.bytes));
        untaken.progressTick = context.tick;
        letIn();
        letIn(untaken);
    }

    /** There may be room again. */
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

    /** Nobody keeps others from their answers by not taking its own. */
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
        untaken.progressTick = context.tick; // it is closed soon
        context.output.closeConnection(
                untaken.connection,
                "it takes nothing of the " + untaken.bytes
                        + " bytes that it asked for, and others wait for their room");
    }
}
