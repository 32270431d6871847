package io.fluxkeeper.core.protocol;

/**
 * The pipeline: a request-channel whose payloads carry many requests, and many answers. A frame of its own for each
 * costs both ends more than what is in it.
 *
 * <p>A payload is a list of entries without anything between them; all numbers are big-endian.
 *
 * <pre>
 * request  length (3 bytes, of what follows)  number (4)  tag (1 + n)  data
 * answer   length (3 bytes, of what follows)  number (4)  code (4)     data
 * </pre>
 *
 * The number is the requester's own, given back with the answer. The tag is the route, as in routing metadata: its
 * length, then its name. The code is {@link #ANSWERED}, or an error's with the data of an ERROR frame.
 *
 * <p>Streams share the channel. {@link #STREAM} opens one; each of its items is an answer under its number, whose data
 * have the form of the connection, also where requests are compact; an error ends it. {@link #STREAM_REQUEST} asks for
 * more, and has no answer of its own; {@link #STREAM_CANCEL} is answered by the last one under that number, without data.
 *
 * <pre>
 * stream          items wanted at first (4)  tag of the route (1 + n)  data
 * stream.request  items (4)
 * stream.cancel
 * </pre>
 *
 * <p>A payload's composite metadata may have the entry {@link #TRACES}: the number of a request (4 bytes) and its {@link
 * TraceParent}, for each that belongs to a trace, in the order of the requests. Peers of earlier versions pass it over.
 */
public final class PipelineFormat {
    /** The route of the channel itself: data have the form of the connection. */
    public static final String ROUTE = "pipeline";

    /** The route of a channel whose data have the form of {@link CompactCodec}. */
    public static final String COMPACT_ROUTE = "pipeline.compact";

    /** Most bytes of a payload, except of one that holds a single answer. What is longer goes by its own route. */
    public static final int PAYLOAD_BYTES_MAX = 64 << 10;

    public static final int LENGTH_BYTES = 3;

    public static final int NUMBER_BYTES = 4;

    /** Of an answer. */
    public static final int CODE_BYTES = 4;

    /** The code of a reply that is no error. */
    public static final int ANSWERED = 0;

    /** The tag that opens a stream. All tags that concern streams begin with it. */
    public static final String STREAM = "stream";

    public static final String STREAM_REQUEST = "stream.request";

    public static final String STREAM_CANCEL = "stream.cancel";

    /** The entry of the metadata that says which requests belong to traces. */
    public static final String TRACES = "fluxkeeper/traces";

    /** Most of them in a payload: the smallest frame that a peer may be told to take has room for them. */
    public static final int TRACES_MAX = 16;

    private PipelineFormat() {}
}
