package io.fluxkeeper.client.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.TraceParent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.util.ByteBufPayload;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Sinks;

/**
 * Sends frequent requests in batches, many per payload ({@link PipelineFormat}). Requests made in one event loop
 * iteration are flushed together at its end. The first request opens the channel. Confined to the client's event loop
 * unless stated otherwise.
 */
final class PipelineRequester implements CoreSubscriber<Payload> {
    private static final Logger LOG = LoggerFactory.getLogger(PipelineRequester.class);

    /** Initial size of the batch buffer, which grows when needed. */
    private static final int BYTES_USUAL = 4 << 10;

    private static final int TRACES_BYTES_MAX =
            PipelineFormat.TRACES_MAX * (PipelineFormat.NUMBER_BYTES + TraceParent.LENGTH);

    private static final int ANSWER_BYTES_MIN =
            PipelineFormat.LENGTH_BYTES + PipelineFormat.NUMBER_BYTES + PipelineFormat.CODE_BYTES;

    /**
     * Routes that bypass the pipeline although they have a compact encoding, because they are too rare to gain from
     * batching. {@code znode.children} must also be cancellable, because the peer may keep a point-in-time
     * view for the listing. The compact reply of {@code acl.get} lacks the znode's kind.
     */
    private static final Set<Routes.Route<?, ?>> SEPARATE = Set.of(
            Routes.SESSION_HEARTBEAT, Routes.SESSION_CLOSE, Routes.ZNODE_CHILDREN, Routes.ZNODE_UNPIN, Routes.ACL_GET);

    /** The routes that use the pipeline, mapped to their encoded tags. */
    private static final Map<String, byte[]> TAGS = CompactCodec.FIXED.stream()
            .filter(route -> !SEPARATE.contains(route))
            .map(Routes.Route::name)
            .collect(Collectors.toMap(name -> name, RouteMetadata::tag));

    /**
     * The maximum number of in-flight requests. A client's pending-call limits are lower, but they do not count
     * cancelled requests. This maximum is therefore reached only when cancelled requests pile up at an unresponsive
     * peer.
     */
    private static final int IN_FLIGHT_MAX = 65_536;

    private final Link link;
    private final RSocket rsocket;

    /**
     * In-flight requests by number, including cancelled ones. At {@link #IN_FLIGHT_MAX}, further requests are sent
     * separately.
     */
    private final IntObjectMap<Exchange<?>> inFlight = new IntObjectHashMap<>();

    private final SharedStreamsRequester streams;

    private final Sinks.Many<Payload> payloads = Sinks.unsafe().many().unicast().onBackpressureBuffer();

    private @Nullable ByteBuf batch;

    /** The trace contexts of the requests in the current batch; null if there are none. */
    private @Nullable ByteBuf traces;

    private int lastNumber;
    private boolean opened;

    /**
     * Whether the peer has granted unlimited credit, which the peer does when it receives the first payload. Until
     * then, further requests bypass the pipeline. Otherwise a request could wait here for credit while a later request,
     * sent separately, reached the peer first.
     */
    private boolean granted;

    /** Why the pipeline has ended; null while it is usable. */
    private @Nullable Throwable end;

    PipelineRequester(Link link, RSocket rsocket) {
        this.link = link;
        this.rsocket = rsocket;
        this.streams = new SharedStreamsRequester(link, this);
    }

    SharedStreamsRequester streams() {
        return streams;
    }

    /**
     * Whether the pipeline is open and has credit. A request added now does not wait for credit, so a later request
     * that bypasses the pipeline cannot overtake it.
     */
    boolean isReady() {
        return granted && end == null;
    }

    /** Opens the channel, if it is not open. */
    void open() {
        if (!opened && end == null) {
            open(link.loop().buffers().buffer(0), null);
        }
    }

    /**
     * Starts an entry for a shared stream. The pipeline must be ready.
     *
     * @param length the number of bytes that the caller writes immediately after the tag
     */
    ByteBuf begin(int number, byte[] tag, int length) {
        int size = PipelineFormat.NUMBER_BYTES + tag.length + length;
        if (batch != null
                && batch.readableBytes() + PipelineFormat.LENGTH_BYTES + size > PipelineFormat.PAYLOAD_BYTES_MAX) {
            flush();
        }
        ByteBuf out = batch == null ? begin() : batch;
        return out.writeMedium(size).writeInt(number).writeBytes(tag);
    }

