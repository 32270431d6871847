package io.fluxkeeper.server.tls;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Generates test certificates as PEM files, using the JDK's keytool. */
public final class TestCertificates {
    public static final String PASSWORD = "changeit";

    private final Path directory;
    private final Path store;

    /** Creates a CA named {@code ca}. */
    public TestCertificates(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        this.store = directory.resolve("all.p12");
        make("ca", "-ext", "bc:c");
    }

    /** Returns the CA's certificate. */
    public Path ca() throws IOException {
        return write("ca", false);
    }

    /**
     * Issues a certificate for this machine, and returns a file with the certificate and its key.
     *
     * @param options additional keytool options
     */
    public Path of(String name, String... options) throws IOException, InterruptedException {
        return issuedBy("ca", name, options);
    }

    /** Like {@link #of}, with an intermediate CA. */
    public Path issuedBy(String issuer, String name, String... options) throws IOException, InterruptedException {
        List<String> more = new ArrayList<>(List.of("-signer", issuer, "-ext", "san=dns:localhost,ip:127.0.0.1"));
        more.addAll(List.of(options));
        make(name, more.toArray(String[]::new));
        return write(name, true);
    }

    private void make(String name, String... options) throws IOException, InterruptedException {
        ChildProcess.Result keytool = Launcher.command(
                        Launcher.jdkTool("keytool"), "-J-XX:TieredStopAtLevel=1", "-genkeypair")
                .arguments("-alias", name, "-dname", "CN=" + name, "-keyalg", "EC")
                .arguments("-storetype", "PKCS12", "-storepass", PASSWORD, "-keystore", store, List.of(options))
                .run();
        if (keytool.code() != 0) {
            throw new IOException("keytool: " + keytool.output());
        }
    }

    private Path write(String name, boolean withKey) throws IOException {
        StringBuilder pem = new StringBuilder();
        try {
            KeyStore keys = store();
            for (Certificate certificate : keys.getCertificateChain(name)) {
                pem.append(block("CERTIFICATE", certificate.getEncoded()));
            }
            if (withKey) {
                pem.append(block(
                        "PRIVATE KEY", keys.getKey(name, PASSWORD.toCharArray()).getEncoded()));
            }
        } catch (GeneralSecurityException unexpected) {
            throw new IOException(unexpected);
        }
        return Files.writeString(directory.resolve(name + ".pem"), pem);
    }

    /** Writes a store of the given type, with the keys or only the certificates of some names. */
    public Path export(String type, String password, boolean withKeys, String... names)
            throws IOException, GeneralSecurityException {
        KeyStore all = store();
        KeyStore some = KeyStore.getInstance(type);
        some.load(null, null);
        for (String name : names) {
            if (withKeys) {
                some.setKeyEntry(
                        name,
                        all.getKey(name, PASSWORD.toCharArray()),
                        password.toCharArray(),
                        all.getCertificateChain(name));
            } else {
                some.setCertificateEntry(name, all.getCertificate(name));
            }
        }
        Path file = Files.createTempFile(directory, "store", "");
        try (OutputStream out = Files.newOutputStream(file)) {
            some.store(out, password.toCharArray());
        }
        return file;
    }

    /** Returns a key store with all certificates. */
    public KeyStore store() throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(store)) {
            KeyStore keys = KeyStore.getInstance("PKCS12");
            keys.load(in, PASSWORD.toCharArray());
            return keys;
        }
    }

    private static String block(String kind, byte[] der) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n";
    }
}
