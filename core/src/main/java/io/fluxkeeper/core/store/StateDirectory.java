package io.fluxkeeper.core.store;

import java.io.IOException;
import java.util.List;

/** The state files as recovery sees them, before the peer runs. */
public interface StateDirectory extends StateStores {
    /** Whether there is a file of that name. */
    boolean exists(String fileName) throws IOException;

    /** The state files, sorted, without those of transfers that have not finished. */
    List<String> names() throws IOException;

    /** Those that are kept for the operator, sorted. */
    List<String> kept() throws IOException;

    /** Whether a damaged one is kept until the peer has healed. */
    boolean hasDamaged() throws IOException;

    /** Gives every state file but this one a name under which nothing looks for it, or deletes it. No other may be open. */
    void keepAllBut(String fileName) throws IOException;

    /**
     * Gives a state file that must not be used again a name under which nothing looks for it, to be there until the peer
     * has healed. Where one is kept already nothing happens: it is the one from before the trouble began. Not while it is open.
     */
    void keepDamaged(String fileName) throws IOException;

    /** Deletes every state file but this one, with all that interrupted transfers left. No other may be open. */
    void deleteAllBut(String fileName) throws IOException;

    /** The file of {@link #keepDamaged}, whatever it was called, and the one that {@link #keepAllBut} has made of this file. */
    List<String> setAside(String fileName) throws IOException;

    /** Opens a file that is not in use, however damaged it is. */
    StateSalvage salvage(String fileName) throws IOException;
}
