package io.fluxkeeper.client;

import io.fluxkeeper.core.Zxid;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * How up to date a read must be. A read is never older than what this client has seen or written, unless it
 * {@linkplain #allowStale allows stale data}. Its response carries the zxid it was read at.
 *
 * <p>A lagging peer delays the read for up to {@code replica.readWait} while it catches up. The client then retries at
 * another peer, and eventually fails with {@link NotFreshEnoughException}.
 */
public sealed interface Freshness {
    /**
     * Reads the connected peer's local state, which includes every write that was acknowledged before this client first
     * connected. This is the cheapest option, but the peer may lag behind later writes of other clients.
     */
    static Freshness local() {
        return new Local();
    }

    /**
     * Reads state that includes the given transaction. Pass another client's {@link FluxkeeperClient#lastSeen()} to see
     * everything that client has seen.
     */
    static Freshness atLeast(Zxid zxid) {
        return new AtLeast(zxid);
    }

    /**
     * Reads state that includes every write acknowledged to any client before this call. This costs a round trip to a
     * quorum, and waits while there is no leader.
     */
    static Freshness linearizable() {
        return new Linearizable();
    }

    /**
     * Reads like {@link #local()} while a quorum serves. If the client has reached none for a second, the read falls
     * back on a peer in read-only mode, which operators enable with {@code readOnlyMode}. That peer's state may be
     * older than what this client has seen or written. Never base a lock or a write on it.
     *
     * @param onStale called with the zxid of the stale state, on the client's event loop, before each stale response or
     *     error is delivered
     */
    static Freshness allowStale(Consumer<Zxid> onStale) {
        return new AllowStale(onStale);
    }

    /** See {@link Freshness#allowStale}. */
    record AllowStale(Consumer<Zxid> onStale) implements Freshness {
        public AllowStale {
            Objects.requireNonNull(onStale, "onStale");
        }
    }

    /** See {@link Freshness#local()}. */
    record Local() implements Freshness {}

    /** See {@link Freshness#atLeast(Zxid)}. */
    record AtLeast(Zxid zxid) implements Freshness {
        public AtLeast {
            Objects.requireNonNull(zxid, "zxid");
        }
    }

    /** See {@link Freshness#linearizable()}. */
    record Linearizable() implements Freshness {}
}
