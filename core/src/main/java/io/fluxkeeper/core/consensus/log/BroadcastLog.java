package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;

/** The part of a peer's log that is common to both consensus algorithms. */
public interface BroadcastLog {
    /** Starts a step (the handling of one input or call). The step's effects go to {@code stepEffects}. */
    void begin(Effects stepEffects, long tick);

    /** The last transaction, durable or not. */
    Zxid last();

    /** The last transaction known to be committed. */
    Zxid committed();

    LogRetention retention();

    /** Whether there is room for one more proposal. */
    boolean hasCapacity();

    /** The age in ticks of the oldest journal batch that is not durable yet; 0 if all are durable. */
    long stalledTicks();

    /** Reports that the given journal batch and all earlier ones are durable. */
    void persisted(long batch);

    /** Whether the given journal batch and all earlier ones are durable. */
    boolean isDurable(long batch);

    /**
     * The last entry that is durable on this peer's disk. A leader counts this position as its own acknowledgement when
     * it checks for a commit quorum.
     */
    Zxid lastDurable();

    /** The highest epoch or ballot that this peer has promised. */
    long promisedNumber();

    /**
     * Persists the membership state.
     *
     * @return the number of the journal batch that contains the state
     */
    long persistMembership(PersistedMembership memory);

    /** Delivers entries that are committed and locally durable, within the budget of the {@link DeliveryCursor}. */
    void deliver();

    boolean hasMoreToDeliver();

    void endOfBatch();

    /** Reports that the state store has a durable checkpoint at this zxid. */
    void checkpointed(Zxid zxid);

    /** See {@code AtomicBroadcast.prepareTrim}. */
    default void prepareTrim() {}
}
