package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.link.tls.PinnedLogin;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A client's credential, which is fixed, read again for each connection, or pinned to a CA. Thread-safe. */
public final class Credential {
    private static final Logger LOG = LoggerFactory.getLogger(Credential.class);

    /** A slow source may use this share of a connection attempt, before its previous value is sent instead. */
    private static final int WAIT_DIVISOR = 3;

    private final String scheme;
    private final @Nullable Supplier<String> source;
    private final @Nullable PinnedLogin pinned;

    /** The running call of the source, if any. Connections share it, so a source that hangs takes only one thread. */
    private final AtomicReference<@Nullable Mono<Void>> reading = new AtomicReference<>();

    private volatile ClientRequest.@Nullable Authenticate latest;
    private volatile @Nullable Throwable failure;

    public Credential(String scheme, String value) {
        this.scheme = scheme;
        this.source = null;
        this.pinned = null;
        this.latest = request(scheme, value);
    }

    public Credential(PinnedLogin pinned) {
        this.scheme = "";
        this.source = null;
        this.pinned = pinned;
    }

    /** @param source may block */
    public Credential(String scheme, Supplier<String> source) {
        this.scheme = Objects.requireNonNull(scheme, "scheme");
        this.source = Objects.requireNonNull(source, "credential");
        this.pinned = null;
    }

    public @Nullable PinnedLogin pinned() {
        return pinned;
    }

    private static ClientRequest.Authenticate request(String scheme, String value) {
        return new ClientRequest.Authenticate(scheme, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the last known value; null until the source has supplied one. */
    public ClientRequest.@Nullable Authenticate latest() {
        return latest;
    }

    /** Calls one of the two consumers on the loop, unless the result is disposed first or the source's first call never returns. */
    public Disposable read(
            ClientLoop loop,
            Duration connectTimeout,
            List<X509Certificate> serverChain,
            Consumer<ClientRequest.Authenticate> send,
            Consumer<Throwable> failed) {
        if (pinned != null) {
            try {
                PinnedLogin.Login login = pinned.loginAt(serverChain);
                send.accept(request(login.scheme(), login.credential()));
            } catch (PinnedLogin.OtherCaException replacedSinceHandshake) {
                failed.accept(replacedSinceHandshake);
            }
            return Disposables.disposed();
        }
        if (source == null) {
            send.accept(Objects.requireNonNull(latest));
            return Disposables.disposed();
        }
        Disposable.Composite waiting = Disposables.composite();
        Runnable finish = () -> {
            if (waiting.isDisposed()) {
                return;
            }
            waiting.dispose();
            ClientRequest.Authenticate known = latest;
            if (known == null) {
                failed.accept(new IllegalStateException("the credential cannot be read: " + failure, failure));
            } else {
                send.accept(known);
            }
        };
        if (latest != null) {
            waiting.add(loop.after(connectTimeout.dividedBy(WAIT_DIVISOR), finish));
        }
        waiting.add(refresh(source).subscribe(null, rejected -> loop.execute(finish), () -> loop.execute(finish)));
        return waiting;
    }

    private Mono<Void> refresh(Supplier<String> from) {
        Mono<Void> call = Mono.<Void>fromRunnable(() -> call(from))
                .subscribeOn(Schedulers.boundedElastic())
                .doOnTerminate(() -> reading.set(null))
                .cache();
        return Objects.requireNonNullElse(reading.compareAndExchange(null, call), call);
    }

    private void call(Supplier<String> from) {
        try {
            latest = request(scheme, Objects.requireNonNull(from.get(), "the supplier returned null"));
            failure = null;
        } catch (RuntimeException | Error unreadable) {
            if (failure == null) {
                LOG.warn("the credential for the scheme {} cannot be read: {}", scheme, unreadable.toString());
            }
            failure = unreadable;
        }
    }
}
