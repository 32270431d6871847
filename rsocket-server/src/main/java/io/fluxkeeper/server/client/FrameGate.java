package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.link.ForwardingConnection;
import io.fluxkeeper.server.front.BacklogBuffers;
import io.fluxkeeper.server.front.ClientLimits;
import io.netty.buffer.ByteBuf;
import io.rsocket.DuplexConnection;
import io.rsocket.Payload;
import io.rsocket.exceptions.ConnectionErrorException;
import io.rsocket.frame.ErrorFrameCodec;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameType;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Filters incoming frames, so that RSocket never allocates state for traffic that the API does not support. Rejects
 * fragments, oversized frames, and a second request-channel while one is open. Also counts outgoing bytes.
 */
final class FrameGate extends ForwardingConnection {
    /** The largest frame size that RSocket allows. */
    static final int FRAME_BYTES_MAX = (1 << 24) - 1;

    /** The size of an RSocket frame header, which holds the stream id, the frame type and the flags. */
    private static final int HEADER_BYTES = 6;

    private static final int FLAG_BITS = 10;
    private static final int REQUEST_N_BYTES = 4;
    private static final int METADATA_LENGTH_BYTES = 3;
    private static final int POSITION_BYTES = 8;
    private static final int ERROR_CODE_BYTES = 4;

    /**
     * The extra bytes that a request-channel frame may use for its header and metadata, in addition to its pipeline
     * entries.
     */
    private static final int CHANNEL_OVERHEAD_BYTES_MAX = 1024;

    /**
     * The maximum size of a KEEPALIVE frame. It is small because the server echoes the frame's data, but it leaves room
     * for a timestamp or a trace id.
     */
    private static final int KEEPALIVE_BYTES_MAX = 256;

    /** Frame types indexed by their 6-bit wire value; null for undefined values. */
    private static final @Nullable FrameType[] TYPES = types();

    private final UnsentBytes unsent;
    private final ClientLimits limits;
    private final ClientPortMetrics metrics;
    private boolean firstFrameSeen;

    /**
     * The stream id of the request-channel that RSocket has opened, or 0 if there is none. Confined to the event loop.
     */
    private int channel;

    /**
     * The stream id of the last request-channel that this filter passed to RSocket, whether or not RSocket then opened
     * the channel. Confined to the event loop.
     */
    private int admittedChannel;

    /** Whether the client has ended its side of the request-channel. Confined to the event loop. */
    private boolean requestsEnded;

    FrameGate(DuplexConnection source, UnsentBytes unsent, ClientLimits limits, ClientPortMetrics metrics) {
        super(source);
        this.unsent = unsent;
        this.limits = limits;
        this.metrics = metrics;
    }

    /**
     * Returns the incoming frames that pass the filter. Rejected frames need no release here, because the transport
     * releases every frame after delivering it.
     */
    @Override
    public Flux<ByteBuf> receive() {
        return source.receive().filter(this::admits);
    }

    @Override
    public void sendFrame(int streamId, ByteBuf frame) {
        unsent.queue(frame.readableBytes());
        source.sendFrame(streamId, BacklogBuffers.forQueueing(frame, alloc()));
    }

