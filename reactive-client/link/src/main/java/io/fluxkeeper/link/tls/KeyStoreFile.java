package io.fluxkeeper.link.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A PKCS#12 or JKS file. The format is detected from the content, since {@code .jks} files are often PKCS#12. */
final class KeyStoreFile {
    private static final int JKS_MAGIC = 0xfeedfeed;
    private static final byte DER_SEQUENCE = 0x30;

    private final Path file;
    private final char[] password;
    private final KeyStore store;

    private KeyStoreFile(Path file, String type, byte[] bytes, char[] password) {
        this.file = file;
        this.password = password;
        try {
            store = KeyStore.getInstance(type);
            // The certificates of a JKS file are readable without its password.
            store.load(new ByteArrayInputStream(bytes), password.length == 0 && type.equals("JKS") ? null : password);
        } catch (IOException | GeneralSecurityException failure) {
            throw unreadable(file, failure);
        }
    }

    /** Opens the file as a key store. Returns null if the file is in neither JKS nor PKCS#12 format. */
    static @Nullable KeyStoreFile open(Path file, Password password) {
        byte[] bytes = TlsFiles.read(file);
        if (bytes.length < Integer.BYTES) {
            return null;
        }
        boolean jks = ByteBuffer.wrap(bytes).getInt() == JKS_MAGIC;
        boolean pkcs12 = bytes[0] == DER_SEQUENCE && bytes[1] < 0; // the second byte's high bit rules out ASCII text
        return jks || pkcs12 ? new KeyStoreFile(file, jks ? "JKS" : "PKCS12", bytes, password.read()) : null;
    }

    /**
     * Returns one certificate per entry, as Java does when it uses the file as a trust store. For a private key entry,
     * this is the key's own certificate, without its issuers.
     */
    List<X509Certificate> trusted() {
        return certificates(false);
    }

    List<X509Certificate> allCertificates() {
        return certificates(true);
    }

    private List<X509Certificate> certificates(boolean withIssuers) {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            for (String alias : Collections.list(store.aliases())) {
                Certificate[] chain = withIssuers ? store.getCertificateChain(alias) : null;
                for (Certificate each : chain == null ? new Certificate[] {store.getCertificate(alias)} : chain) {
                    if (each instanceof X509Certificate certificate) {
                        certificates.add(certificate);
                    }
                }
            }
        } catch (GeneralSecurityException failure) {
            throw unreadable(file, failure);
        }
        if (certificates.isEmpty()) {
            throw new TlsFileException(file, "has no certificate entry; add one with keytool -importcert", null);
        }
        return certificates;
    }

    /**
     * Returns the store's private key. If the store has several keys, exactly one must have a currently valid
     * certificate, and that key is returned.
     */
    PrivateKey privateKey() {
        try {
            SortedSet<String> keys = new TreeSet<>();
            SortedSet<String> valid = new TreeSet<>();
            for (String alias : Collections.list(store.aliases())) {
                if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                    keys.add(alias);
                    if (CertificateChains.isCurrent(certificate)) {
                        valid.add(alias);
                    }
                }
            }
            SortedSet<String> candidates = valid.isEmpty() ? keys : valid;
            if (candidates.size() != 1) {
                throw new TlsFileException(
                        file,
                        keys.isEmpty()
                                ? "has no private key; check that this file is the key store, not the trust store"
                                : "has several private keys, " + candidates
                                        + "; remove all but one with keytool -delete",
                        null);
            }
            return (PrivateKey) store.getKey(candidates.first(), password);
        } catch (GeneralSecurityException failure) {
            throw unreadable(file, failure);
        }
    }

    private static TlsFileException unreadable(Path file, Exception failure) {
        boolean locked =
                failure instanceof UnrecoverableKeyException || failure.getCause() instanceof UnrecoverableKeyException;
        return new TlsFileException(
                file,
                locked
                        ? "cannot be opened: " + TlsFileException.WRONG_PASSWORD
                        : "is damaged, or is not a PEM, PKCS#12 or JKS file",
                failure);
    }
}
