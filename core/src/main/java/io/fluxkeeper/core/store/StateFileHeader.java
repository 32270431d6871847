package io.fluxkeeper.core.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.SFChunk;
import org.jspecify.annotations.Nullable;

/** MVStore's file header: one checksummed line that names a chunk. Each of the file's first two blocks holds a copy. */
record StateFileHeader(Map<String, Object> fields) {
    static final int BLOCKS = 2;
    static final int BYTES = BLOCKS * StateFile.BLOCK_BYTES;

    private static final String CHECKSUM = ",fletcher:";

    /** Returns the newer of the intact copies; null if both are damaged. */
    static @Nullable StateFileHeader read(ByteBuffer blocks) {
        StateFileHeader newest = null;
        for (int copy = 0; copy < BLOCKS; copy++) {
            String block = ISO_8859_1
                    .decode(blocks.slice(copy * StateFile.BLOCK_BYTES, StateFile.BLOCK_BYTES))
                    .toString();
            String content = block.substring(0, Math.max(0, block.indexOf(CHECKSUM)));
            if (!content.isEmpty() && block.startsWith(withChecksum(content))) {
                StateFileHeader intact = new StateFileHeader(new HashMap<>(DataUtils.parseMap(content)));
                newest = newest == null || intact.version() > newest.version() ? intact : newest;
            }
        }
        return newest;
    }

    private static String withChecksum(String content) {
        byte[] bytes = content.getBytes(ISO_8859_1);
        return content + CHECKSUM + Integer.toHexString(DataUtils.getFletcher32(bytes, 0, bytes.length));
    }

    /** The version of the named chunk; 0 if the header names none. */
    long version() {
        return DataUtils.readHexLong(fields, "version", 0);
    }

    long block() {
        return DataUtils.readHexLong(fields, "block", BLOCKS);
    }

    int chunkId() {
        return (int) DataUtils.readHexLong(fields, "chunk", 0);
    }

    StateFileHeader naming(SFChunk chunk) {
        Map<String, Object> changed = new HashMap<>(fields);
        changed.putAll(Map.of("version", chunk.version, "block", chunk.block, "chunk", chunk.id));
        return new StateFileHeader(changed);
    }

    /** Encodes both copies. */
    ByteBuffer encode() {
        String content =
                DataUtils.appendMap(new StringBuilder(), new HashMap<>(fields)).toString();
        byte[] line = (withChecksum(content) + '\n').getBytes(ISO_8859_1);
        return ByteBuffer.allocate(BYTES).put(0, line).put(StateFile.BLOCK_BYTES, line);
    }
}
