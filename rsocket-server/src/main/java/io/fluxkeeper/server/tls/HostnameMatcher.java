package io.fluxkeeper.server.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a certificate is valid for a host. Like browsers, it uses only subject alternative names, and never
 * reverse DNS.
 */
public final class HostnameMatcher {
    // Types of subject alternative names (RFC 5280, 4.2.1.6).
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private HostnameMatcher() {}

    /**
     * Whether the certificate is valid for the host.
     *
     * @param host a host name or a textual IP address
     */
    public static boolean matches(X509Certificate certificate, String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        for (List<?> name : names(certificate)) {
            Object kind = name.get(0);
            String value = String.valueOf(name.get(1));
            if (address != null && kind.equals(IP_ADDRESS)
                    ? Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(value))
                    : address == null && kind.equals(DNS_NAME) && covers(value, host)) {
                return true;
            }
        }
        return false;
    }

    private static Collection<List<?>> names(X509Certificate certificate) {
        try {
            @Nullable Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? List.of() : names;
        } catch (CertificateParsingException damaged) {
            return List.of();
        }
    }

    /**
     * Whether a DNS name from a certificate matches the host. A wildcard is allowed only as the first label, and
     * matches exactly one label.
     */
    private static boolean covers(String pattern, String host) {
        String name = host.toLowerCase(Locale.ROOT);
        String certified = pattern.toLowerCase(Locale.ROOT);
        int dot = name.indexOf('.');
        return certified.equals(name)
                || certified.startsWith("*.")
                        && dot > 0
                        && certified.substring(1).equals(name.substring(dot));
    }
}
