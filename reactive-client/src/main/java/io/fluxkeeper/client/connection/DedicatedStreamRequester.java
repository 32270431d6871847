package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.link.DemandLimit;
import io.rsocket.Payload;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;

/**
 * Receives a response stream over a separate RSocket stream instead of the shared pipeline. Confined to the client's
 * event loop, except {@link #onError}.
 */
final class DedicatedStreamRequester<R> extends ItemStream<R> implements CoreSubscriber<Payload> {
    private final int firstDemand;
    private final DemandLimit limit = new DemandLimit();
    private @Nullable Subscription upstream;

    DedicatedStreamRequester(Link link, Routes.Route<?, R> route, int firstDemand, StreamHandler<? super R> handler) {
        super(link, route, handler);
        this.firstDemand = firstDemand;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        upstream = subscription;
        request(firstDemand); // RSocket sends the request only once there is demand
    }

    @Override
    public void onNext(Payload payload) {
        try {
            if (!isOver()) {
                int length = payload.sliceData().readableBytes();
                arrived(link().bytesOf(payload), 0, length);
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
            if (refused != null) {
                refused(refused);
            } else {
                lost(error);
            }
        });
    }

    @Override
    public void onComplete() {
        link().loop().execute(this::completed);
    }

    @Override
    boolean end() {
        boolean ends = super.end();
        if (ends) {
            link().ownStreamEnded();
        }
        return ends;
    }

    @Override
    public void request(int items) {
        if (upstream == null || isOver()) {
            return;
        }
        if (limit.admits(items)) {
            upstream.request(items);
        } else {
            upstream.cancel();
            link().loop().execute(() -> lost(new IllegalStateException(DemandLimit.REACHED)));
        }
    }

    @Override
    public void cancel() {
        end();
        if (upstream != null) {
            upstream.cancel();
        }
    }
}
