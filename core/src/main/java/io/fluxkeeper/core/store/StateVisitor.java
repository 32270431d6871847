package io.fluxkeeper.core.store;

/** Receives all rows of a state, ordered by {@link StateTable} and then by key. */
@FunctionalInterface
public interface StateVisitor {
    /**
     * Receives one row.
     *
     * @param value the encoded value, already checked against its CRC; the visitor may keep it
     */
    void accept(StateTable table, String key, byte[] value);
}
