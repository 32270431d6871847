package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.server.tls.TestCertificates.PASSWORD;

import io.fluxkeeper.server.tls.TestCertificates;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.URIParameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** Writes the key stores and the JAAS file of a secured ZooKeeper, and connects clients with or without them. */
final class SecureClients implements AutoCloseable {
    private static final int SESSION_MILLIS = 40_000;

    private final Configuration previousJaas = Configuration.getConfiguration();
    private final Path directory;

    /**
     * A kind of client.
     *
     * @param certificate {@code server}, {@code kafka}, {@code guest} or {@code foreign}; null for none
     * @param login a section of the JAAS file; null for no SASL
     */
    record Credentials(
            boolean tls,
            @Nullable String certificate,
            @Nullable String login) {}

    SecureClients(Path directory) throws Exception {
        this.directory = directory;
        TestCertificates authority = new TestCertificates(directory);
        for (String name : List.of("server", "kafka", "guest")) {
            issue(authority, name);
        }
        issue(new TestCertificates(Files.createDirectory(directory.resolve("foreign"))), "foreign");
        authority.ca();
        KeyStore trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", authority.store().getCertificate("ca"));
        save(trusted, "trust.jks");
        Files.writeString(jaas(), """
                Server { MODULE required user_kafka="kafka-secret" user_guest="guest-secret"; };
                Client { MODULE required username="kafka" password="kafka-secret"; };
                Guest { MODULE required username="guest" password="guest-secret"; };
                WrongPassword { MODULE required username="kafka" password="mistyped"; };
                """.replace("MODULE", "org.apache.zookeeper.server.auth.DigestLoginModule"));
        Configuration.setConfiguration(Configuration.getInstance("JavaLoginConfig", new URIParameter(jaas().toUri())));
    }

    private void issue(TestCertificates authority, String name) throws Exception {
        authority.of(name);
        KeyStore.PasswordProtection password = new KeyStore.PasswordProtection(PASSWORD.toCharArray());
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setEntry(name, authority.store().getEntry(name, password), password);
        save(store, name + ".p12");
    }

    private void save(KeyStore store, String file) throws Exception {
        try (OutputStream out = Files.newOutputStream(directory.resolve(file))) {
            store.store(out, PASSWORD.toCharArray());
        }
    }

    private Path jaas() {
        return directory.resolve("jaas.conf");
    }

    /** The JVM options of a process that uses SASL. */
    List<String> jvmOptions() {
        return List.of("-Djava.security.auth.login.config=" + jaas(), "-Dzookeeper.fips-mode=false");
    }

    Path pem(String name) {
        return directory.resolve(name + ".pem");
    }

    /** Returns ZooKeeper's settings for the trust store and a key store. */
    Map<String, String> stores(String prefix, @Nullable String certificate) {
        Map<String, String> settings = new TreeMap<>();
        settings.put(
                prefix + "trustStore.location", directory.resolve("trust.jks").toString());
        settings.put(prefix + "trustStore.password", PASSWORD);
        if (certificate != null) {
            settings.put(
                    prefix + "keyStore.location",
                    directory.resolve(certificate + ".p12").toString());
            settings.put(prefix + "keyStore.password", PASSWORD);
        }
        return settings;
    }

    List<String> kafkaSettings() {
        List<String> lines = new ArrayList<>(List.of(
                "zookeeper.set.acl=true",
                "zookeeper.ssl.client.enable=true",
                "zookeeper.clientCnxnSocket=" + ClientCnxnSocketNetty.class.getName()));
        stores("zookeeper.ssl.", "kafka")
                .forEach((key, value) -> lines.add(key.toLowerCase(Locale.ROOT) + "=" + value));
        return lines;
    }

    /** Does not wait for the connection: the first request fails if the server refuses it. */
    ZooKeeper connect(int port, Credentials credentials) throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.fips-mode", "false");
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, String.valueOf(credentials.login != null));
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, Objects.requireNonNullElse(credentials.login, ""));
        if (credentials.tls) {
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
            stores("zookeeper.ssl.", credentials.certificate).forEach(config::setProperty);
        }
        return new ZooKeeper("127.0.0.1:" + port, SESSION_MILLIS, event -> {}, config);
    }

    /** Returns the result of one read by a new client. */
    KeeperException.Code read(int port, Credentials credentials, String path) throws IOException, InterruptedException {
        try (ZooKeeper client = connect(port, credentials)) {
            client.getData(path, false, null);
            return KeeperException.Code.OK;
        } catch (KeeperException refused) {
            return refused.code();
        }
    }

    @Override
    public void close() {
        Configuration.setConfiguration(previousJaas);
    }
}
