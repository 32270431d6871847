package io.fluxkeeper.link.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The key and certificates loaded from a set of {@link TlsFiles}.
 *
 * @param chain the key's certificate, followed by its issuers; empty if there is no key
 * @param authorities the trusted CA certificates; empty if there is no CA file
 */
public record TlsMaterial(@Nullable PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {
    /** A client context for TLS 1.3. The caller must enable host name verification, as {@link ClientTls} does. */
    public SslContext forClient() {
        SslContextBuilder builder = SslContextBuilder.forClient().protocols("TLSv1.3");
        return build(key == null ? builder : builder.keyManager(keyManager(key)));
    }

    /**
     * Builds a server context.
     *
     * @param clients whether clients must present a certificate; ignored if there are no trusted CA certificates
     */
    public SslContext forServer(ClientAuth clients, String... protocols) {
        if (key == null) {
            throw new IllegalArgumentException("a TLS server needs a certificate and its key");
        }
        return build(SslContextBuilder.forServer(keyManager(key))
                .protocols(protocols)
                .clientAuth(authorities.isEmpty() ? ClientAuth.NONE : clients));
    }

    /**
     * Returns the trusted CAs whose expiry may end connections: the issuers of the own certificate, and every other
     * unexpired CA that the file does not also have in a renewed form.
     */
    public List<X509Certificate> authoritiesInUse(Predicate<X509Certificate> unexpired) {
        List<X509Certificate> ownChain = chain.isEmpty()
                ? List.of()
                : CertificateChains.from(
                        chain.get(0),
                        Stream.concat(chain.stream(), authorities.stream()).toList());
        return authorities.stream()
                .filter(each ->
                        ownChain.indexOf(each) > 0 || unexpired.test(each) && mayIssue(each) && !isRenewed(each))
                .toList();
    }

    private static boolean mayIssue(X509Certificate ca) {
        return ca.getBasicConstraints() >= 0 || ca.getSubjectX500Principal().equals(ca.getIssuerX500Principal());
    }

    private boolean isRenewed(X509Certificate ca) {
        return authorities.stream()
                .anyMatch(other -> other.getSubjectX500Principal().equals(ca.getSubjectX500Principal())
                        && Comparator.comparing(X509Certificate::getNotAfter).compare(other, ca) > 0);
    }

    /**
     * Whether one of the trusted CAs has signed the first of these certificates, directly or through a
     * cross-certificate. This checks only signatures, so it suits only a chain that has passed a handshake.
     */
    public boolean stillTrusts(List<X509Certificate> presented) {
        X509Certificate leaf = presented.getFirst();
        return presented.stream()
                .filter(each -> each.equals(leaf) || CertificateChains.isIssuedBy(leaf, each))
                .anyMatch(each -> authorities.stream().anyMatch(ca -> CertificateChains.isIssuedBy(each, ca)));
    }

    /** While a secret is rotated, the chain leads to two CAs. Only a JKS store accepts a chain that is not one path. */
    private KeyManagerFactory keyManager(PrivateKey own) {
        boolean onePath = IntStream.range(1, chain.size())
                .allMatch(i -> chain.get(i)
                        .getSubjectX500Principal()
                        .equals(chain.get(i - 1).getIssuerX500Principal()));
        char[] noPassword = {};
        try {
            KeyStore store = KeyStore.getInstance(onePath ? KeyStore.getDefaultType() : "JKS");
            store.load(null, null);
            store.setKeyEntry("own", own, noPassword, chain.toArray(X509Certificate[]::new));
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, noPassword);
            return keys;
        } catch (GeneralSecurityException | IOException refused) {
            throw new IllegalArgumentException("cannot use the key of " + this + ": " + refused.getMessage(), refused);
        }
    }

    private SslContext build(SslContextBuilder builder) {
        try {
            return (authorities.isEmpty() ? builder : builder.trustManager(authorities)).build();
        } catch (SSLException refused) {
            throw new IllegalArgumentException(
                    "cannot create a TLS context from these files: " + refused.getMessage(), refused);
        }
    }

    /** Describes the certificate by its subject. The private key is never included. */
    @Override
    public String toString() {
        return chain.isEmpty()
                ? "no certificate"
                : "the certificate of " + chain.get(0).getSubjectX500Principal().getName();
    }
}
