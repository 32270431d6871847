package io.fluxkeeper.server.zookeeper;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads ZooKeeper's Jute encoding. Every length is checked against the rest of the frame before memory is allocated.
 */
final class JuteReader {
    /** The smallest encoded size of a list element. An empty string takes only its four-byte length prefix. */
    private static final int ELEMENT_BYTES_MIN = 4;

    private final ByteBuf frame;

    /** Wraps a frame, which the caller must still release. */
    JuteReader(ByteBuf frame) {
        this.frame = frame;
    }

    int remaining() {
        return frame.readableBytes();
    }

    boolean readBoolean() {
        require(1);
        return frame.readBoolean();
    }

    int readInt() {
        require(4);
        return frame.readInt();
    }

    long readLong() {
        require(8);
        return frame.readLong();
    }

    /** Reads a length-prefixed byte array. Returns null if the encoded length is -1. */
    byte @Nullable [] readBytes() {
        int length = readInt();
        if (length == -1) {
            return null;
        }
        if (length < 0 || length > remaining()) {
            throw new MalformedFrameException(
                    "a field of " + length + " bytes exceeds the " + remaining() + " bytes left in the frame");
        }
        byte[] bytes = new byte[length];
        frame.readBytes(bytes);
        return bytes;
    }

    /** Reads a length-prefixed UTF-8 string. A null string is returned as an empty string. */
    String readString() {
        byte[] bytes = readBytes();
        return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
    }

    List<String> readStrings() {
        return readList(this::readString);
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    <T> List<T> readList(Supplier<T> element) {
        int count = readInt();
        if (count == -1) {
            return List.of();
        }
        if (count < 0 || count > remaining() / ELEMENT_BYTES_MIN) {
            throw new MalformedFrameException(
                    "a list of " + count + " elements exceeds the " + remaining() + " bytes left in the frame");
        }
        List<T> elements = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            elements.add(element.get());
        }
        return elements;
    }

    private void require(int bytes) {
        if (remaining() < bytes) {
            throw new MalformedFrameException("the ZooKeeper request is truncated: the frame ends within a field");
        }
    }
}
