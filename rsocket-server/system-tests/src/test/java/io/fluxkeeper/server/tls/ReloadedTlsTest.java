package io.fluxkeeper.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsFiles;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Tag("slow")
class ReloadedTlsTest {
    @TempDir
    Path directory;

    @Test
    @SuppressWarnings("ReferenceEquality")
    void newFilesTakeEffectOnceCertificateAndKeyMatch() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        Path first = certificates.of("first");
        Path second = certificates.of("second");
        Path certificate = Files.copy(first, directory.resolve("certificate"));
        Path key = Files.copy(first, directory.resolve("key"));
        TlsFiles files = new TlsFiles(certificate, key, null);
        try (ReloadedTls tls = new ReloadedTls(
                new ReloadingTlsContexts(files, PortTls.CHECKS),
                material -> material.forServer(ClientAuth.NONE, "TLSv1.3"),
                Duration.ofMillis(10))) {
            SslContext before = tls.context();

            Files.copy(second, certificate, StandardCopyOption.REPLACE_EXISTING);
            tls.source().reloadIfChanged();
            assertThat(tls.context()).isSameAs(before);

            Files.copy(second, key, StandardCopyOption.REPLACE_EXISTING);
            await().until(() -> tls.context() != before);
        }
    }

    /** Ports close on event loops, where BlockHound fails a wait for a lock that the reloading thread holds. */
    @Test
    void closeDoesNotBlock() {
        ReloadingTlsContexts files = new ReloadingTlsContexts(new TlsFiles(null, null, null), List.of());
        SslContext context = files.material().forClient();
        for (int i = 0; i < 300; i++) {
            ReloadedTls tls = new ReloadedTls(files, material -> context, Duration.ofNanos(1));
            Mono.fromRunnable(tls::close).subscribeOn(Schedulers.parallel()).block();
        }
    }
}
