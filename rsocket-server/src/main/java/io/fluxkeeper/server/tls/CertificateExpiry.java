package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.loop.PeerMeters;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.LongStream;

/** The expiry times of the certificates that a port uses, in epoch seconds. Thread-safe. */
final class CertificateExpiry {
    private static final String METER = "fluxkeeper.certificate.expiry.timestamp.seconds";
    private static final String DESCRIPTION =
            "Earliest expiry in the certificate file, or latest expiry in the CA file";
    private static final String FILE = "file";

    private final TlsFiles files;
    private volatile long own;
    private volatile long ca;

    CertificateExpiry(TlsFiles files) {
        this.files = files;
    }

    /**
     * Reads the expiry times from the certificate files.
     *
     * @throws IllegalArgumentException naming a file that cannot be used
     */
    void read() {
        own = expiryTimes(files.ownCertificates()).min().orElse(0);
        ca = expiryTimes(files.authorities()).max().orElse(0);
    }

    private static LongStream expiryTimes(List<X509Certificate> certificates) {
        return certificates.stream()
                .mapToLong(each -> each.getNotAfter().toInstant().getEpochSecond());
    }

    /** Registers the gauges. Call once per peer, because all of its ports use the same files. */
    void registerMeters(PeerMeters meters) {
        meters.gauge(METER, DESCRIPTION, () -> own, FILE, "certificate");
        if (files.ca() != null) {
            meters.gauge(METER, DESCRIPTION, () -> ca, FILE, "ca");
        }
    }
}
