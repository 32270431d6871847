package io.fluxkeeper.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.netty.buffer.ByteBuf;
import io.rsocket.Payload;
import io.rsocket.util.ByteBufPayload;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * Serves a request-channel that carries many requests or responses in each payload ({@link PipelineFormat}). The
 * responses of one batch are sent together. Responses have no flow control, because {@link FrameGate} admits only
 * channels with unlimited demand. The limit on pending requests bounds the responses instead. Confined to the
 * connection's event loop.
 */
final class PipelineResponder extends Flux<Payload> implements Subscription, PendingRequest.ResponseSink, FrameFiller {
    /** The initial size of the response buffer. */
    private static final int BYTES_TYPICAL = 4 << 10;

    private static final int ENTRY_BYTES_MIN = PipelineFormat.NUMBER_BYTES + 1;

    private final ConnectionServices connection;
    private final RSocketRequestReader connectionReader;
    private final ClientRequestProcessor requests;
    private final Publisher<Payload> payloads;
    private final SharedStreamsResponder streams;
    private final boolean compositeMetadata;
    private @Nullable CoreSubscriber<? super Payload> subscriber;

    /** Responses that have not been sent yet. */
    private @Nullable ByteBuf buffered;

    private int unanswered;

    /** Decodes the pipeline's requests; null until the first payload has selected the encoding. */
    private @Nullable RSocketRequestReader pipelineReader;

    /** Whether a payload is being read. Reading ends with a flush, so no flush needs to be scheduled meanwhile. */
    private boolean reading;

    private boolean complete;
    private boolean closed;

    /**
     * Creates the responder of one request-channel.
     *
     * @param reader decodes the format that the client chose in its SETUP. Watch and observe streams always use that
     *     format, even if the pipeline's other requests use the compact encoding
     */
    PipelineResponder(
            ConnectionServices connection,
            RSocketRequestReader reader,
            ClientRequestProcessor requests,
            WatchStreamProcessor streams,
            Publisher<Payload> payloads,
            boolean compositeMetadata) {
        this.connection = connection;
        this.connectionReader = reader;
        this.requests = requests;
        this.payloads = payloads;
        this.compositeMetadata = compositeMetadata;
        this.streams = new SharedStreamsResponder(reader, streams, this);
    }

    /**
     * Starts reading the client's payloads. RSocket calls this method once, as soon as the channel opens. The first
     * payload arrives before this method returns.
     */
    @Override
    public void subscribe(CoreSubscriber<? super Payload> actual) {
        subscriber = actual;
        actual.onSubscribe(this);
        payloads.subscribe(new Requests());
    }

    /** Receives the client's payloads. */
    private final class Requests implements CoreSubscriber<Payload> {
        @Override
        public void onSubscribe(Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(Payload payload) {
            long start = System.nanoTime();
            reading = true;
            try {
                readPayload(payload, start);
            } catch (MalformedRequestException malformed) {
                fail(connection.refuse(null, malformed, FrameGate.requestBytes(payload), start));
            } finally {
                reading = false;
                payload.release();
            }
            flushOrComplete();
        }

        /**
         * Called on a client error, or when the channel or connection ends. RSocket then also cancels the responses.
         */
        @Override
        public void onError(Throwable error) {
            // cancel() does the cleanup.
        }

        /** Called when the client has sent its last request. The channel ends after the last response. */
        @Override
        public void onComplete() {
            complete = true;
            flushOrComplete();
        }
    }

    private void readPayload(Payload payload, long startNanos) throws MalformedRequestException {
        RSocketRequestReader reader = pipelineReader == null ? connectionReader.ofPipeline(payload) : pipelineReader;
        pipelineReader = reader;
        ByteBuf entries = payload.sliceData();
        validateFraming(entries);
        ByteBuf traces = compositeMetadata ? TraceMetadata.ofPipeline(payload) : null;
        while (entries.isReadable()) {
            int length = entries.readUnsignedMedium();
            int number = entries.readInt();
            ByteBuf entry = entries.readSlice(length - PipelineFormat.NUMBER_BYTES);
            if (SharedStreamsResponder.isStreamEntry(entry)) {
                streams.handle(number, entry, length, startNanos);
            } else {
                // Submit new watches first, so that each watch sees the writes that were sent after it.
                streams.submitOpened();
                String trace = traces == null ? null : TraceMetadata.next(traces, number);
                submit(reader, number, entry, length, startNanos, trace);
            }
        }
        streams.submitOpened();
    }

