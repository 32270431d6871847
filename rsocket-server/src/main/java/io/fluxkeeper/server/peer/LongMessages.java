package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits messages that are longer than a frame into parts, and reassembles them for one lane. Each part is a frame that
 * holds {@link #MARK}, the total length, and the next bytes of the message.
 */
final class LongMessages {
    /** The maximum size of a peer message: the largest configurable request size, plus the overhead of a log entry. */
    static final int BYTES_MAX = 80 << 20;

    /**
     * The first four bytes of every frame that carries part of a long message. No ordinary message starts with these
     * bytes.
     */
    private static final int MARK = 0xff46_4b50;

    private byte @Nullable [] whole;
    private int filled;

    /** Splits a message into frames, which the caller must release. */
    static List<ByteBuf> partsOf(byte[] message, int size) {
        List<ByteBuf> parts = new ArrayList<>();
        for (int from = 0; from < size; from += LaneStream.FRAME_BYTES) {
            int length = Math.min(LaneStream.FRAME_BYTES, size - from);
            parts.add(ByteBufAllocator.DEFAULT
                    .directBuffer(2 * Integer.BYTES + length)
                    .writeInt(MARK)
                    .writeInt(size)
                    .writeBytes(message, from, length));
        }
        return parts;
    }

    static boolean isPart(ByteBuf frame) {
        return frame.readableBytes() >= Integer.BYTES && frame.getInt(frame.readerIndex()) == MARK;
    }

    /**
     * Returns a reader of the messages that are complete once this frame has arrived. If the frame is a part of a long
     * message, but not the last part, the reader is empty.
     *
     * @throws MalformedBytesException if the parts are inconsistent
     */
    BinaryReader messagesOf(BinaryReader frame) {
        if (frame.remaining() < Integer.BYTES || !frame.skipInt(MARK)) {
            if (whole != null) {
                throw new MalformedBytesException("a multi-frame peer message was cut short: its last part is missing");
            }
            return frame;
        }
        int size = frame.readInt();
        int length = frame.remaining();
        if (size > BYTES_MAX || size < filled + length || whole != null && whole.length != size) {
            throw new MalformedBytesException("invalid multi-frame peer message: a part of " + length
                    + " bytes does not fit a message of " + size + " bytes");
        }
        byte[] into = whole == null ? new byte[size] : whole;
        System.arraycopy(frame.readRaw(length), 0, into, filled, length);
        boolean complete = filled + length == size;
        filled = complete ? 0 : filled + length;
        whole = complete ? null : into;
        return complete ? new BinaryReader(into) : frame;
    }
}
