package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.store.StateMeta;

/** The frames of a snapshot transfer: the parts of all chunks, then one end frame that describes the snapshot. */
sealed interface TransferFrame {
    int PART = 1;
    int END = 2;

    /**
     * A piece of an encoded chunk.
     *
     * @param bytes at most {@link ChunkParts#PART_BYTES_MAX}
     * @param last whether this part completes its chunk
     */
    record Part(byte[] bytes, boolean last) implements TransferFrame {}

    /**
     * The last frame of a transfer.
     *
     * @param chunks the number of chunks sent, so that a truncated stream is detected
     */
    record End(StateMeta meta, long chunks) implements TransferFrame {}

    /**
     * The request that opens the stream.
     *
     * @param transfer the number under which the snapshot was offered
     * @param zxid the snapshot's zxid, as offered
     * @param digest the snapshot's digest, as offered
     */
    record Fetch(long transfer, Zxid zxid, long digest) {
        byte[] toBytes() {
            return new BinaryWriter(24)
                    .writeLong(transfer)
                    .writeLong(zxid.value())
                    .writeLong(digest)
                    .toByteArray();
        }

        static Fetch read(BinaryReader in) {
            Fetch fetch = new Fetch(in.readLong(), readZxid(in), in.readLong());
            in.requireEnd();
            return fetch;
        }
    }

    default byte[] toBytes() {
        if (this instanceof End end) {
            return new BinaryWriter(40)
                    .writeByte(END)
                    .writeLong(end.meta.applied().value())
                    .writeLong(end.meta.chain())
                    .writeLong(end.meta.digest())
                    .writeLong(end.chunks)
                    .toByteArray();
        }
        Part part = (Part) this;
        return new BinaryWriter(2 + part.bytes.length)
                .writeByte(PART)
                .writeBoolean(part.last)
                .writeRaw(part.bytes, 0, part.bytes.length)
                .toByteArray();
    }

    /**
     * Parses a frame.
     *
     * @throws MalformedBytesException if the bytes are neither a part nor an end frame
     */
    static TransferFrame read(BinaryReader in) {
        int tag = in.readByte();
        TransferFrame frame = switch (tag) {
            case PART -> part(in);
            case END -> new End(new StateMeta(readZxid(in), in.readLong(), in.readLong()), in.readLong());
            default -> throw new MalformedBytesException("unknown snapshot frame tag " + tag);
        };
        in.requireEnd();
        return frame;
    }

    private static Part part(BinaryReader in) {
        boolean last = in.readBoolean();
        return new Part(in.readRaw(in.remaining()), last);
    }

    private static Zxid readZxid(BinaryReader in) {
        long value = in.readLong();
        if (value < 0) {
            throw new MalformedBytesException("the zxid in a snapshot transfer frame must not be negative: " + value);
        }
        return new Zxid(value);
    }
}
