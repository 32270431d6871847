package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.tls.TestCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.apache.zookeeper.ZooKeeperMain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SecurityIT extends Installation {
    private static final String REALM = "EXAMPLE.COM";
    private static final String KRB5_CONF = "java.security.krb5.conf";

    @Test
    @ChecksKeys({"tls.certificate", "tls.key", "tls.ca", "tls.clients", "tls.clientCertificates", "access.super"})
    void certificatesDecideWhoConnectsAndWhoIsAnOperator() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        Path ca = certificates.ca();
        String[] chainAndKey = Files.readString(certificates.of("peer")).split("(?=-----BEGIN PRIVATE KEY)");
        LaunchedPeer peer = peer().set(
                        "tls.certificate", Files.writeString(directory.resolve("chain.pem"), chainAndKey[0]))
                .set("tls.key", Files.writeString(directory.resolve("key.pem"), chainAndKey[1]))
                .set("tls.ca", ca)
                .set("tls.clients", "required")
                .set("tls.clientCertificates", "required")
                .set("access.super", "user:root,x509:CN=ann,O=Example")
                .jvmOption("-Xlog:class+load:file=" + directory.resolve("classes.log"))
                .launch();
        Object[] asAnn = {"--ca", ca, "--cert", certificates.of("ann,O=Example")};
        Object[] asBob = {"--ca", ca, "--cert", certificates.of("bob,O=Example")};
        peer.awaitListening();

        String acl = "x509:CN=bob,O=Example:r,x509:CN=carl,O=Example:cdrwa";
        assertThat(command(peer, asBob, "create", "--acl", acl, "/closed", "text")
                        .code())
                .isZero();
        assertThat(command(peer, asBob, "get", "/closed")).isEqualTo(new Result(0, "text\n"));
        assertThat(command(peer, asBob, "set", "/closed", "x").output()).contains("NO_AUTH");
        assertThat(command(peer, asAnn, "set", "/closed", "x")).isEqualTo(new Result(0, "version 1\n"));

        assertThat(fluxkeeper("-c", peer.address(), "status").code())
                .as("without TLS")
                .isNotZero();
        assertThat(fluxkeeper("-c", peer.address(), "--ca", ca, "status").code())
                .as("without a certificate")
                .isNotZero();
        assertThat(Files.readAllLines(directory.resolve("classes.log")))
                .anyMatch(line -> line.contains(" io.netty.handler.ssl.SslHandler "))
                .filteredOn(line -> line.contains(" org.bouncycastle."))
                .as("loaded by a peer without a secret")
                .isEmpty();
    }

    @Test
    @ChecksKeys({"secret", "names", "insecure"})
    void aSecretClosesEveryPortThatIsNotDeclaredInsecure() throws Exception {
        Path secret = directory.resolve("secret");
        assertThat(run("bash", "-c", "umask 022; \"$0\" secret > \"$1\"", home.resolve("bin/fluxkeeper"), secret))
                .isEqualTo(new Result(0, ""));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)))
                .isEqualTo("rw-------");
        LaunchedPeer peer = peer().set("secret", secret)
                .set("names", "zk.example")
                .set("insecure", "admin")
                .start();
        Path token = Files.writeString(
                directory.resolve("token"),
                fluxkeeper("secret", "--operator-token", secret).output());

        assertThat(command(peer, new Object[] {"--secret", secret}, "create", "/a", "1")
                        .code())
                .isZero();
        assertThat(fluxkeeper("-c", peer.address(), "get", "/a").output()).contains("requires TLS");
        Object[] byName = {"--ca", secret, "--server-name", "zk.example"};
        assertThat(command(peer, byName, "get", "/a").output()).contains("must authenticate");
        assertThat(command(peer, byName, "--token-file", token, "get", "/a")).isEqualTo(new Result(0, "1\n"));
        assertThat(peer.log()).contains("administration at 127.0.0.1:" + peer.adminPort + " is declared insecure");
    }

    @Test
    @ChecksKeys("access.plain")
    void remoteUsersMaySendTokensWithoutTlsOnlyIfAllowed() throws Exception {
        LaunchedPeer peer = peer().debuggable().start();
        Path token = peer.data.resolve("operator.token");
        await().until(() ->
                fluxkeeper("-c", peer.address(), "--token-file", token, "users", "add", "--no-password", "ann")
                                .code()
                        == 0);
        String secret = fluxkeeper("-c", peer.address(), "--token-file", token, "users", "token", "ann", "test")
                .output()
                .lines()
                .findFirst()
                .orElseThrow();

        assertThat(whoAmIFromAnotherMachine(peer, secret)).contains("access.plain");

        peer.stop();
        peer.set("access.plain", true).start();
        assertThat(whoAmIFromAnotherMachine(peer, secret)).contains("user:ann");
    }

    @Test
    @ChecksKeys({
        "access.jaas",
        "access.required",
        "kerberos.removeHostFromPrincipal",
        "kerberos.removeRealmFromPrincipal"
    })
    void onlyClientsWithAKerberosTicketAreServed() throws Exception {
        SimpleKdcServer kdc = new SimpleKdcServer();
        kdc.setWorkDir(directory.toFile());
        kdc.setKdcRealm(REALM);
        kdc.setKdcHost("127.0.0.1");
        kdc.setKdcTcpPort(port());
        kdc.setAllowUdp(false);
        kdc.init();
        String krb5 = "-D" + KRB5_CONF + "=" + System.clearProperty(KRB5_CONF);
        kdc.start();
        try {
            int zooKeeperPort = port();
            LaunchedPeer peer = peer().jvmOption(krb5)
                    .set("zookeeper.clientPort", zooKeeperPort)
                    .set("access.jaas", jaasFile(kdc, "Server", "zookeeper/localhost"))
                    .set("access.required", "sasl")
                    .set("kerberos.removeHostFromPrincipal", true)
                    .set("kerberos.removeRealmFromPrincipal", true)
                    .start();

            Result whoAmI = run(
                    Launcher.jdkTool("java"),
                    "-XX:TieredStopAtLevel=1",
                    krb5,
                    "-Djava.security.auth.login.config=" + jaasFile(kdc, "Client", "hbase/host1"),
                    "-Dzookeeper.server.principal=zookeeper/localhost",
                    "-cp",
                    Launcher.CLASS_PATH,
                    ZooKeeperMain.class.getName(),
                    "-server",
                    "127.0.0.1:" + zooKeeperPort,
                    "whoami");

            assertThat(whoAmI.output().lines()).contains("sasl: hbase");
            assertThat(peer.api().call("znode.get", "{'path':'/'}")).contains("NO_AUTH");
        } finally {
            kdc.stop();
        }
    }

    private String whoAmIFromAnotherMachine(LaunchedPeer peer, String secret) throws Exception {
        try (Debugger debugger = peer.debugger()) {
            return debugger.withClientsRemote(
                            () -> fluxkeeper("-c", peer.address(), "--auth", "user:ann:" + secret, "whoami"))
                    .output();
        }
    }

    private Result command(LaunchedPeer peer, Object[] options, Object... command) throws Exception {
        return fluxkeeper(Stream.of(new Object[] {"-c", peer.address()}, options, command)
                .flatMap(Stream::of)
                .toArray());
    }

    private Path jaasFile(SimpleKdcServer kdc, String section, String name) throws Exception {
        Path keytab = directory.resolve(section + ".keytab");
        String principal = name + "@" + REALM;
        kdc.createPrincipal(principal);
        kdc.exportPrincipal(principal, keytab.toFile());
        return Files.writeString(directory.resolve(section + ".conf"), """
                %s {
                  com.sun.security.auth.module.Krb5LoginModule required
                  useKeyTab=true keyTab="%s" storeKey=true principal="%s";
                };
                """.formatted(section, keytab, principal));
    }
}
