package io.fluxkeeper.server.zookeeper.sasl;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/** Runs a KDC, a peer and its clients in one separate process, because {@code krb5.conf} is JVM-wide. */
final class KerberosProcess {
    private static final String REALM = "EXAMPLE.COM";

    private KerberosProcess() {}

    /** @param arguments a directory, the client principals, and after {@code --} the JAAS sections to connect with */
    public static void main(String[] arguments) {
        try {
            play(arguments);
            System.exit(0);
        } catch (Exception | Error broken) {
            broken.printStackTrace(System.err);
            System.exit(1); // the KDC's threads would keep the JVM alive
        }
    }

    private static void play(String[] arguments) throws Exception {
        List<String> all = List.of(arguments);
        Path directory = Path.of(all.get(0));
        List<String> clients = all.subList(1, all.indexOf("--"));
        SimpleKdcServer kerberos = new SimpleKdcServer();
        kerberos.setWorkDir(directory.toFile());
        kerberos.setKdcRealm(REALM);
        kerberos.setKdcHost("127.0.0.1");
        kerberos.setAllowUdp(false);
        kerberos.init(); // sets the system property for its krb5.conf
        kerberos.start();
        kerberos.createPrincipal("zookeeper/another@" + REALM);

        StringBuilder sections = new StringBuilder();
        for (String client : clients) {
            sections.append(section(kerberos, directory, client.replaceAll("\\W", ""), client));
        }
        Path jaas = Files.writeString(directory.resolve("clients.conf"), sections);
        System.setProperty("java.security.auth.login.config", jaas.toString());
        String own = section(kerberos, directory, "Server", "zookeeper/localhost");
        FluxkeeperServer server = FluxkeeperServer.builder()
                .set(ConfigKey.DATA, directory.resolve("data").toString())
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(
                        ConfigKey.JAAS,
                        Files.writeString(directory.resolve("server.conf"), own).toString())
                .set(ConfigKey.REMOVE_HOST, "true")
                .set(ConfigKey.REMOVE_REALM, "true")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        SaslClients.comeAndSay(
                server.zooKeeperAddress().orElseThrow().toString(), all.subList(all.indexOf("--") + 1, all.size()));
        server.stop().block(SOON);
        kerberos.stop();
    }

    /** As in ZooKeeper's documentation. */
    private static String section(SimpleKdcServer kerberos, Path directory, String name, String principal)
            throws Exception {
        File keys = directory.resolve(name + ".keytab").toFile();
        kerberos.createPrincipal(principal + "@" + REALM);
        kerberos.exportPrincipal(principal + "@" + REALM, keys);
        return """
                %s {
                  com.sun.security.auth.module.Krb5LoginModule required
                  useKeyTab=true
                  keyTab="%s"
                  storeKey=true
                  useTicketCache=false
                  principal="%s@%s";
                };
                """.formatted(name, keys, principal, REALM);
    }
}
