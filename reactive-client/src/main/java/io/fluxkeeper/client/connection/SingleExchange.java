package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.rsocket.Payload;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;

/**
 * A request-response interaction outside the pipeline. Confined to the client's event loop, except {@link #onError}.
 */
final class SingleExchange<R> extends Exchange<R> implements CoreSubscriber<Payload> {
    private @Nullable Subscription upstream;

    SingleExchange(Link link, Routes.Route<?, R> route, int attempt, ReplyHandler<? super R> handler) {
        super(link, route, attempt, handler);
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        upstream = subscription;
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Payload payload) {
        try {
            if (!isOver()) {
                int length = payload.sliceData().readableBytes();
                replied(Link.CODEC, link().bytesOf(payload), 0, length);
            }
        } finally {
            payload.release();
        }
    }

    /**
     * Called on the event loop for an error response. After a connection loss, this method may be called on any thread,
     * even during a send.
     */
    @Override
    public void onError(Throwable error) {
        ServerReply.Refused refused = StreamErrors.refusal(error);
        link().loop().execute(() -> {
            if (isOver()) {
                return;
            }
            if (refused != null) {
                refused(refused);
                return;
            }
            if (StreamErrors.isViolation(error)) {
                link().violated(error);
            }
            lost(error);
        });
    }

    /** Treats completion without a response as an error: a Fluxkeeper peer always sends a payload. */
    @Override
    public void onComplete() {
        if (!isOver()) {
            onError(new IllegalStateException("the peer sent an empty response to a " + route() + " request"));
        }
    }

    @Override
    public void cancel() {
        super.cancel();
        if (upstream != null) {
            upstream.cancel();
        }
    }
}
