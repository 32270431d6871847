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
     * @param bytes the value's expected size; if it is exact, the value is copied only once
     */
    static byte[] encode(StateTable table, String key, StateValue value, int bytes) {
        BinaryWriter out = new BinaryWriter(new byte[CRC_BYTES + bytes]).writeInt(0);
        value.writeTo(out);
        out.setInt(0, RowCrc.of(table, key, out.array(), CRC_BYTES, out.size() - CRC_BYTES));
        return out.finish();
    }

    static byte[] encode(StateTable table, String key, byte[] value) {
        return encode(table, key, out -> out.writeRaw(value, 0, value.length), value.length);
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
