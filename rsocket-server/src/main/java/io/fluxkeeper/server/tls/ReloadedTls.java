package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reloads the TLS files periodically, and keeps a port's context current. */
final class ReloadedTls implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final ReloadingTlsContexts current;
    private final Supplier<SslContext> context;
    private final PeriodicCheck reloads;

    ReloadedTls(ReloadingTlsContexts current, Function<TlsMaterial, SslContext> build) {
        this(current, build, CHECK_INTERVAL);
    }

    ReloadedTls(ReloadingTlsContexts current, Function<TlsMaterial, SslContext> build, Duration interval) {
        this(current, build, interval, () -> {});
    }

    /** @param afterCheck runs after each check of the files, whether or not they have changed */
    ReloadedTls(
            ReloadingTlsContexts current,
            Function<TlsMaterial, SslContext> build,
            Duration interval,
            Runnable afterCheck) {
        this.current = current;
        this.context = current.register(build);
        this.reloads = new PeriodicCheck(interval, () -> {
            current.reloadIfChanged();
            afterCheck.run();
        });
    }

    SslContext context() {
        return context.get();
    }

    ReloadingTlsContexts source() {
        return current;
    }

    @Override
    public void close() {
        reloads.close();
    }
}
