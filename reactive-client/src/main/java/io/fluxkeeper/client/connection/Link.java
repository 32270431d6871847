package io.fluxkeeper.client.connection;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.exceptions.ConnectionCloseException;
import io.rsocket.util.ByteBufPayload;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one peer. Requests are sent in call order. Confined to the client's event loop; events from other
 * threads, such as a keep-alive timeout, are handed to the loop.
 */
public final class Link {
    static final ApiCodec CODEC = ApiCodec.of(ApiCodec.Format.CBOR);

    /** Initial size of a request's buffer, which grows when needed. */
    private static final int REQUEST_BYTES_USUAL = 256;

    /**
     * The number of bytes reserved within the message size limit for frame headers and metadata, and for a retry whose
     * updated fields encode to more bytes.
     */
    private static final int HEADROOM_BYTES = 1_024;

    /**
     * No peer accepts a request larger than this. The client rejects such a request without sending it, because the
     * peer would not respond.
     */
    private static final int REQUEST_BYTES_MAX = ApiCodec.MESSAGE_BYTES_MAX - HEADROOM_BYTES;

    /**
     * The maximum number of dedicated RSocket streams per connection. Every server version accepts this many. Further
     * streams share the pipeline.
     */
    static final int OWN_STREAMS_MAX = 1_000;

    private final Address address;
    private final List<X509Certificate> serverChain;
    private final RSocket rsocket;
    private final ClientLoop loop;
    private final PipelineRequester pipeline;

    /** Buffer for the response being decoded. Reused, because responses are decoded one at a time. */
    private byte[] scratch = new byte[1024];

    private int ownStreams;
    private boolean closed;
    private @Nullable Throwable violation;

    Link(Address address, RSocket rsocket, ClientLoop loop, List<X509Certificate> serverChain) {
        this.address = address;
        this.serverChain = serverChain;
        this.rsocket = rsocket;
        this.loop = loop;
        this.pipeline = new PipelineRequester(this, rsocket);
    }

    public Address address() {
        return address;
    }

    /** The certificates that the peer has presented; empty without TLS. */
    public List<X509Certificate> serverChain() {
        return serverChain;
    }

    /**
     * Sends a request that has a single response.
     *
     * @param attempt 1 for the first attempt, or 0 if the request is never retried; passed back to the handler
     * @throws BadRequestException on the first attempt, if the request is too large for any peer; nothing is sent
     */
    public <R> Exchange<R> request(
            Routes.Route<?, R> route, ClientRequest request, int attempt, ReplyHandler<? super R> handler) {
        Exchange<R> pipelined = pipeline.request(route, request, attempt, handler);
        return pipelined != null ? pipelined : requestSeparately(route, request, attempt, handler);
    }

    private <R> Exchange<R> requestSeparately(
            Routes.Route<?, R> route, ClientRequest request, int attempt, ReplyHandler<? super R> handler) {
        Payload payload =
                encode(route, request, attempt <= 1 ? REQUEST_BYTES_MAX : Integer.MAX_VALUE, handler.traceParent());
        SingleExchange<R> exchange = new SingleExchange<>(this, route, attempt, handler);
        pipeline.flush();
        rsocket.requestResponse(payload).subscribe(exchange);
        return exchange;
    }

    /**
     * Opens a stream with an initial credit of {@code demand} items.
     *
     * @throws BadRequestException if the request is too large, as in {@link #request}
     */
    public <R> ItemStream<R> stream(
            Routes.Route<?, R> route,
            ClientRequest.StreamRequest request,
            int demand,
            StreamHandler<? super R> handler) {
        Payload payload = encode(route, request, REQUEST_BYTES_MAX, null);
        if (ownStreams >= OWN_STREAMS_MAX / 2) {
            pipeline.open(); // open the pipeline early, so that it is ready when dedicated streams run out
        }
        if (ownStreams >= OWN_STREAMS_MAX) {
            ItemStream<R> shared = pipeline.streams().open(route, request, payload.sliceData(), demand, handler);
            if (shared != null) {
                payload.release();
                return shared;
            }
        }
        return dedicated(route, payload, demand, handler);
    }

