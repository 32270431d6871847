package io.fluxkeeper.core.store;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import java.util.ArrayList;
import java.util.List;

/** Encodes a {@link StateChunk} for snapshot transfers and backups. */
public final class ChunkCodec {
    /** The minimum encoded size of a row: the length prefixes of its key and its value. */
    private static final int ROW_BYTES_MIN = 8;

    private ChunkCodec() {}

    public static BinaryWriter write(StateChunk chunk) {
        int rows = chunk.keys().size();
        long size = 16;
        for (int row = 0; row < rows; row++) {
            size += ROW_BYTES_MIN
                    + chunk.keys().get(row).length()
                    + chunk.values().get(row).length;
        }
        BinaryWriter out = new BinaryWriter((int) Math.min(size, Integer.MAX_VALUE - 8))
                .writeByte(chunk.table().ordinal())
                .writeInt(chunk.crc())
                .writeInt(rows);
        for (int row = 0; row < rows; row++) {
            out.writeString(chunk.keys().get(row)).writeBytes(chunk.values().get(row));
        }
        return out;
    }

    /**
     * Decodes a chunk without verifying its CRC; use {@link StateChunk#isIntact} for that.
     *
     * @throws MalformedBytesException if the bytes are not a chunk
     */
    public static StateChunk read(BinaryReader in) {
        int table = in.readByte();
        if (table >= StateTable.values().length) {
            throw new MalformedBytesException("unknown table number " + table);
        }
        int crc = in.readInt();
        int rows = in.readCount(ROW_BYTES_MIN);
        List<String> keys = new ArrayList<>(rows);
        List<byte[]> values = new ArrayList<>(rows);
        for (int row = 0; row < rows; row++) {
            keys.add(in.readString());
            values.add(in.readBytes());
        }
        in.requireEnd();
        return new StateChunk(StateTable.values()[table], keys, values, crc);
    }
}
