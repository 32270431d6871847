package io.fluxkeeper.core.store;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** CRC32C over a row's table, key and value, so that a value stored under the wrong key is detected too. */
final class RowCrc {
    private static final byte[][] TABLE_NAMES = Arrays.stream(StateTable.values())
            .map(table -> table.name().getBytes(StandardCharsets.UTF_8))
            .toArray(byte[][]::new);

    private RowCrc() {}

    static int of(StateTable table, String key, byte[] value, int offset, int length) {
        CRC32C crc = new CRC32C();
        byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
        byte[] tableBytes = TABLE_NAMES[table.ordinal()];
        crc.update(tableBytes, 0, tableBytes.length);
        crc.update(keyBytes, 0, keyBytes.length);
        crc.update(value, offset, length);
        return (int) crc.getValue();
    }
}