    /**
     * Like {@link #stream}, but prefers the pipeline, because a lock's stream is short-lived.
     *
     * @return null if no stream can be opened now
     */
    public <R> @Nullable ItemStream<R> recipeStream(
            Routes.Route<?, R> route, RecipeRequest request, int demand, StreamHandler<? super R> handler) {
        Payload payload = encode(route, request, REQUEST_BYTES_MAX, null);
        if (!pipeline.isReady()) {
            pipeline.flush();
            pipeline.open();
        }
        ItemStream<R> shared = pipeline.streams().open(route, request, payload.sliceData(), demand, handler);
        if (shared != null || ownStreams >= OWN_STREAMS_MAX) {
            payload.release();
            return shared;
        }
        return dedicated(route, payload, demand, handler);
    }

    private <R> ItemStream<R> dedicated(
            Routes.Route<?, R> route, Payload payload, int demand, StreamHandler<? super R> handler) {
        DedicatedStreamRequester<R> stream = new DedicatedStreamRequester<>(this, route, demand, handler);
        ownStreams++;
        pipeline.flush();
        rsocket.requestStream(payload).subscribe(stream);
        return stream;
    }

    void ownStreamEnded() {
        ownStreams--;
    }

    /** Runs the task on the loop when this connection has ended, with the reason that the peer gave, if any. */
    public void whenClosed(Consumer<@Nullable String> task) {
        rsocket.onClose()
                .subscribe(
                        done -> {},
                        failed -> loop.execute(() ->
                                task.accept(failed instanceof ConnectionCloseException ? failed.getMessage() : null)),
                        () -> loop.execute(() -> task.accept(null)));
    }

    /** Closes the connection. In-flight requests are notified that it was lost. */
    public void close() {
        closed = true;
        rsocket.dispose();
    }

    /** The peer's protocol violation, or the reason the peer gave for closing the connection; otherwise null. */
    public @Nullable Throwable violation() {
        return violation;
    }

    ClientLoop loop() {
        return loop;
    }

    /** Closes the connection after a protocol violation, because nothing on it can be trusted any more. */
    void violated(Throwable how) {
        violation = how;
        close();
    }

    /** Whether this side has closed the connection; anything that still arrives is ignored. */
    boolean isClosed() {
        return closed;
    }

    /**
     * Copies the payload's data to the start of a reused buffer, and returns that buffer. The next payload overwrites
     * the contents.
     */
    byte[] bytesOf(Payload payload) {
        ByteBuf data = payload.sliceData();
        int length = data.readableBytes();
        if (length > scratch.length) {
            scratch = new byte[Math.max(length, scratch.length * 2)];
        }
        data.readBytes(scratch, 0, length);
        return scratch;
    }

    private Payload encode(
            Routes.Route<?, ?> route, ClientRequest request, int bytesMax, @Nullable String traceParent) {
        ByteBuf data = loop.buffers().buffer(REQUEST_BYTES_USUAL);
        boolean written = false;
        try {
            CODEC.write(request, new ByteBufOutputStream(data));
            written = true;
        } catch (IOException impossible) {
            throw encodingError(route, impossible);
        } finally {
            if (!written) {
                data.release();
            }
        }
        int length = data.readableBytes();
        if (length > bytesMax) {
            data.release();
            throw new BadRequestException(
                    ErrorCode.TOO_LARGE,
                    "a " + route.name() + " request of " + length + " bytes was not sent: the maximum request size is "
                            + bytesMax,
                    null);
        }
        return ByteBufPayload.create(
                data,
                traceParent == null ? RouteMetadata.of(route.name()) : RouteMetadata.of(route.name(), traceParent));
    }

    /**
     * Returns the error for a request that cannot be encoded. Writing to memory cannot fail, so an {@code IOException}
     * means that the request contains invalid Unicode.
     */
    static BadRequestException encodingError(Routes.Route<?, ?> route, IOException why) {
        return new BadRequestException(
                ErrorCode.BAD_ARGUMENTS, "a " + route.name() + " request cannot be encoded: " + why.getMessage(), null);
    }
}
