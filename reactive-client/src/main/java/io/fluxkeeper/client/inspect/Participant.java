package io.fluxkeeper.client.inspect;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.Stat;
import java.util.Locale;

/**
 * A client that takes part in a recipe.
 *
 * @param since when its znode was created, in milliseconds since 1970; for a busy worker, when it took its oldest element
 * @param name the name that the client gave; empty if it gave none
 * @param owner {@link SessionId#NONE} for a service instance that is registered permanently
 * @param detail what the client works on, or a service instance's address; may be empty
 */
public record Participant(State state, long since, String name, SessionId owner, String detail) {
    /** What a participant is doing. */
    public enum State {
        HOLDS,
        WAITS,
        /** Holds or waits; the reader may not read the znodes that would tell. */
        QUEUED,
        MEMBER,
        WORKS,
        IDLE;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Participant(State state, Stat znode, String name, String detail) {
        this(state, znode.ctime(), name, znode.ephemeralOwner(), detail);
    }

    public boolean holds() {
        return state == State.HOLDS;
    }

    Participant with(State other) {
        return new Participant(other, since, name, owner, detail);
    }

    Participant shortened() {
        return new Participant(state, since, Text.shortened(name), owner, Text.shortened(detail));
    }
}
