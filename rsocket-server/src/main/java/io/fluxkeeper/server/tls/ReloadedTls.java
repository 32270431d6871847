package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reloads the TLS files periodically on a background thread, because event loops must not block on file reads. */
final class ReloadedTls implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final ReloadingTlsContexts current;
    private final Supplier<SslContext> context;
    private final Thread thread;
    private volatile boolean closed;

    ReloadedTls(ReloadingTlsContexts current, Function<TlsMaterial, SslContext> build) {
        this(current, build, CHECK_INTERVAL);
    }

    ReloadedTls(ReloadingTlsContexts current, Function<TlsMaterial, SslContext> build, Duration interval) {
        this.current = current;
        this.context = current.register(build);
        this.thread = new Thread(() -> reloadEvery(interval), "fluxkeeper-tls");
        thread.setDaemon(true);
        thread.start();
    }

    private void reloadEvery(Duration interval) {
        while (!closed) {
            LockSupport.parkNanos(interval.toNanos());
            if (!closed) {
                current.reloadIfChanged();
            }
        }
    }

    SslContext context() {
        return context.get();
    }

    ReloadingTlsContexts source() {
        return current;
    }

    /**
     * Stops the reload thread. This method runs on event loops and must not take a lock, which is why the class uses a
     * plain thread instead of an executor.
     */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
