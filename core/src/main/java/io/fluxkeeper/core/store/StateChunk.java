package io.fluxkeeper.core.store;

import java.util.List;

/**
 * One part of a snapshot.
 *
 * @param table the table that all rows belong to
 * @param keys the sorted keys
 * @param values one value per key
 * @param crc the checksum over the table, keys and values
 */
public record StateChunk(StateTable table, List<String> keys, List<byte[]> values, int crc) {
    /** Creates a chunk and computes its CRC. */
    public static StateChunk of(StateTable table, List<String> keys, List<byte[]> values) {
        return new StateChunk(table, keys, values, crcOf(table, keys, values));
    }

    /** Whether the content matches the CRC. */
    public boolean isIntact() {
        return keys.size() == values.size() && crc == crcOf(table, keys, values);
    }

    /** Passes each row to the visitor. */
    public void forEachRow(StateVisitor visitor) {
        for (int row = 0; row < keys.size(); row++) {
            visitor.accept(table, keys.get(row), values.get(row));
        }
    }

    private static int crcOf(StateTable table, List<String> keys, List<byte[]> values) {
        int crc = keys.size();
        for (int i = 0; i < keys.size(); i++) {
            byte[] value = values.get(i);
            crc = crc * 31 + RowCrc.of(table, keys.get(i), value, 0, value.length);
        }
        return crc;
    }
}
