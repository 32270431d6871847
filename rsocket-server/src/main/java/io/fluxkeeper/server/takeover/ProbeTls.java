package io.fluxkeeper.server.takeover;

import io.fluxkeeper.link.tls.TlsMaterial;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

/** TLS for asking the local ZooKeeper server. A converted peer has the server's own certificate, so it trusts that too. */
final class ProbeTls {
    private static final char[] NO_PASSWORD = {};

    private ProbeTls() {}

    static Socket around(Socket plain, TlsMaterial material) throws IOException {
        try {
            KeyStore own = emptyStore();
            if (material.key() != null) {
                own.setKeyEntry(
                        "peer", material.key(), NO_PASSWORD, material.chain().toArray(X509Certificate[]::new));
            }
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(own, NO_PASSWORD);

            List<X509Certificate> certificates = new ArrayList<>(material.authorities());
            certificates.addAll(material.chain());
            KeyStore trusted = emptyStore();
            for (X509Certificate certificate : certificates) {
                trusted.setCertificateEntry(Integer.toString(trusted.size()), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);

            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context.getSocketFactory()
                    .createSocket(plain, plain.getInetAddress().getHostAddress(), plain.getPort(), true);
        } catch (GeneralSecurityException unusable) {
            throw new SSLException(unusable);
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
