package io.fluxkeeper.server.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.TraceParent;
import io.netty.buffer.ByteBuf;
import io.rsocket.Payload;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the trace context of requests from composite metadata. Most requests have only a routing entry, so the
 * search is short. Malformed trace metadata is ignored, and does not fail the request.
 */
final class TraceMetadata {
    /**
     * A flag in the first byte of a metadata entry. If it is set, the other seven bits are the id of a well-known MIME
     * type. Otherwise they encode the length of the MIME type's name.
     */
    private static final int WELL_KNOWN = 0x80;

    private static final int LENGTH_BYTES = 3;

    private TraceMetadata() {}

    /** Returns the traceparent of a request that was sent outside a pipeline, or null if it has none. */
    static @Nullable String of(Payload request) {
        ByteBuf content = entry(request, TraceParent.NAME);
        return content == null ? null : read(content);
    }

    /** Returns the trace entries of a pipeline payload, to be read with {@link #next}. */
    static @Nullable ByteBuf ofPipeline(Payload payload) {
        return entry(payload, PipelineFormat.TRACES);
    }

    /**
     * Returns the traceparent of the pipelined request with this number, or null if it has none.
     *
     * @param traces trace entries in request order; the next entry is consumed if it belongs to this request
     */
    static @Nullable String next(ByteBuf traces, int number) {
        int length = PipelineFormat.NUMBER_BYTES + TraceParent.LENGTH;
        if (traces.readableBytes() < length || traces.getInt(traces.readerIndex()) != number) {
            return null;
        }
        return read(traces.readSlice(length).skipBytes(PipelineFormat.NUMBER_BYTES));
    }

    private static @Nullable String read(ByteBuf content) {
        String text = content.readableBytes() == TraceParent.LENGTH ? content.toString(US_ASCII) : "";
        return TraceParent.isValid(text) ? text : null;
    }

    private static @Nullable ByteBuf entry(Payload payload, String name) {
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
