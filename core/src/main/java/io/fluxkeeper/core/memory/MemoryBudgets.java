package io.fluxkeeper.core.memory;

/**
 * The default size of every memory budget of a peer, in bytes. {@code rsocket-server/docs/memory.md} explains them.
 *
 * @param heap the maximum heap
 */
public record MemoryBudgets(long heap) {

    private static final long MIB = 1 << 20;

    public static MemoryBudgets ofThisJvm() {
        return new MemoryBudgets(Runtime.getRuntime().maxMemory());
    }

    /** Watches and observations, at all ports together. */
    public long watches() {
        return Math.max(32 * MIB, heap / 8);
    }

    /** Responses and watch events that clients have not read yet. */
    public long responses() {
        return Math.max(4 * MIB, heap / 16);
    }

    /** Requests that have not been answered yet. */
    public long requests() {
        return Math.max(4 * MIB, heap / 32);
    }

    /** The state that a peer keeps for each open connection. */
    public long connections() {
        return Math.max(8 * MIB, heap / 16);
    }
}
