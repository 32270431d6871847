package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.fluxkeeper.server.loop.PeerMeters;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The gauges for the expiry of the certificates in use, in epoch seconds. */
final class CertificateExpiry {
    private static final String METER = "fluxkeeper.certificate.expiry.timestamp.seconds";
    private static final String DESCRIPTION =
            "Certificate expiry time: the earliest one of a file, except CAs that are renewed or retired";
    private static final String FILE = "file";

    private final ReloadingTlsContexts tls;
    private @Nullable TlsMaterial measured;
    private long measuredAt;
    private long caExpiry;

    CertificateExpiry(ReloadingTlsContexts tls) {
        this.tls = tls;
    }

    /**
     * Registers the gauges of one set of files.
     *
     * @param prefix prepended to the tag values, to tell the peer port's files from the client ports' files
     */
    static void register(ReloadingTlsContexts tls, PeerMeters meters, String prefix) {
        meters.gauge(
                METER,
                DESCRIPTION,
                () -> expiryTimes(tls.material().chain()).min().orElse(0),
                FILE,
                prefix + "certificate");
        if (!tls.material().authorities().isEmpty()) {
            CertificateExpiry expiry = new CertificateExpiry(tls);
            meters.gauge(METER, DESCRIPTION, () -> expiry.ofAuthorities(Instant.now()), FILE, prefix + "ca");
        }
    }

    /** Finding the issuers verifies signatures, so it is repeated only when the files change or a CA expires. */
    synchronized long ofAuthorities(Instant now) {
        TlsMaterial material = tls.material();
        if (!material.equals(measured) || (measuredAt < caExpiry && caExpiry <= now.getEpochSecond())) {
            measuredAt = now.getEpochSecond();
            measured = material;
            caExpiry = expiryTimes(material.authoritiesInUse(
                            ca -> ca.getNotAfter().toInstant().isAfter(now)))
                    .min()
                    .orElseGet(() -> expiryTimes(material.authorities()).max().orElse(0));
        }
        return caExpiry;
    }

    private static LongStream expiryTimes(List<X509Certificate> certificates) {
        return certificates.stream()
                .mapToLong(each -> each.getNotAfter().toInstant().getEpochSecond());
    }
}
