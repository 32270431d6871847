package io.fluxkeeper.core.store;

import org.jspecify.annotations.Nullable;

/**
 * A change to one key of one table.
 *
 * @param key the logical key, such as a znode's path; {@link StateTable#storedKey} converts it when the row is written
 * @param value the new value; null removes the key
 * @param bytes the encoded size of the value; 0 if there is none
 * @param added whether the key is new; a key added and removed between two checkpoints need not be stored
 */
public record StateChange(
        StateTable table, String key, @Nullable StateValue value, int bytes, boolean added) {}