    /**
     * Validates the framing of a whole payload before its first request is executed, so that a malformed payload has no
     * effect.
     */
    private static void validateFraming(ByteBuf entries) throws MalformedRequestException {
        int size = entries.readableBytes();
        if (size > PipelineFormat.PAYLOAD_BYTES_MAX) {
            throw new MalformedRequestException(
                    ErrorCode.TOO_LARGE,
                    "a pipeline payload must have at most " + PipelineFormat.PAYLOAD_BYTES_MAX + " bytes, not " + size);
        }
        int end = entries.writerIndex();
        for (int at = entries.readerIndex(); at < end; ) {
            int length = end - at < PipelineFormat.LENGTH_BYTES ? -1 : entries.getUnsignedMedium(at);
            at += PipelineFormat.LENGTH_BYTES + length;
            if (length < ENTRY_BYTES_MIN || at > end) {
                throw new MalformedRequestException(
                        ErrorCode.MALFORMED,
                        "a pipeline payload must be a list of entries: length (3 bytes), request number (4 bytes), route tag, data");
            }
        }
    }

    private void submit(
            RSocketRequestReader reader,
            int number,
            ByteBuf request,
            int size,
            long startNanos,
            @Nullable String trace) {
        unanswered++;
        try {
            requests.handle(reader, RouteTable.readTag(request), size, request, startNanos, trace, this, number);
        } catch (MalformedRequestException malformed) {
            answered(number, connection.refuse(null, malformed, size, startNanos));
        }
    }

    @Override
    public boolean isCancelled() {
        return closed;
    }

    @Override
    public void answered(int number, ServerReply answer) {
        if (closed) {
            return;
        }
        unanswered--;
        append(number, answer);
    }

    /** Appends an item of a stream. */
    void item(int number, WatchItem item) {
        if (!closed) {
            append(number, item);
        }
    }

    /**
     * Ends the stream with this number.
     *
     * @param why the error, or null if the stream is complete or the client cancelled it
     */
    void ended(int number, ServerReply.@Nullable Refused why) {
        if (!closed) {
            append(number, why);
        }
    }

    private void append(int number, @Nullable Object message) {
        ByteBuf out = buffered == null ? begin() : buffered;
        int start = out.writerIndex();
        boolean written = false;
        try {
            out.writeMedium(0).writeInt(number);
            write(message, out);
            written = true;
        } finally {
            if (!written) {
                out.writerIndex(start); // drop the partial entry and keep the earlier ones
            }
        }
        out.setMedium(start, out.writerIndex() - start - PipelineFormat.LENGTH_BYTES);
        if (out.readableBytes() > PipelineFormat.PAYLOAD_BYTES_MAX) {
            splitAt(start, out);
        }
    }

    private ByteBuf begin() {
        connection.beginFrame(this);
        ByteBuf begun = connection.channel.alloc().ioBuffer(BYTES_TYPICAL);
        buffered = begun;
        if (!reading) {
            connection.outbox.flushLater(this::flushOrComplete);
        }
        return begun;
    }

    /**
     * Writes the status and the body of an entry.
     *
     * @param message null for a response without data
     */
    private void write(@Nullable Object message, ByteBuf out) {
        if (message instanceof ServerReply.Refused refused) {
            out.writeInt(refused.code().wireCode());
            out.writeCharSequence(ApiCodec.writeError(refused), UTF_8);
            return;
        }
        out.writeInt(PipelineFormat.ANSWERED);
        if (message instanceof WatchItem item) {
            connection.encoder.encodeSharedTo(out, item, connection.codec);
        } else if (message != null) {
            connection.encoder.encodeTo(
                    out, message, Objects.requireNonNull(pipelineReader).codec());
        }
    }

    /**
     * Sends an oversized buffer as two payloads. The second payload holds only the last response, which begins at
     * {@code start}.
     */
    private void splitAt(int start, ByteBuf out) {
        buffered = null;
        if (start > 0) {
            emit(out.readRetainedSlice(start));
        }
        emit(out);
    }

    @Override
    public void flush() {
        ByteBuf out = buffered;
        buffered = null;
        if (out != null) {
            emit(out);
        }
    }

    private void flushOrComplete() {
        flush();
        CoreSubscriber<? super Payload> actual = subscriber;
        if (complete && unanswered == 0 && !closed && actual != null) {
            end();
            actual.onComplete();
        }
    }

    private void emit(ByteBuf answers) {
        CoreSubscriber<? super Payload> actual = subscriber;
        if (actual == null) {
            answers.release();
        } else {
            actual.onNext(ByteBufPayload.create(answers));
        }
    }

    /**
     * Ends the channel with an error after an invalid payload. The requests in such a payload cannot be identified, so
     * they cannot be rejected individually.
     */
    private void fail(ServerReply.Refused why) {
        CoreSubscriber<? super Payload> actual = subscriber;
        if (!closed && actual != null) {
            end();
            actual.onError(RequestRejectedException.of(why));
        }
    }

    private void end() {
        closed = true;
        streams.cancelAll();
        if (buffered != null) {
            buffered.release();
            buffered = null;
        }
        connection.pipelineClosed();
    }

    @Override
    public void request(long n) {
        // Nothing to do: a request-channel is accepted only if its initial demand is unlimited.
    }

    /** Drops the responses. The requests are still executed, and count as pending until the replica replies. */
    @Override
    public void cancel() {
        connection.onLoop(() -> {
            if (!closed) {
                end();
            }
        });
    }
}