    private boolean admits(ByteBuf frame) {
        int size = frame.readableBytes();
        if (size < HEADER_BYTES) {
            return close("an RSocket frame must have at least " + HEADER_BYTES + " bytes, not " + size);
        }
        int typeAndFlags = frame.getUnsignedShort(frame.readerIndex() + 4);
        FrameType type = TYPES[typeAndFlags >>> FLAG_BITS];
        if (type == null) {
            return close("unknown RSocket frame type " + (typeAndFlags >>> FLAG_BITS));
        }
        if (!firstFrameSeen) {
            firstFrameSeen = true; // RSocket itself rejects a first frame that is not a SETUP
            return fits(size, HEADER_BYTES, limits.requestBytesMax(), "SETUP");
        }
        int streamId = frame.getInt(frame.readerIndex());
        if (type.isRequestType() && (streamId <= 0 || (streamId & 1) == 0)) {
            return close("a client's " + type + " must have a positive odd stream id, not " + streamId);
        }
        switch (type) {
            case REQUEST_RESPONSE:
                // The request size limit is enforced later, after parsing, because even an oversized write must consume
                // its cxid.
                return admitsRequest(frame, streamId, typeAndFlags, HEADER_BYTES, FRAME_BYTES_MAX);
            case REQUEST_STREAM:
                return admitsRequest(
                                frame, streamId, typeAndFlags, HEADER_BYTES + REQUEST_N_BYTES, limits.requestBytesMax())
                        && admitsFirstDemand(frame, streamId);
            case REQUEST_CHANNEL:
                return admitsChannel(frame, streamId, typeAndFlags);
            case REQUEST_FNF, METADATA_PUSH:
                // These frame types have no response in RSocket, so the client cannot be sent an error.
                metrics.droppedFrame();
                return false;
            case REQUEST_N:
                return fits(size, HEADER_BYTES + REQUEST_N_BYTES, limits.requestBytesMax(), "REQUEST_N");
            case CANCEL:
                return fits(size, HEADER_BYTES, limits.requestBytesMax(), "CANCEL");
            case KEEPALIVE:
                return fits(size, HEADER_BYTES + POSITION_BYTES, KEEPALIVE_BYTES_MAX, "KEEPALIVE");
            case ERROR:
                return fits(size, HEADER_BYTES + ERROR_CODE_BYTES, limits.requestBytesMax(), "ERROR")
                        && admitsError(streamId);
            case PAYLOAD:
                // A PAYLOAD outside the open request-channel must belong to a rejected request, so it is dropped.
                return isChannel(streamId) && !requestsEnded && admitsPayload(frame, typeAndFlags);
            case EXT:
                return false; // extension frames may be ignored
            default:
                return close("a client must not send " + type + " after its SETUP");
        }
    }

    /**
     * Validates the size and structure of a request frame, and answers an invalid frame with an error.
     *
     * @param before the offset of the metadata length in the frame
     */
    private boolean admitsRequest(ByteBuf frame, int streamId, int flags, int before, int bytesMax) {
        int size = frame.readableBytes();
        if (size > bytesMax) {
            return refuse(streamId, ErrorCode.TOO_LARGE, tooLarge(bytesMax, size));
        }
        String problem = validate(frame, flags, before);
        return problem == null || refuse(streamId, ErrorCode.MALFORMED, "the request " + problem);
    }

    /** Rejects a request-stream whose initial demand is not positive. RSocket would silently ignore such a request. */
    private boolean admitsFirstDemand(ByteBuf frame, int streamId) {
        int requestN = frame.getInt(frame.readerIndex() + HEADER_BYTES);
        return requestN > 0
                || refuse(
                        streamId,
                        ErrorCode.MALFORMED,
                        "the initial request n (the demand of a request-stream) must be positive, not " + requestN);
    }

    private boolean admitsChannel(ByteBuf frame, int streamId, int flags) {
        if (!admitsRequest(frame, streamId, flags, HEADER_BYTES + REQUEST_N_BYTES, channelBytesMax())) {
            return false;
        }
        int requestN = frame.getInt(frame.readerIndex() + HEADER_BYTES);
        if (requestN != Integer.MAX_VALUE) {
            return refuse(
                    streamId,
                    ErrorCode.MALFORMED,
                    "a request-channel must request unlimited responses: its initial request n must be "
                            + Integer.MAX_VALUE + ", not " + requestN);
        }
        if (channel != 0) {
            return refuse(
                    streamId,
                    ErrorCode.LIMIT_REACHED,
                    "this connection already has a request-channel; only one may be open at a time");
        }
        admittedChannel = streamId;
        requestsEnded = (flags & FrameHeaderCodec.FLAGS_C) != 0;
        return true;
    }

