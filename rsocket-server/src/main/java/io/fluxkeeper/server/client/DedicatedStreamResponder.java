package io.fluxkeeper.server.client;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.netty.buffer.ByteBuf;
import io.rsocket.Payload;
import io.rsocket.util.ByteBufPayload;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;

/**
 * Publishes the items of a watch on a dedicated RSocket stream, which also carries the watch's demand. If the client accepts
 * {@linkplain PipelineFormat#ITEM_BATCHES batches}, consecutive items share a payload. Demand still counts items, so RSocket sees at
 * most as many payloads as were requested.
 */
final class DedicatedStreamResponder extends Flux<Payload> implements Subscription, WatchStream.Watcher, FrameFiller {
    /** The heap that RSocket uses per stream. */
    private static final int STREAM_BYTES = 400;

    private final ConnectionServices connection;
    private final WatchStream watch;
    private final boolean batched;

    /** Encoded items that have not been sent yet. */
    private @Nullable ByteBuf batch;

    private @Nullable CoreSubscriber<? super Payload> subscriber;

    DedicatedStreamResponder(
            ConnectionServices connection,
            WatchStreamProcessor processor,
            RouteTable.RouteEntry route,
            ClientRequest.StreamRequest request,
            boolean batched,
            long startNanos) {
        this.connection = connection;
        this.batched = batched;
        this.watch = new WatchStream(processor, route, request, startNanos, this, 0);
    }

    /**
     * RSocket calls this method once. The watch must start before {@code onSubscribe} is called, because RSocket
     * requests the first items from inside that call.
     */
    @Override
    public void subscribe(CoreSubscriber<? super Payload> actual) {
        if (subscriber != null) {
            Operators.error(actual, new IllegalStateException("a watch must be subscribed to only once"));
            return;
        }
        subscriber = actual;
        ServerReply.Refused refused = watch.start();
        actual.onSubscribe(this);
        if (refused != null) {
            actual.onError(RequestRejectedException.of(refused));
        } else {
            watch.submitWrite();
        }
    }

    @Override
    public void request(long items) {
        if (items > 0) {
            watch.demand(items);
        }
    }

    @Override
    public void cancel() {
        connection.onLoop(watch::cancel);
    }

    @Override
    public void next(int number, WatchItem item) {
        BinaryWriter compact = batched ? connection.encoder.encodeCompact(item) : null;
        if (compact != null) {
            append(compact);
        } else {
            connection.flush(); // earlier responses must go out first
            send(connection.encodeShared(item));
        }
    }

    private void append(BinaryWriter encoded) {
        ByteBuf out = batch;
        if (out == null || out.readableBytes() + encoded.size() > PipelineFormat.PAYLOAD_BYTES_MAX) {
            connection.beginFrame(this);
            connection.outbox.flushLater(this::flush);
            out = connection.channel.alloc().ioBuffer(encoded.size());
            batch = out;
        }
        out.writeBytes(encoded.array(), 0, encoded.size());
    }

    @Override
    public void flush() {
        ByteBuf items = batch;
        if (items != null) {
            batch = null;
            send(ByteBufPayload.create(items));
        }
    }

    /** RSocket releases the payload, even if the stream has been cancelled. */
    private void send(Payload payload) {
        Objects.requireNonNull(subscriber).onNext(payload);
    }

    @Override
    public void ended(int number, ServerReply.@Nullable Refused why) {
        CoreSubscriber<? super Payload> actual = subscriber;
        if (actual != null) {
            connection.flush();
            if (why == null) {
                actual.onComplete();
            } else {
                actual.onError(RequestRejectedException.of(why));
            }
        }
    }

    @Override
    public int streamBytes() {
        return STREAM_BYTES;
    }

    /** Returns the overhead of a whole frame, because each item is sent as a separate frame. */
    @Override
    public int itemBytes() {
        return UnsentBytes.FRAME_OVERHEAD_BYTES;
    }
}
