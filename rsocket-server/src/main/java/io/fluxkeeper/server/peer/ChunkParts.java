package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.store.ChunkCodec;
import io.fluxkeeper.core.store.StateChunk;
import org.jspecify.annotations.Nullable;

/**
 * Splits snapshot chunks into parts that fit a link's frames, and reassembles them. The chunks themselves cannot be cut
 * to frame size: a chunk must hold whole rows, because the CRC, the store and the state machine all work on whole rows,
 * and a single row may be larger than any frame.
 */
final class ChunkParts {
    /**
     * The maximum size of one part of a snapshot chunk. Parts are small, so that little data is in flight on a slow
     * link.
     */
    static final int PART_BYTES_MAX = 128 << 10;

    /**
     * The maximum size of a reassembled chunk, which also limits the size of a row. A transaction is stored as one row,
     * which can be as large as the whole change log, so the limit exceeds the change log's default size. The receiver
     * rejects a chunk as soon as the next part would exceed the limit.
     */
    static final int CHUNK_BYTES_MAX = 128 << 20;

    private ChunkParts() {}

    /** A chunk that is being sent, one part at a time. */
    static final class Outgoing {
        private final BinaryWriter bytes;
        private int sent;

        Outgoing(StateChunk chunk) {
            bytes = ChunkCodec.write(chunk);
        }

        /** Returns the next part. Must not be called after the last part. */
        TransferFrame.Part next() {
            int size = Math.min(PART_BYTES_MAX, bytes.size() - sent);
            byte[] part = new BinaryReader(bytes.array(), sent, size).readRaw(size);
            sent += size;
            return new TransferFrame.Part(part, sent == bytes.size());
        }
    }

    /** Reassembles the chunk that is being received. */
    static final class Incoming {
        private final int bytesMax;
        private BinaryWriter bytes = new BinaryWriter();

        Incoming(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        /**
         * Returns the chunk if this part completes it, or else null.
         *
         * @throws MalformedBytesException if the chunk is malformed or too large
         */
        @Nullable StateChunk add(TransferFrame.Part part) {
            if (part.bytes().length > bytesMax - bytes.size()) {
                throw new MalformedBytesException("a snapshot chunk is larger than " + bytesMax + " bytes");
            }
            bytes.writeRaw(part.bytes(), 0, part.bytes().length);
            if (!part.last()) {
                return null;
            }
            BinaryWriter whole = bytes;
            bytes = new BinaryWriter();
            return ChunkCodec.read(new BinaryReader(whole.array(), 0, whole.size()));
        }
    }
}
