package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.MessageCodec;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.util.concurrent.FastThreadLocal;
import io.rsocket.Payload;
import org.jspecify.annotations.Nullable;

/** Decodes requests of one format. Used on event loops. */
final class RSocketRequestReader {
    /**
     * Requests up to this size are copied into an array that each event loop reuses. Reuse is safe, because a decoded
     * request keeps no reference to the array.
     */
    private static final int SCRATCH_BYTES = 16 << 10;

    private static final FastThreadLocal<byte[]> SCRATCH = new FastThreadLocal<>() {
        @Override
        protected byte[] initialValue() {
            return new byte[SCRATCH_BYTES];
        }
    };

    /** The maximum length of an error message that is recorded in the reply table. */
    private static final int RECORDED_CHARS_MAX = 300;

    private final MessageCodec codec;
    private final boolean compositeMetadata;
    private final int requestBytesMax;

    RSocketRequestReader(MessageCodec codec, boolean compositeMetadata, int requestBytesMax) {
        this.codec = codec;
        this.compositeMetadata = compositeMetadata;
        this.requestBytesMax = requestBytesMax;
    }

    RouteTable.RouteEntry route(Payload payload) throws MalformedRequestException {
        return RouteTable.find(metadata(payload), compositeMetadata);
    }

    MessageCodec codec() {
        return codec;
    }

    /** Returns the reader for a pipeline, whose first payload selects the encoding. */
    RSocketRequestReader ofPipeline(Payload first) throws MalformedRequestException {
        return RouteTable.isCompactPipeline(metadata(first), compositeMetadata)
                ? new RSocketRequestReader(CompactCodec.INSTANCE, compositeMetadata, requestBytesMax)
                : this;
    }

    private static ByteBuf metadata(Payload payload) throws MalformedRequestException {
        if (!payload.hasMetadata()) {
            throw new MalformedRequestException(
                    ErrorCode.MALFORMED,
                    "the request has no metadata; it must have routing metadata that names the route");
        }
        return payload.sliceMetadata();
    }

    /**
     * Decodes a request for the route, and rejects it if it is too large. FrameGate rejects oversized stream requests
     * earlier, but lets oversized writes through so that the caller can still extract their cxid.
     *
     * @param size the request's total size on the wire
     * @param data the request's data; fully consumed unless the request is too large
     */
    ClientRequest read(RouteTable.RouteEntry route, int size, ByteBuf data) throws MalformedRequestException {
        if (size > requestBytesMax) {
            throw new MalformedRequestException(ErrorCode.TOO_LARGE, FrameGate.tooLarge(requestBytesMax, size));
        }
        int length = data.readableBytes();
        byte[] bytes = length <= SCRATCH_BYTES ? SCRATCH.get() : new byte[length];
        data.readBytes(bytes, 0, length);
        return codec.readRequest(route.route().request(), bytes, 0, length);
    }

    /** Like {@link #read}, for a route whose response is a stream. */
    ClientRequest.StreamRequest readStream(RouteTable.RouteEntry route, int size, ByteBuf data)
            throws MalformedRequestException {
        return (ClientRequest.StreamRequest) read(route, size, data);
    }

    /**
     * Extracts the cxid of a malformed write, or returns null if there is none. The write must still consume its cxid,
     * or the session's later writes would be blocked by a gap.
     */
    PendingRequest.@Nullable Invalid asInvalidWrite(
            RouteTable.RouteEntry route, ByteBuf data, MalformedRequestException malformed) {
        Class<?> type = route.route().request();
        if (!ClientRequest.WriteRequest.class.isAssignableFrom(type) && !RecipeRequest.class.isAssignableFrom(type)) {
            return null;
        }
        WriteStamp stamp = codec.findStamp(new ByteBufInputStream(data));
        return stamp == null
                ? null
                : new PendingRequest.Invalid(stamp, malformed.code(), shortened(malformed.getMessage()));
    }

    /**
     * Truncates an error message, because the session's reply table keeps the message until the client acknowledges it.
     */
    private static String shortened(String message) {
        return message.length() <= RECORDED_CHARS_MAX ? message : message.substring(0, RECORDED_CHARS_MAX) + "...";
    }
}