    /**
     * Adds a request to the batch. Returns null if the request must be sent separately because of its route or size, or
     * because the peer is not ready.
     *
     * <p>Also returns null after the pipeline has ended. The separate request then fails when the connection closes.
     * Failing the request here would make reads retry in a busy loop.
     */
    <R> @Nullable Exchange<R> request(
            Routes.Route<?, R> route, ClientRequest request, int attempt, ReplyHandler<? super R> handler) {
        byte[] tag = TAGS.get(route.name());
        String traceParent = handler.traceParent();
        if (traceParent != null && traces != null && traces.readableBytes() >= TRACES_BYTES_MAX) {
            flush();
        }
        if (tag == null
                || end != null
                || opened && !granted
                || inFlight.size() >= IN_FLIGHT_MAX
                || dataBytes(request) > PipelineFormat.PAYLOAD_BYTES_MAX
                || !addToBatch(tag, route, request)) {
            return null;
        }
        if (traceParent != null) {
            add(traceParent);
        }
        Exchange<R> exchange = new Exchange<>(link, route, attempt, handler);
        inFlight.put(lastNumber, exchange);
        return exchange;
    }

    /**
     * Returns the size of the request's znode data, or 0 if it has none. This lets the caller detect a request that is
     * too large for a batch without encoding it first.
     */
    private static int dataBytes(ClientRequest request) {
        if (request instanceof ClientRequest.Multi multi
                && multi.operations().get(0) instanceof RecipeOperation.Put put) {
            return put.data() == null ? 0 : put.data().length;
        }
        byte[] data = request instanceof ClientRequest.SetData set
                ? set.data()
                : request instanceof ClientRequest.Create create ? create.data() : null;
        return data == null ? 0 : data.length;
    }

    /** Records the trace context of the request added last. */
    private void add(String traceParent) {
        ByteBuf out = traces == null ? link.loop().buffers().buffer(TRACES_BYTES_MAX) : traces;
        traces = out;
        out.writeInt(lastNumber).writeCharSequence(traceParent, US_ASCII);
    }

    /**
     * Appends a request to the batch, and flushes first if the batch is full.
     *
     * @return false if the request was not added and must be sent separately
     */
    private boolean addToBatch(byte[] tag, Routes.Route<?, ?> route, ClientRequest request) {
        ByteBuf out = batch == null ? begin() : batch;
        int start = out.writerIndex();
        write(tag, route, request, out);
        int length = out.writerIndex() - start;
        out.setMedium(start, length - PipelineFormat.LENGTH_BYTES);
        if (out.writerIndex() <= PipelineFormat.PAYLOAD_BYTES_MAX) {
            return true;
        }
        byte[] last = ByteBufUtil.getBytes(out, start, Math.min(length, PipelineFormat.PAYLOAD_BYTES_MAX));
        out.writerIndex(start);
        flush();
        boolean fits = length == last.length && (granted || !opened);
        if (fits) {
            begin().writeBytes(last);
        }
        return fits;
    }

    private void write(byte[] tag, Routes.Route<?, ?> route, ClientRequest request, ByteBuf out) {
        int start = out.writerIndex();
        boolean written = false;
        try {
            out.writeMedium(0).writeInt(nextNumber()).writeBytes(tag);
            CompactCodec.INSTANCE.write(request, new ByteBufOutputStream(out));
            written = true;
        } catch (IOException impossible) {
            throw Link.encodingError(route, impossible);
        } finally {
            if (!written) {
                out.writerIndex(start); // discard the partial entry and keep the earlier ones
            }
        }
    }

    /** Returns the next request number, which is never negative: negative numbers identify streams. */
    private int nextNumber() {
        lastNumber = lastNumber + 1 & Integer.MAX_VALUE;
        return lastNumber;
    }

    private ByteBuf begin() {
        ByteBuf begun = link.loop().buffers().buffer(BYTES_USUAL);
        batch = begun;
        link.loop().execute(this::flush);
        return begun;
    }

    /** Sends the current batch. */
    void flush() {
        ByteBuf data = batch;
        ByteBuf traced = traces;
        batch = null;
        traces = null;
        if (data == null) {
            return;
        }
        if (end != null || !data.isReadable()) {
            data.release();
            if (traced != null) {
                traced.release();
            }
        } else if (!opened) {
            open(data, traced);
        } else if (traced == null) {
            emit(ByteBufPayload.create(data));
        } else {
            emit(ByteBufPayload.create(data, RouteMetadata.with(Unpooled.EMPTY_BUFFER, PipelineFormat.TRACES, traced)));
        }
    }

