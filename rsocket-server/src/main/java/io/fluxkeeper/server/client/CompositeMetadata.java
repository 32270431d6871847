package io.fluxkeeper.server.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.rsocket.Payload;
import org.jspecify.annotations.Nullable;

/** Finds optional entries in a request's composite metadata. Most requests have only a routing entry, so the search is short. */
final class CompositeMetadata {
    /**
     * A flag in the first byte of a metadata entry. If it is set, the other seven bits are the id of a well-known MIME
     * type. Otherwise they encode the length of the MIME type's name.
     */
    private static final int WELL_KNOWN = 0x80;

    private static final int LENGTH_BYTES = 3;

    private CompositeMetadata() {}

    /** Returns the content of the entry with this MIME type; null if there is none, or the metadata is malformed. */
    static @Nullable ByteBuf entry(Payload payload, String name) {
        if (!payload.hasMetadata()) {
            return null;
        }
        // Read by index instead of allocating a slice, because this code runs for every request.
        ByteBuf metadata = payload.metadata();
        int end = metadata.writerIndex();
        for (int at = metadata.readerIndex(); at < end; ) {
            int type = metadata.getUnsignedByte(at);
            int nameLength = (type & WELL_KNOWN) != 0 ? 0 : type + 1;
            int contentAt = at + 1 + nameLength + LENGTH_BYTES;
            int next = contentAt > end ? end + 1 : contentAt + metadata.getUnsignedMedium(contentAt - LENGTH_BYTES);
            if (next > end) {
                return null;
            } else if (nameLength == name.length()
                    && name.contentEquals(metadata.getCharSequence(at + 1, nameLength, US_ASCII))) {
                return metadata.slice(contentAt, next - contentAt);
            }
            at = next;
        }
        return null;
    }
}
