package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.tree.TreeGrowth;
import io.fluxkeeper.core.znode.MemberList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongToIntFunction;

/**
 * Decides whether the tree may grow. Ordinary writes stop at {@code treeBytesMax}. A reserve above that limit keeps
 * locks, elections and administration working while the tree is full.
 */
final class TreeBudget {
    enum Decision {
        ADMIT,
        ADMIT_FROM_RESERVE,
        /** The write may fit once the pending writes have been applied. */
        RETRY,
        FULL
    }

    /**
     * The minimum size of this peer's share of the tree's free space, which is divided among the peers. Pending writes
     * of up to this total size are admitted whenever the tree has room for them.
     */
    private static final long PENDING_BYTES_MIN = 64 << 10;

    /**
     * The maximum number of bytes that one write may take from the reserve (the extra space above the tree size limit).
     * The same number limits the total that one connection may take, not counting ephemeral znodes.
     */
    private static final long DRAW_BYTES_MAX = 8 << 10;

    /**
     * The limit on ephemeral znodes per connection when the tree is full. It applies once a quarter of the reserve (the
     * extra space above the tree size limit) is used.
     */
    private static final int FEW_EPHEMERALS = 16;

    /** The limit on the tree's heap size; 0 for no limit. */
    private final long bytesMax;

    private final long reserveBytes;
    private final LongToIntFunction ephemeralsOfConnection;

    /**
     * The bytes that each connection has taken from the reserve (the extra space above the tree size limit), excluding
     * ephemeral znodes.
     */
    private final Map<Long, Long> drawn = new HashMap<>();

    /**
     * The bytes that each client address has taken from the reserve (the extra space above the tree size limit).
     * Without this count, a client could evade the limit per connection by reconnecting.
     */
    private final Map<String, Long> drawnByAddress = new HashMap<>();

    /**
     * The connections with a pending write that uses the reserve (the extra space above the tree size limit). A
     * connection may have only one such write at a time, so that its use of the reserve is counted exactly.
     */
    private final Set<Long> drawing = new HashSet<>();

    TreeBudget(long bytesMax, LongToIntFunction ephemeralsOfConnection) {
        this.bytesMax = bytesMax;
        this.reserveBytes = MemoryBudgets.treeReserve(bytesMax);
        this.ephemeralsOfConnection = ephemeralsOfConnection;
    }

    long bytesMax() {
        return bytesMax;
    }

    /**
     * Whether pending writes of this size fit into the tree. All peers admit writes concurrently, so each peer may use
     * only its share of the free space.
     */
    boolean fits(long treeBytes, long bytes, int peers) {
        long free = bytesMax - treeBytes;
        return bytesMax == 0 || (bytes <= free && (bytes <= PENDING_BYTES_MIN || bytes <= free / peers));
    }

    /**
     * Decides whether to admit a write that enlarges the tree.
     *
     * @param inSession whether the write belongs to a session, as the writes of locks and elections do
     */
    Decision decide(Writer writer, boolean inSession, TreeGrowth growth, long treeBytes, long pending, int peers) {
        long bytes = growth.bytes();
        // If no other write is pending, this write may use all of the free space, not just this peer's share. Otherwise
        // a write larger than the share could never be admitted.
        boolean fitsAlone = fits(treeBytes, bytes, 1);
        if (bytes == 0
                || (pending == 0 && fitsAlone)
                || fits(treeBytes, pending + bytes, peers)
                || isAlwaysAllowed(growth, writer.operator())) {
            if (!drawnByAddress.isEmpty() && treeBytes <= bytesMax - reserveBytes) {
                drawn.clear();
                drawnByAddress.clear();
            }
            return Decision.ADMIT;
        }
        if (fitsAlone) {
            return Decision.RETRY;
        }
        return fromReserve(writer, inSession, growth, treeBytes + pending + bytes - bytesMax);
    }

    /**
     * Whether the write is allowed even when the tree is full. That is true of membership changes, and of an operator's
     * changes to ACLs, quotas and users.
     */
    static boolean isAlwaysAllowed(TreeGrowth growth, boolean operator) {
        return growth.parts().stream()
                .map(TreeGrowth.Part::operation)
                .allMatch(operation -> changesMembers(operation) || (operator && isAdministration(operation)));
    }

    private static boolean changesMembers(Operation operation) {
        return operation.target().equals(MemberList.PATH);
    }

    private Decision fromReserve(Writer writer, boolean inSession, TreeGrowth growth, long reserveUsed) {
        long connection = writer.connection();
        if (growth.bytes() > DRAW_BYTES_MAX || reserveUsed > reserveBytes) {
            return Decision.FULL;
        }
        long persistentBytes = 0;
        boolean ephemeral = false;
        for (TreeGrowth.Part part : growth.parts()) {
            Operation operation = part.operation();
            if (operation instanceof Operation.Create create && create.mode().isEphemeral() && part.znodes() <= 1) {
                ephemeral = true;
            } else if (isAdministration(operation) || (inSession && createsEphemeralOrEmptyParent(operation))) {
                persistentBytes += part.bytes();
            } else {
                return Decision.FULL;
            }
        }
        long total = drawn.getOrDefault(connection, 0L) + persistentBytes;
        long ofAddress = drawnByAddress.getOrDefault(writer.address(), 0L) + persistentBytes;
        if (persistentBytes > 0
                && (total > DRAW_BYTES_MAX
                        || ofAddress > Math.max(2 * DRAW_BYTES_MAX, reserveBytes / 8)
                        || reserveUsed > reserveBytes / 2)) {
            return Decision.FULL;
        }
        if (ephemeral
                && reserveUsed > reserveBytes / 4
                && ephemeralsOfConnection.applyAsInt(connection) >= FEW_EPHEMERALS) {
            return Decision.FULL;
        }
        if (drawing.contains(connection)) {
            return Decision.RETRY;
        }
        if (persistentBytes > 0) {
            drawn.put(connection, total);
            drawnByAddress.put(writer.address(), ofAddress);
        }
        return Decision.ADMIT_FROM_RESERVE;
    }

    private static boolean isAdministration(Operation operation) {
        return operation instanceof Operation.SetAcl || operation.target().startsWith("/zookeeper/");
    }

    /**
     * Whether the operation creates a znode that a lock or election may need: an ephemeral znode, or an empty parent.
     */
    private static boolean createsEphemeralOrEmptyParent(Operation operation) {
        return operation instanceof Operation.Create create
                && (create.mode().isEphemeral()
                        || (!create.mode().isSequential() && (create.data() == null || create.data().length == 0)));
    }

    void drawing(long connection, boolean pending) {
        if (pending) {
            drawing.add(connection);
        } else {
            drawing.remove(connection);
        }
    }

    void connectionClosed(long connection) {
        drawn.remove(connection);
    }
}
