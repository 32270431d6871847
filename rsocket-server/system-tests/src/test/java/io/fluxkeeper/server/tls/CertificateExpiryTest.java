package io.fluxkeeper.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.loop.PeerMeters;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CertificateExpiryTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    /** A certificate chain expires with its earliest certificate. A CA file may still contain an old CA. */
    @Test
    void expiryIsReportedPerCertificateFile(@TempDir Path directory) throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        Path forDays = certificates.of("days", "-validity", "3");
        Path forMonths = certificates.of("months", "-validity", "60");
        Path own = Files.copy(forDays, directory.resolve("own.pem"));
        Path ca = Files.writeString(
                directory.resolve("both.pem"), Files.readString(forMonths) + Files.readString(forDays));
        ReloadingTlsContexts tls = new ReloadingTlsContexts(new TlsFiles(own, own, ca), List.of());
        CertificateExpiry.register(tls, new PeerMeters(registry, 1), "");

        assertThat(daysLeft("certificate")).isBetween(2L, 3L);
        assertThat(daysLeft("ca")).isBetween(89L, 90L); // the CA, which ends every certificate's chain

        Files.copy(forMonths, own, StandardCopyOption.REPLACE_EXISTING);
        tls.reloadIfChanged();
        assertThat(daysLeft("certificate")).isBetween(59L, 60L);
    }

    private long daysLeft(String file) {
        double seconds = registry.get("fluxkeeper.certificate.expiry.timestamp.seconds")
                .tag("file", file)
                .gauge()
                .value();
        return Instant.now().until(Instant.ofEpochSecond((long) seconds), ChronoUnit.DAYS);
    }

    @Test
    void anIssuingCaCountsBesideALongLivedRoot(@TempDir Path directory) throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        Path bundle = certificates.of("issuing", "-validity", "2", "-ext", "bc:c");
        Path own = certificates.issuedBy("issuing", "peer");
        String leafAndKey =
                Files.readString(own).replaceFirst("(?s)(-----END CERTIFICATE-----).*END CERTIFICATE-----", "$1");
        Files.writeString(own, leafAndKey);

        CertificateExpiry.register(
                new ReloadingTlsContexts(new TlsFiles(own, own, bundle), List.of()), new PeerMeters(registry, 1), "");

        assertThat(daysLeft("certificate")).isBetween(89L, 90L);
        assertThat(daysLeft("ca")).isBetween(1L, 2L);
    }

    @Test
    void aRetiredCaStopsCountingWhenItExpiresButTheIssuerDoesNot(@TempDir Path directory) throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        Path bundle = certificates.of("retired", "-validity", "2", "-ext", "bc:c");
        Path own = certificates.of("peer");
        CertificateExpiry expiry =
                new CertificateExpiry(new ReloadingTlsContexts(new TlsFiles(own, own, bundle), List.of()));
        Instant retired = Instant.ofEpochSecond(expiry.ofAuthorities(Instant.now()));
        Instant issuer = Instant.ofEpochSecond(expiry.ofAuthorities(retired.plusSeconds(1)));

        assertThat(retired.until(issuer, ChronoUnit.DAYS)).isBetween(87L, 88L);
        assertThat(expiry.ofAuthorities(issuer.plusSeconds(1))).isEqualTo(issuer.getEpochSecond());
    }
}
