package io.fluxkeeper.core.protocol;

/**
 * The wire format of the pipeline: a request-channel whose payloads batch many requests or responses. With one frame
 * per request, client and server would spend more on framing than on the content.
 *
 * <p>A payload is a sequence of entries with no separators. All numbers are big-endian.
 *
 * <pre>
 * request   length (3 bytes, of what follows)  number (4)  tag (1 + n)  data
 * response  length (3 bytes, of what follows)  number (4)  code (4)     data
 * </pre>
 *
 * The client chooses the number, and the response echoes it. The tag is the route, encoded as in routing metadata: its
 * length, then its name. The code is {@link #ANSWERED}, or an error code followed by the data of an ERROR frame.
 *
 * <p>Streams share the channel. {@link #STREAM} opens one. Each item is sent as a response with the stream's number.
 * Items use the connection's format (JSON or CBOR), even if requests use the compact format. An error ends the stream.
 * {@link #STREAM_REQUEST} requests more items and has no response. {@link #STREAM_CANCEL} is answered by a final, empty
 * response with the stream's number.
 *
 * <pre>
 * stream          initial demand (4)  tag of the route (1 + n)  data
 * stream.request  items (4)
 * stream.cancel
 * </pre>
 *
 * <p>A payload's composite metadata may have a {@link #TRACES} entry. For each traced request, in request order, it
 * holds the request's number (4 bytes) and its {@link TraceParent}.
 */
public final class PipelineFormat {
    /** The route of a channel whose data uses the connection's format. */
    public static final String ROUTE = "pipeline";

    /** The route of a channel whose data uses {@link CompactCodec}. */
    public static final String COMPACT_ROUTE = "pipeline.compact";

    /**
     * The maximum size of a payload. A payload may exceed this size only if it holds a single response. If a request
     * exceeds this size, the client sends it on the request's own route instead of the pipeline.
     */
    public static final int PAYLOAD_BYTES_MAX = 64 << 10;

    public static final int LENGTH_BYTES = 3;

    public static final int NUMBER_BYTES = 4;

    /** The size of a response's code. */
    public static final int CODE_BYTES = 4;

    /** The code of a successful response. */
    public static final int ANSWERED = 0;

    /** The tag that opens a stream. It is also the prefix of the other stream tags. */
    public static final String STREAM = "stream";

    public static final String STREAM_REQUEST = "stream.request";

    public static final String STREAM_CANCEL = "stream.cancel";

    /** The metadata entry that maps requests to traces. */
    public static final String TRACES = "fluxkeeper/traces";

    /**
     * The maximum number of traced requests per payload. With this limit, the trace metadata fits in a frame even at
     * the smallest configurable frame size.
     */
    public static final int TRACES_MAX = 16;

    /**
     * The empty metadata entry with which a request-stream of {@code watch} or {@code observe} accepts several items per payload, in
     * the encoding of {@link CompactCodec}.
     */
    public static final String ITEM_BATCHES = "fluxkeeper/batches";

    private PipelineFormat() {}
}
