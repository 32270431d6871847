package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Closes a session after its earlier writes. The client terminates when the service responds, whatever the outcome, or when the
 * response is overdue. The session then expires on its own. Confined to the client's event loop.
 */
final class SessionCloser implements CoreSubscriber<ServerReply.SessionClosed> {
    private final CallHost host;
    private final ClientOptions options;
    private final Runnable terminate;
    private final Disposable.Composite timers = Disposables.composite();

    /** @param terminate must be idempotent, and must call {@link #stop} */
    SessionCloser(CallHost host, ClientOptions options, Runnable terminate) {
        this.host = host;
        this.options = options;
        this.terminate = terminate;
    }

    /**
     * @param order the {@link ClientCall#order} of the close request
     * @param sessionTimeout how long pending writes may wait for a connection
     */
    void start(WritePipeline writes, long order, Duration sessionTimeout) {
        Duration responseWait = options.requestTimeout().isZero() ? options.sessionTimeout() : options.requestTimeout();
        timers.add(host.loop().after(responseWait, terminate));
        abandonIfUnreachable(writes.isEmpty() ? options.connectTimeout() : sessionTimeout);
        WritePipeline.Write<ServerReply.SessionClosed> close =
                writes.new Write<>(Routes.SESSION_CLOSE, null, ClientRequest.CloseSession::new, this);
        close.order = order;
        close.request(1);
        close.accepted();
    }

    void stop() {
        timers.dispose();
    }

    /** Gives up if there is no connection after the wait, so that an outage does not delay the application's shutdown. */
    private void abandonIfUnreachable(Duration wait) {
        timers.add(host.loop().after(wait, () -> {
            if (host.link() == null) {
                terminate.run();
            } else {
                abandonIfUnreachable(options.connectTimeout());
            }
        }));
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        // start() has already signalled demand
    }

    @Override
    public void onNext(ServerReply.SessionClosed reply) {
        terminate.run();
    }

    @Override
    public void onError(Throwable failure) {
        terminate.run();
    }

    @Override
    public void onComplete() {
        // onNext has already terminated the client
    }
}
