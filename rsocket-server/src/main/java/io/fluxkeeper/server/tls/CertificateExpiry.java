package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.server.loop.PeerMeters;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.LongStream;

/** The gauges for the expiry of the certificates in use, in epoch seconds. */
final class CertificateExpiry {
    private static final String METER = "fluxkeeper.certificate.expiry.timestamp.seconds";
    private static final String DESCRIPTION =
            "Certificate expiry time: the earliest one for a certificate file, the latest one for a CA file";
    private static final String FILE = "file";

    private CertificateExpiry() {}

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
            meters.gauge(
                    METER,
                    DESCRIPTION,
                    () -> expiryTimes(tls.material().authorities()).max().orElse(0),
                    FILE,
                    prefix + "ca");
        }
    }

    private static LongStream expiryTimes(List<X509Certificate> certificates) {
        return certificates.stream()
                .mapToLong(each -> each.getNotAfter().toInstant().getEpochSecond());
    }
}
