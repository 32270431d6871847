package io.fluxkeeper.core.store;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.Arrays;

/** The stored form of a value: a four-byte CRC followed by the state machine's encoding. */
final class StoredRow {
    private static final int CRC_BYTES = 4;

    private StoredRow() {}

    /**
     * Encodes the value and prefixes it with its CRC.
     *
     * @param scratch a reusable buffer, which this method clears first
     */
    static byte[] encode(StateTable table, String key, StateValue value, BinaryWriter scratch) {
        scratch.clear();
        scratch.writeInt(0);
        value.writeTo(scratch);
        scratch.setInt(0, RowCrc.of(table, key, scratch.array(), CRC_BYTES, scratch.size() - CRC_BYTES));
        return scratch.toByteArray();
    }

    static byte[] encode(StateTable table, String key, byte[] value) {
        BinaryWriter out = new BinaryWriter(CRC_BYTES + value.length);
        return out.writeInt(RowCrc.of(table, key, value, 0, value.length))
                .writeRaw(value, 0, value.length)
                .toByteArray();
    }

    /** Verifies the CRC and returns the value without it. */
    static byte[] decode(StateTable table, String key, byte[] stored) throws DamagedStateException {
        verify(table, key, stored);
        return valueOf(stored);
    }

    static void verify(StateTable table, String key, byte[] stored) throws DamagedStateException {
        if (!isIntact(table, key, stored)) {
            throw new DamagedStateException(
                    "the value of " + table + " '" + table.keyOf(key) + "' failed its checksum");
        }
    }

    static boolean isIntact(StateTable table, String key, byte[] stored) {
        return stored.length >= CRC_BYTES
                && new BinaryReader(stored).readInt()
                        == RowCrc.of(table, key, stored, CRC_BYTES, stored.length - CRC_BYTES);
    }

    static byte[] valueOf(byte[] intact) {
        return Arrays.copyOfRange(intact, CRC_BYTES, intact.length);
    }
}
