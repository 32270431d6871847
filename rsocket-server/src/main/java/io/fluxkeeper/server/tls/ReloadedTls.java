package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reloads the TLS files periodically on a background thread, because event loops must not block on file reads. */
final class ReloadedTls implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final ReloadingTlsContexts current;
    private final Supplier<SslContext> context;
    private final ScheduledExecutorService thread;

    ReloadedTls(ReloadingTlsContexts current, Function<TlsMaterial, SslContext> build) {
        this(current, build, CHECK_INTERVAL);
    }

    ReloadedTls(ReloadingTlsContexts current, Function<TlsMaterial, SslContext> build, Duration interval) {
        this.current = current;
        this.context = current.register(build);
        this.thread = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread own = new Thread(task, "fluxkeeper-tls");
            own.setDaemon(true);
            return own;
        });
        long nanos = interval.toNanos();
        var unused = thread.scheduleWithFixedDelay(current::reloadIfChanged, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    SslContext context() {
        return context.get();
    }

    ReloadingTlsContexts source() {
        return current;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