    /**
     * Validates a PAYLOAD frame of the open request-channel. An invalid frame closes the whole connection. This filter
     * cannot fail just the channel: if it sent an ERROR frame itself, the client would consider the channel closed
     * while the server's RSocket kept it open.
     */
    private boolean admitsPayload(ByteBuf frame, int flags) {
        String problem = (flags & (FrameHeaderCodec.FLAGS_N | FrameHeaderCodec.FLAGS_C)) == 0
                ? "must have the NEXT or the COMPLETE flag"
                : validate(frame, flags, HEADER_BYTES);
        requestsEnded = (flags & FrameHeaderCodec.FLAGS_C) != 0;
        return problem == null
                ? fits(frame.readableBytes(), HEADER_BYTES, channelBytesMax(), "PAYLOAD")
                : close("a PAYLOAD frame " + problem);
    }

    /**
     * Whether to pass an ERROR frame to RSocket. The frame is dropped if the client has already ended its side of the
     * request-channel, because RSocket would only log the error.
     */
    private boolean admitsError(int streamId) {
        boolean admitted = !(isChannel(streamId) && requestsEnded);
        requestsEnded |= isChannel(streamId);
        return admitted;
    }

    private boolean isChannel(int streamId) {
        return channel != 0 && streamId == channel;
    }

    private int channelBytesMax() {
        return Math.max(limits.requestBytesMax(), PipelineFormat.PAYLOAD_BYTES_MAX + CHANNEL_OVERHEAD_BYTES_MAX);
    }

    /** Called when RSocket has opened the request-channel that most recently passed this filter. */
    void onChannelOpened() {
        channel = admittedChannel;
    }

    /** Called when the channel has ended, so that the client may open another. */
    void channelClosed() {
        channel = 0;
    }

    private static @Nullable String validate(ByteBuf frame, int flags, int before) {
        int size = frame.readableBytes();
        if ((flags & FrameHeaderCodec.FLAGS_F) != 0) {
            return "is fragmented: send it without fragmentation";
        }
        boolean metadata = (flags & FrameHeaderCodec.FLAGS_M) != 0;
        int content = before + (metadata ? METADATA_LENGTH_BYTES : 0);
        return size < content || metadata && size < content + frame.getUnsignedMedium(frame.readerIndex() + before)
                ? "is truncated: it ends inside its metadata"
                : null;
    }

    static String tooLarge(int max, int size) {
        return "a request must have at most " + max + " bytes, not " + size;
    }

    /** The size of the frame that carried a request-response. */
    static int requestBytes(Payload request) {
        int content = request.sliceData().readableBytes();
        return request.hasMetadata()
                ? HEADER_BYTES + METADATA_LENGTH_BYTES + request.sliceMetadata().readableBytes() + content
                : HEADER_BYTES + content;
    }

    private boolean fits(int size, int min, int max, String type) {
        return size >= min && size <= max
                || close("a frame of type " + type + " must have " + min + ".." + max + " bytes, not " + size);
    }

    private boolean refuse(int streamId, ErrorCode code, String message) {
        metrics.refused(-1, code, message, 0);
        sendFrame(
                streamId,
                ErrorFrameCodec.encode(
                        alloc(), streamId, RequestRejectedException.of(RequestRejectedException.reply(code, message))));
        return false;
    }

    private boolean close(String why) {
        source.sendErrorAndClose(new ConnectionErrorException(why));
        return false;
    }

    private static @Nullable FrameType[] types() {
        @Nullable FrameType[] types = new @Nullable FrameType[64];
        for (FrameType type : FrameType.values()) {
            boolean onTheWire = type != FrameType.RESERVED && type.getEncodedType() < types.length;
            // NEXT, COMPLETE and NEXT_COMPLETE share PAYLOAD's value.
            if (onTheWire && types[type.getEncodedType()] == null) {
                types[type.getEncodedType()] = type;
            }
        }
        return types;
    }
}
