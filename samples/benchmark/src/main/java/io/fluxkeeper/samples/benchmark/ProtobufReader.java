package io.fluxkeeper.samples.benchmark;

import java.nio.ByteBuffer;

/** Reads the fields of a Protocol Buffers message in turn. It knows only varints and length-delimited fields. */
final class ProtobufReader {
    private final ByteBuffer bytes;
    private long value;
    private int start;

    ProtobufReader(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** Moves to the next occurrence of the field, and returns whether there is one. */
    boolean find(int field) {
        while (bytes.hasRemaining()) {
            long tag = readVarint();
            value = readVarint();
            start = bytes.position();
            if ((tag & 7) == ProtobufMessage.LENGTH_DELIMITED) {
                bytes.position(start + (int) value);
            } else if ((tag & 7) != ProtobufMessage.VARINT) {
                throw new IllegalStateException("cannot read a Protocol Buffers field of wire type " + (tag & 7));
            }
            if (tag >>> 3 == field) {
                return true;
            }
        }
        return false;
    }

    /** Moves to the next occurrence of a field that must be present. */
    ProtobufReader require(int field) {
        if (!find(field)) {
            throw new IllegalStateException("a Protocol Buffers message lacks field " + field);
        }
        return this;
    }

    /** The current field as a number. */
    long number() {
        return value;
    }

    /** The current field as a nested message. */
    ProtobufReader message() {
        return new ProtobufReader(bytes.slice(start, (int) value));
    }

    private long readVarint() {
        long result = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes.get();
            result |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return result;
            }
        }
    }
}
