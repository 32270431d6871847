package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.AnswerSize;
import io.fluxkeeper.core.tree.Znode;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the answers that clients have not taken: of each connection, and of all together. A larger one is made only when
 * there is room for it, and until then its request waits here, which takes next to nothing. So answers are made as fast as
 * they are taken. Small ones, and those to writes, never wait.
 */
final class AnswerRoom implements Desk {
    /** A connection with so many untaken bytes gets its next larger answer when it has taken some. */
    static final int CONNECTION_BYTES_MAX = 512 << 10;

    /** While others wait for room, a connection that takes nothing of what it has for so long is closed. */
    static final int STALL_MILLIS = 20_000;

    /** So many short names are not worth counting. */
    private static final int UNCOUNTED_NAMES_MAX = 32;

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
    private final TakesMore takesMore = new TakesMore();
    private final Map<Long, Untaken> connections = new HashMap<>();

    /** Those with few untaken bytes of their own, which others leave no room; who has waited for longest is first. */
    private final Set<Untaken> crowdedOut = new LinkedHashSet<>();

    private long bytes;
    private int waiting;

    AnswerRoom(ReplicaContext context, ValueDesk values) {
        this.values = values;
        this.context = context;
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

    /** Whether the answer would count, without making it. */
    boolean mayCount(ClientRequest.ReadRequest request) {
        return request.readBy(takesMore, AnswerSize.UNCOUNTED_BYTES_MAX);
    }

    /** Whether an answer may take more bytes than that. */
    private final class TakesMore implements ClientRequest.Reader<Boolean> {
        @Override
        public Boolean onGetData(ClientRequest.GetData request, int bytes) {
            Znode znode = context.state.tree().get(request.path().value());
            return znode != null && znode.dataLength() > bytes;
        }

        @Override
        public Boolean onExists(ClientRequest.Exists request, int bytes) {
            return false;
        }

        @Override
        public Boolean onChildren(ClientRequest.Children request, int bytes) {
            Znode znode = context.state.tree().get(request.path().value());
            return request.pin() != null || znode != null && znode.stat().numChildren() > UNCOUNTED_NAMES_MAX;
        }

        @Override
        public Boolean onGetAcl(ClientRequest.GetAcl request, int bytes) {
            return false;
        }

        @Override
        public Boolean onMultiRead(ClientRequest.MultiRead request, int bytes) {
            return true;
        }

        @Override
        public Boolean onListChildren(ClientRequest.ListChildren request, int bytes) {
            return true;
        }

        @Override
        public Boolean onListOwned(ClientRequest.ListOwned request, int bytes) {
            return context.state.tree().ephemeralCount(request.session()) > UNCOUNTED_NAMES_MAX;
        }

        @Override
        public Boolean onSync(ClientRequest.Sync request, int bytes) {
            return false;
        }
    }

    /** Whether a larger answer may be made now. */
    boolean isFor(long connection) {
        if (!values.hasRoom()) {
            return false;
        }
        if (bytes == 0) {
            return true; // nearly always
        }
        Untaken untaken = connections.get(connection);
        return bytes < max && (untaken == null || untaken.bytes < CONNECTION_BYTES_MAX);
    }

    /** @param then done when there is room; never if the connection is closed before */
    void await(long connection, Runnable then) {
        Untaken untaken = connections.computeIfAbsent(connection, Untaken::new);
        untaken.waiting.add(then);
        waiting++;
        if (untaken.bytes < CONNECTION_BYTES_MAX) {
            crowdedOut.add(untaken);
        }
    }

    /** The answer leaves for its client. */
    void answered(long connection, ServerReply reply) {
        long size = AnswerSize.counted(reply);
        if (size > 0) {
            Untaken untaken = connections.computeIfAbsent(connection, Untaken::new);
            if (untaken.bytes == 0) {
                untaken.progressTick = context.tick;
            }
            untaken.bytes += size;
            bytes += size;
        }
    }

    /** The client has taken that much of its answers. */
    void taken(long connection, long size) {
        Untaken untaken = connections.get(connection);
        if (untaken == null) {
            return; // the connection was closed meanwhile
        }
        long known = Math.min(size, untaken.bytes);
        untaken.bytes -= known;
        bytes -= known;
        untaken.progressTick = context.tick;
        letIn();
        letIn(untaken);
    }

    /** There may be room again. */
    void letIn() {
        while (bytes < max && values.hasRoom() && !crowdedOut.isEmpty()) {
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
        } else if (untaken.bytes < CONNECTION_BYTES_MAX) {
            crowdedOut.add(untaken);
        }
    }

    @Override
    public void connectionClosed(long connection) {
        Untaken untaken = connections.remove(connection);
        if (untaken != null) {
            bytes -= untaken.bytes;
            waiting -= untaken.waiting.size();
            crowdedOut.remove(untaken);
            letIn();
        }
    }

    /** Nobody keeps others from their answers by not taking its own. */
    @Override
    public void tick() {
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
