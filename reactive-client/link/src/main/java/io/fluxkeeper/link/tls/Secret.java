package io.fluxkeeper.link.tls;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * An ensemble's secret: PEM text with one or more CAs, each a self-signed certificate followed by its PKCS#8 key.
 *
 * @param authorities the current CA, followed by those that are being retired
 */
public record Secret(List<Authority> authorities) {
    /**
     * Starts the name of a secret's CA. It marks a CA that certifies only one ensemble's peers, whose host names
     * therefore need no verification.
     */
    public static final String CA_NAME = "CN=Fluxkeeper CA ";

    private static final String REMEDY = "; copy the whole file that 'fluxkeeper secret' printed";

    /** One CA of a secret. Its key is an EC key. */
    public record Authority(X509Certificate certificate, PrivateKey key) {
        /** The operator token of those who hold this CA's key. It does not reveal the key. */
        public String operatorToken() {
            // The scalar is hashed, because the same key has several PKCS#8 encodings.
            String input = "fluxkeeper operator token " + ((ECPrivateKey) key).getS();
            return HexFormat.of().formatHex(KeyPin.sha256(input.getBytes(StandardCharsets.US_ASCII)));
        }

        @Override
        public String toString() {
            return certificate.getSubjectX500Principal().getName();
        }
    }

    public Secret {
        authorities = List.copyOf(authorities);
    }

    /** @throws TlsFileException if the file is unreadable or not a secret */
    public static Secret read(Path file) {
        return parse(file.toString(), Pem.text(file));
    }

    /** @throws TlsFileException if the text is not a secret */
    public static Secret parse(String text) {
        return parse("the text", text);
    }

    private static Secret parse(String source, String text) {
        List<Pem.Block> blocks = Pem.blocks(source, text);
        if (occurrences(text, "--BEGIN") != blocks.size() || occurrences(text, "--END") != blocks.size()) {
            throw new TlsFileException(source, "is an incomplete secret" + REMEDY, null);
        }
        List<Authority> authorities = new ArrayList<>();
        for (int i = 0; i < blocks.size() || authorities.isEmpty(); i += 2) {
            if (i + 1 >= blocks.size()
                    || !blocks.get(i).kind().equals("CERTIFICATE")
                    || !blocks.get(i + 1).kind().equals("PRIVATE KEY")) {
                throw new TlsFileException(
                        source, "is not a secret, which has a private key after each CA certificate" + REMEDY, null);
            }
            X509Certificate certificate = Pem.certificate(source, blocks.get(i).content());
            PrivateKey key = Pem.key(source, blocks.get(i + 1).content());
            if (!(key instanceof ECPrivateKey)
                    || !isAuthority(certificate)
                    || !CertificateChains.keyMatches(key, certificate.getPublicKey())) {
                throw new TlsFileException(
                        source, "is damaged, or is a certificate and key of another kind" + REMEDY, null);
            }
            authorities.add(new Authority(certificate, key));
        }
        return new Secret(authorities);
    }

    /** Returns the CAs in the chain of a verified peer, the current one first; empty if the chain is not from a secret. */
    public static List<X509Certificate> authoritiesIn(List<X509Certificate> chain) {
        List<X509Certificate> found = chain.stream().filter(Secret::isAuthority).toList();
        return !found.isEmpty() && CertificateChains.isIssuedBy(chain.getFirst(), found.getFirst()) ? found : List.of();
    }

    private static boolean isAuthority(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName().startsWith(CA_NAME)
                && CertificateChains.isIssuedBy(certificate, certificate);
    }

    private static int occurrences(String text, String marker) {
        return text.split(marker, -1).length - 1;
    }
}
