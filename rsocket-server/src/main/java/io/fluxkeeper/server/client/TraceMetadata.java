package io.fluxkeeper.server.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.TraceParent;
import io.netty.buffer.ByteBuf;
import io.rsocket.Payload;
import org.jspecify.annotations.Nullable;

/** Extracts the trace context of requests from composite metadata. Malformed trace metadata is ignored, and does not fail the request. */
final class TraceMetadata {
    private TraceMetadata() {}

    /** Returns the traceparent of a request that was sent outside a pipeline, or null if it has none. */
    static @Nullable String of(Payload request) {
        ByteBuf content = CompositeMetadata.entry(request, TraceParent.NAME);
        return content == null ? null : read(content);
    }

    /** Returns the trace entries of a pipeline payload, to be read with {@link #next}. */
    static @Nullable ByteBuf ofPipeline(Payload payload) {
        return CompositeMetadata.entry(payload, PipelineFormat.TRACES);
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
}
