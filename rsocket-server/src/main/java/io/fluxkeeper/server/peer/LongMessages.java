package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages that are longer than a frame travel in parts. Each is a frame of its own: {@link #MARK}, the length of the whole,
 * and its next bytes. This puts together those of one lane.
 */
final class LongMessages {
    /** The longest request that any peer can be told to take, with room for what a log entry adds. */
    static final int BYTES_MAX = 80 << 20;

    /** No message begins so. */
    private static final int MARK = 0xff46_4b50;

    private byte @Nullable [] whole;
    private int filled;

    /** The frames of a message; whoever takes them releases them. */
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
     * The messages that are complete with this frame; none if it is a part and not the last one.
     *
     * @throws MalformedBytesException if parts do not fit together
     */
    BinaryReader messagesOf(BinaryReader frame) {
        if (frame.remaining() < Integer.BYTES || !frame.skipInt(MARK)) {
            if (whole != null) {
                throw new MalformedBytesException("a long message was cut short");
            }
            return frame;
        }
        int size = frame.readInt();
        int length = frame.remaining();
        if (size > BYTES_MAX || size < filled + length || whole != null && whole.length != size) {
            throw new MalformedBytesException(length + " bytes are no further part of a message of " + size);
        }
        byte[] into = whole == null ? new byte[size] : whole;
        System.arraycopy(frame.readRaw(length), 0, into, filled, length);
        boolean complete = filled + length == size;
        filled = complete ? 0 : filled + length;
        whole = complete ? null : into;
        return complete ? new BinaryReader(into) : frame;
    }
}
