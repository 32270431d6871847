package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.connection.StreamErrors;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Implements {@link Freshness#allowStale}. While the client is disconnected, a read races against its copy on a second,
 * read-only connection. That connection shares nothing with the session, so it can confirm no lease. Confined to the
 * client's event loop, except for {@link #race}.
 */
public final class StaleReads {
    /** How long a read waits for a quorum before the client opens a read-only connection. */
    static final Duration PATIENCE = Duration.ofSeconds(1);

    /** How often a waiting read checks whether the client is disconnected. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private final ClientSession client;
    private final Supplier<ClientSession> connector;
    private @Nullable ClientSession readOnly;
    private int readers;

    StaleReads(ClientSession client, Supplier<ClientSession> connector) {
        this.client = client;
        this.connector = connector;
    }

    /**
     * Returns the freshness for the further requests of a read in several parts. They are as fresh as the first one
     * anyway, because a client's reads are monotonic.
     */
    public static Freshness afterFirstPart(Freshness freshness) {
        return freshness instanceof Freshness.AllowStale ? freshness : Freshness.local();
    }

    /** Runs the read on the client's session and, during an outage, on the read-only connection too. Thread-safe. */
    <T> Mono<T> race(Freshness.AllowStale freshness, Function<ClientSession, Mono<T>> read) {
        return Mono.defer(() -> {
            AtomicReference<@Nullable ClientSession> used = new AtomicReference<>();
            Mono<T> stale = Mono.<ClientSession>create(sink -> client.loop().execute(() -> new Wait(sink).check()))
                    .flatMap(session -> {
                        used.set(session);
                        return readStale(session, freshness, read);
                    });
            Mono<T> fresh = read.apply(client).onErrorMap(RetryableException.class, late -> explain(late, used.get()));
            return Mono.firstWithSignal(fresh, stale);
        });
    }

    private <T> Mono<T> readStale(
            ClientSession session, Freshness.AllowStale freshness, Function<ClientSession, Mono<T>> read) {
        return Mono.using(
                        () -> ++readers,
                        count -> read.apply(session),
                        count -> client.loop().execute(this::release))
                // The ordinary read reports a timeout or the client's end.
                .onErrorResume(
                        failure -> failure instanceof RetryableException || failure instanceof ClientClosedException,
                        failure -> Mono.never())
                .doOnSuccess(value -> freshness.onStale().accept(session.lastSeen()))
                .doOnError(RefusedException.class, refused -> {
                    if (session.link() != null) { // otherwise the login failed, and nothing was read
                        freshness.onStale().accept(session.lastSeen());
                    }
                });
    }

    private static Throwable explain(RetryableException timeout, @Nullable ClientSession readOnly) {
        Throwable cause = readOnly == null ? null : readOnly.connectionFailure();
        return cause == null
                ? timeout
                : new NotReachableException(
                        "no quorum answered in time, and no peer offers stale reads; last error: "
                                + StreamErrors.describe(cause),
                        timeout);
    }

    private ClientSession connect() {
        ClientSession session = readOnly;
        if (session == null) {
            session = connector.get();
            readOnly = session;
            session.states()
                    .ofType(SessionState.Suspended.class)
                    .subscribe(lost -> client.loop().execute(this::closeIfUseless));
        }
        return session;
    }

    private boolean isConnected() {
        return readOnly != null && readOnly.link() != null;
    }

    private void release() {
        readers--;
        closeIfUseless();
    }

    /** An idle connection stays open for later reads, until its peer leaves read-only mode and closes it. */
    private void closeIfUseless() {
        if (readers == 0 && !isConnected()) {
            close();
        }
    }

    void close() {
        ClientSession session = readOnly;
        readOnly = null;
        if (session != null) {
            session.close().subscribe();
        }
    }

    /** Waits until a read should fall back on the read-only connection. */
    private final class Wait {
        private final MonoSink<ClientSession> sink;
        private final long sinceNanos = client.loop().nanos();
        private final Disposable.Swap timer = Disposables.swap();

        Wait(MonoSink<ClientSession> sink) {
            this.sink = sink;
            sink.onDispose(timer);
        }

        void check() {
            if (timer.isDisposed() || client.isTerminated()) {
                return;
            }
            boolean overdue = client.loop().nanos() - sinceNanos >= PATIENCE.toNanos();
            if (client.link() == null && (overdue || isConnected())) {
                sink.success(connect());
                closeIfUseless(); // the read may have been cancelled just now
            } else {
                timer.replace(client.loop().after(CHECK_INTERVAL, this::check));
            }
        }
    }
}