    private void open(ByteBuf firstEntries, @Nullable ByteBuf traced) {
        opened = true;
        rsocket.requestChannel(payloads.asFlux().doOnRequest(this::granted)).subscribe(this);
        ByteBuf route = RouteMetadata.of(PipelineFormat.COMPACT_ROUTE);
        emit(ByteBufPayload.create(
                firstEntries, traced == null ? route : RouteMetadata.with(route, PipelineFormat.TRACES, traced)));
    }

    private void granted(long payloadsMore) {
        if (!granted && payloadsMore >= Integer.MAX_VALUE) {
            granted = true;
            link.loop().execute(streams::sendWaiting);
        }
    }

    /**
     * Hands a payload to RSocket, and ends the pipeline if that fails. RSocket stops accepting payloads when the
     * connection has ended or the peer accepts no more requests.
     */
    private void emit(Payload payload) {
        if (payloads.tryEmitNext(payload).isFailure()) {
            payload.release();
            end(new IllegalStateException("the peer no longer accepts requests"), false);
        }
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Payload payload) {
        try {
            dispatchAll(payload);
        } finally {
            payload.release();
        }
    }

    private void dispatchAll(Payload payload) {
        byte[] bytes = link.bytesOf(payload);
        ByteBuf entries = payload.sliceData();
        int first = entries.readerIndex();
        while (entries.isReadable() && !link.isClosed()) {
            int length = entries.readableBytes() < ANSWER_BYTES_MIN ? 0 : entries.readUnsignedMedium();
            int dataLength = length - PipelineFormat.NUMBER_BYTES - PipelineFormat.CODE_BYTES;
            boolean whole = dataLength >= 0 && length <= entries.readableBytes();
            if (!whole
                    || !dispatch(
                            entries.readInt(), entries.readInt(), bytes, entries.readerIndex() - first, dataLength)) {
                end(
                        new IllegalStateException("protocol violation: the peer sent a malformed response or a response"
                                + " to an unknown request"),
                        true);
                return;
            }
            entries.skipBytes(dataLength);
        }
    }

    /** Delivers a response. Returns false if no request or stream has that number. */
    private boolean dispatch(int number, int code, byte[] bytes, int offset, int length) {
        if (SharedStreamsRequester.isStream(number)) {
            return streams.dispatch(number, code, bytes, offset, length);
        }
        Exchange<?> exchange = inFlight.remove(number);
        if (exchange != null) {
            dispatch(exchange, code, bytes, offset, length);
        }
        return exchange != null;
    }

    private static void dispatch(Exchange<?> exchange, int code, byte[] bytes, int offset, int length) {
        guarded(() -> {
            if (code == PipelineFormat.ANSWERED) {
                exchange.replied(CompactCodec.INSTANCE, bytes, offset, length);
            } else {
                exchange.refused(ApiCodec.readError(new String(bytes, offset, length, UTF_8)));
            }
        });
    }

    /** Ends the pipeline. After a connection loss, RSocket may call this on any thread, even during a send. */
    @Override
    public void onError(Throwable error) {
        end(error, StreamErrors.isViolation(error));
    }

    /** Treats completion as a protocol violation, because a Fluxkeeper peer never completes the pipeline. */
    @Override
    public void onComplete() {
        end(
                new IllegalStateException(
                        "the peer unexpectedly closed the request channel " + PipelineFormat.COMPACT_ROUTE),
                true);
    }

    /** Fails the in-flight requests and closes the connection, which is useless without its pipeline. */
    private void end(Throwable why, boolean violation) {
        link.loop().execute(() -> {
            if (end != null) {
                return;
            }
            end = why;
            if (violation) {
                link.violated(why);
            } else {
                link.close();
            }
            List<Exchange<?>> lost = List.copyOf(inFlight.values());
            inFlight.clear();
            lost.forEach(exchange -> guarded(() -> exchange.lost(why)));
        });
    }

    /** Runs a subscriber's callback and logs any exception, so that other subscribers still get their responses. */
    private static void guarded(Runnable signal) {
        try {
            signal.run();
        } catch (RuntimeException thrown) {
            LOG.error("a subscriber threw an exception while handling a response", thrown);
        }
    }
}
