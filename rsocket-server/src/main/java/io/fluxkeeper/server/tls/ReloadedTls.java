package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ReloadingTlsContext;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Reloads the TLS files periodically on a background thread, because event loops must not block on file reads. */
final class ReloadedTls implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final ReloadingTlsContext current;
    private final ScheduledExecutorService thread;

    ReloadedTls(ReloadingTlsContext current) {
        this(current, CHECK_INTERVAL);
    }

    ReloadedTls(ReloadingTlsContext current, Duration interval) {
        this.current = current;
        this.thread = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread own = new Thread(task, "fluxkeeper-tls");
            own.setDaemon(true);
            return own;
        });
        long nanos = interval.toNanos();
        var unused = thread.scheduleWithFixedDelay(current::reloadIfChanged, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    SslContext context() {
        return current.context();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
