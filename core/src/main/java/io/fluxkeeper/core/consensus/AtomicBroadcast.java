package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.value.ValueSource;
import org.jspecify.annotations.Nullable;

/**
 * Puts payloads into one order at all peers and delivers each, once, everywhere: a deterministic state machine without
 * threads, clocks, sockets or disks. The same constructor arguments and the same inputs give the same effects.
 */
public interface AtomicBroadcast {
    /** Handles one input. */
    void handle(Input input, Effects effects);

    /** Whether another drain is wanted even without an input: there is more to deliver. */
    boolean hasMoreToDo();

    /** Whether {@link #propose} would take a payload now. */
    Availability availability();

    /**
     * Whether this leader and, of the voters that follow it, enough for a quorum have room on their disks. If not, what
     * can wait should not be proposed: {@link #propose} would take it. True where none is known to lack room.
     */
    boolean hasDiskRoom();

    /** Whether they can at least take deletes, which may use half of the free space that other writes must leave. */
    default boolean hasDiskReserve() {
        return hasDiskRoom();
    }

    /** Reports whether the state store is so far behind that the replica waits for it. */
    default void storeBehind(boolean behind) {}

    /**
     * Whether history has room for clients' data beside what it keeps for peers that this leader sends the state. If not,
     * they wait a while: writes at full speed would outrun the transfer. {@link #propose} would take them, too.
     */
    boolean hasTransferRoom();

    /**
     * Gives the payload the next place in the log; it is sent and delivered as {@link Effect}s.
     *
     * @return its zxid; null when {@link #availability} is not READY, and then nothing happened
     */
    @Nullable Zxid propose(byte[] payload, Effects effects);

    /**
     * Asks for a read index. Answered by ReadIndexReady or ReadIndexLost with the token.
     * Only an established leader may be asked.
     */
    void requestReadIndex(long token, Effects effects);

    Effect.Status status();

    /** How many followers of this leader serve; 0 where it does not lead. */
    default int servingFollowers() {
        return 0;
    }

    /** Whose majorities decide, as far as this peer knows; null while it does not. */
    @Nullable Members members();

    /**
     * Why that peer could not take over leadership from this one at once, in words; null if it could.
     *
     * @param to null for any other peer
     */
    default @Nullable String whyNotHandOver(@Nullable PeerId to) {
        return "this peer does not lead";
    }

    /** From now on it may forget large payloads that it has delivered, and get them from there when another peer lacks them. */
    default void leaveLargeEntriesIn(ValueSource journal) {}

    /** The payload of that entry cannot be read any more: peers that lack it must get a snapshot instead. */
    default void entryLost(Zxid zxid) {}

    /** It will not ask the journal for any payload up to there. */
    default Zxid lastForgotten() {
        return lastCommitted();
    }

    /** The last transaction in the log, durable or not. */
    Zxid lastLogged();

    /** The last transaction known committed. */
    Zxid lastCommitted();

    /**
     * The latest tick (counted from construction) such that a quorum, this peer included, has been heard at or after
     * it while leading; -1 when not leading. A leader expires no session on less than this.
     */
    long quorumHeardTick();

    enum Availability {
        READY,
        /** Another peer leads, or nobody. */
        NOT_LEADING,
        /** A hand-over is under way. */
        HANDING_OVER,
        /** Too much is in flight: not committed, or not durable. */
        FULL
    }
}
