package io.fluxkeeper.core.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;

/**
 * Length-prefixed key and value types for MVStore that validate the length. MVStore's built-in types allocate whatever
 * length they read, so one flipped bit in a page could exhaust the heap.
 */
final class CheckedTypes {
    /** The approximate overhead of an object, for MVStore's estimate of a page's size. */
    private static final int OBJECT_BYTES = 24;

    private CheckedTypes() {}

    /** Keys, ordered by UTF-16 code unit like {@code String}. */
    static final class Keys extends BasicDataType<String> {
        @Override
        public int compare(String a, String b) {
            return a.compareTo(b);
        }

        @Override
        public int getMemory(String key) {
            return OBJECT_BYTES + 2 * key.length();
        }

        @Override
        public void write(WriteBuffer buffer, String key) {
            writeBytes(buffer, key.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String read(ByteBuffer buffer) {
            int length = readLength(buffer);
            int start = buffer.position();
            buffer.position(start + length);
            return new String(buffer.array(), buffer.arrayOffset() + start, length, StandardCharsets.UTF_8);
        }

        @Override
        public String[] createStorage(int size) {
            return new String[size];
        }
    }

    /** The MVStore type for values, which are opaque bytes and are never compared. */
    static final class Values extends BasicDataType<byte[]> {
        @Override
        public int getMemory(byte[] value) {
            return OBJECT_BYTES + value.length;
        }

        @Override
        public void write(WriteBuffer buffer, byte[] value) {
            writeBytes(buffer, value);
        }

        @Override
        public byte[] read(ByteBuffer buffer) {
            byte[] value = new byte[readLength(buffer)];
            buffer.get(value);
            return value;
        }

        @Override
        public byte[][] createStorage(int size) {
            return new byte[size][];
        }
    }

    private static void writeBytes(WriteBuffer buffer, byte[] bytes) {
        buffer.putVarInt(bytes.length).put(bytes);
    }

    private static int readLength(ByteBuffer buffer) {
        int length = DataUtils.readVarInt(buffer);
        if (length < 0 || length > buffer.remaining()) {
            throw new MVStoreException(
                    DataUtils.ERROR_FILE_CORRUPT,
                    "invalid key or value length " + length + " (" + buffer.remaining() + " bytes remain in the page)");
        }
        return length;
    }
}
