package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ServerReply;
import io.rsocket.Payload;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;

/** Publishes the response to a request-response for RSocket. Confined to the connection's event loop. */
final class SingleReply extends Mono<Payload> implements Subscription, PendingRequest.ResponseSink {
    private final ConnectionServices connection;
    private @Nullable CoreSubscriber<? super Payload> subscriber;

    /** The error to deliver if the request was rejected before RSocket subscribed; otherwise null. */
    private @Nullable ServerReply early;

    private boolean done;

    SingleReply(ConnectionServices connection) {
        this.connection = connection;
    }

    /**
     * Registers the subscriber and delivers any early rejection. RSocket calls this method once, right after it has
     * passed in the request.
     */
    @Override
    public void subscribe(CoreSubscriber<? super Payload> actual) {
        if (subscriber != null) {
            Operators.error(actual, new IllegalStateException("a response must be subscribed to only once"));
            return;
        }
        subscriber = actual;
        actual.onSubscribe(this);
        ServerReply answer = early;
        if (answer != null) {
            answered(0, answer);
        }
    }

    @Override
    public boolean isCancelled() {
        return done;
    }

    @Override
    public void answered(int number, ServerReply answer) {
        CoreSubscriber<? super Payload> actual = subscriber;
        if (actual == null) {
            early = answer;
        } else if (!done) {
            done = true;
            connection.flush(); // earlier responses must go out first
            if (answer instanceof ServerReply.Refused refused) {
                actual.onError(RequestRejectedException.of(refused));
            } else {
                actual.onNext(connection.encode(answer));
                actual.onComplete();
            }
        }
    }

    @Override
    public void request(long n) {
        // Nothing to do: RSocket requests unlimited demand, and there is only one response.
    }

    /** Drops the response. The request is still executed, and counts as pending until the replica replies. */
    @Override
    public void cancel() {
        done = true;
    }
}
