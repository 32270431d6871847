package io.fluxkeeper.core.store;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A new state file that is filled in any order, and then takes the name of an existing one. Until then, recovery
 * ignores it. Closing an unfinished replacement deletes it.
 */
public interface StateReplacement extends Closeable {
    /**
     * Writes a row, or removes it if {@code value} is null.
     *
     * @return the previous value; null if there was none
     */
    byte @Nullable [] put(StateTable table, String storedKey, byte @Nullable [] value) throws IOException;

    /** Like {@link StateStore#read}, but includes every row written so far. */
    StateChunk read(StateTable table, String fromKey, int bytesMax) throws IOException;

    /** Makes the file durable, closes it, and renames it over the old file, which must not be open. */
    void finish(StateMeta meta) throws IOException;
}
