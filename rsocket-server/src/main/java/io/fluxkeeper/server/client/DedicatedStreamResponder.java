package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.rsocket.Payload;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;

/** Publishes the items of a watch on a dedicated RSocket stream, which also carries the watch's demand. */
final class DedicatedStreamResponder extends Flux<Payload> implements Subscription, WatchStream.Watcher {
    /** The heap that RSocket uses per stream. */
    private static final int STREAM_BYTES = 400;

    private final ConnectionServices connection;
    private final WatchStream watch;
    private @Nullable CoreSubscriber<? super Payload> subscriber;

    DedicatedStreamResponder(
            ConnectionServices connection,
            WatchStreamProcessor processor,
            RouteTable.RouteEntry route,
            ClientRequest.StreamRequest request,
            long startNanos) {
        this.connection = connection;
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
        CoreSubscriber<? super Payload> actual = subscriber;
        if (actual != null) {
            connection.flush(); // earlier responses must go out first
            actual.onNext(connection.encodeShared(item));
        }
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
