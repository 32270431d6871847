package io.fluxkeeper.link.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the local certificate for a problem that would make the remote end reject it. */
@FunctionalInterface
public interface CertificateCheck {
    /** Checks that the local certificate is within its validity period. */
    CertificateCheck CURRENT = material -> outOfDate(material.chain().stream().limit(1));

    /**
     * Checks that the issuers' certificates are within their validity periods. This check is separate from
     * {@link #CURRENT}, because a chain that ends in an expired root can still work.
     */
    CertificateCheck ISSUERS_CURRENT =
            material -> outOfDate(material.chain().stream().skip(1));

    CertificateCheck SERVER_AUTH = material -> missingUsage(material, "serverAuth", "1.3.6.1.5.5.7.3.1");
    CertificateCheck CLIENT_AUTH = material -> missingUsage(material, "clientAuth", "1.3.6.1.5.5.7.3.2");

    /** Checks that the certificate chain leads to a certificate in the local CA file. */
    CertificateCheck TRUSTED = material -> material.chain().stream()
                    .anyMatch(own -> material.authorities().stream()
                            .anyMatch(ca -> own.equals(ca) || CertificateChains.isIssuedBy(own, ca)))
            ? null
            : material + " is not issued by a CA in the CA file, or an intermediate certificate is missing";

    /** Returns a description of the problem, or null if the check passes. */
    @Nullable String problem(TlsMaterial material);

    /** Runs the checks in order, and returns a description of the first problem found; null if all checks pass. */
    static @Nullable String firstProblem(List<CertificateCheck> checks, TlsMaterial material) {
        return checks.stream()
                .map(check -> check.problem(material))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable String outOfDate(Stream<X509Certificate> certificates) {
        for (X509Certificate each : certificates.toList()) {
            try {
                each.checkValidity();
            } catch (CertificateException invalid) {
                return "the certificate of " + each.getSubjectX500Principal().getName()
                        + (invalid instanceof CertificateExpiredException ? " has expired: " : " is not valid yet: ")
                        + invalid.getMessage();
            }
        }
        return null;
    }

    private static @Nullable String missingUsage(TlsMaterial material, String name, String oid) {
        String anyUsage = "2.5.29.37.0";
        try {
            List<String> usages =
                    material.chain().isEmpty() ? null : material.chain().get(0).getExtendedKeyUsage();
            return usages == null || usages.contains(oid) || usages.contains(anyUsage)
                    ? null
                    : material + " lacks " + name + " in its Extended Key Usage";
        } catch (CertificateParsingException damaged) {
            return material + " has an unreadable Extended Key Usage";
        }
    }
}
