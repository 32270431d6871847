package io.fluxkeeper.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.PeerAddress;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.front.PortKind;
import io.fluxkeeper.server.runtime.PortSecurity;
import io.fluxkeeper.server.tls.Certificates;
import io.fluxkeeper.server.tool.Tools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ZooCfgTest {
    private static final Path SAMPLES = Path.of("src/test/resources/zoocfg");
    private static final String UNEXPLAINED = ".*(unknown key|no counterpart).*";

    @TempDir
    private Path directory;

    private List<String> converted(String text, String... options) throws IOException {
        return converted(Files.writeString(directory.resolve("zoo.cfg"), text), options);
    }

    private static List<String> converted(Path file, String... options) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            new Tools(new PrintStream(out, true, StandardCharsets.UTF_8))
                    .run(
                            "import-zookeeper",
                            Stream.concat(Stream.of(file.toString()), Stream.of(options))
                                    .toArray(String[]::new));
        } catch (Tools.FailedException refused) {
            assertThat(out.size()).as("bytes printed before a refusal").isZero();
            throw new IOException(refused.getMessage(), refused);
        }
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private ServerConfig sample(String name, String... options) throws IOException {
        List<String> lines = converted(SAMPLES.resolve(name + ".cfg"), options);
        assertThat(lines).noneMatch(line -> line.matches(UNEXPLAINED));
        return config(lines);
    }

    private ServerConfig standalone(String... lines) throws IOException {
        return config(converted("clientPort=2181\n" + String.join("\n", lines)));
    }

    /** Parses the configuration with the id filled in, as users do through the environment variable. */
    private ServerConfig config(List<String> lines) throws IOException {
        String text = String.join("\n", lines).replace("${FLUXKEEPER_ID}", "2").replace("${FLUXKEEPER_HOST}", "zoo2");
        return ServerConfig.of(ConfigText.ofFile(Files.writeString(directory.resolve("fluxkeeper.yaml"), text)));
    }

    @Test
    void keepsTheNamesOfMetricsOnlyForPrometheusAndSaysIfItsPortCloses() throws IOException {
        String provider = "metricsProvider.className=a.PrometheusMetricsProvider";

        assertThat(standalone().zooKeeperMetrics()).isFalse();
        assertThat(standalone(provider).zooKeeperMetrics()).isTrue();
        assertThat(converted("clientPort=2181\nadmin.serverPort=8080\n" + provider))
                .anyMatch(line -> line.contains("port 7000 stays closed"));
    }

    @Test
    void outputIsAValidConfiguration() throws IOException {
        List<String> lines = converted("""
                tickTime=2000
                initLimit=10
                syncLimit=5
                dataDir=/var/lib/zookeeper
                clientPort=2181
                maxClientCnxns=60
                server.1=zoo1:2888:3888
                server.2=zoo2:2888:3888
                server.3=zoo3:2888:3888:observer
                autopurge.purgeInterval=1
                flux.capacitor=on
                """);
        ServerConfig config = config(lines);
        assertThat(config.ensemble())
                .containsEntry(new PeerId(1), new PeerAddress("zoo1", 2888, 7400))
                .hasSize(3);
        assertThat(config.zooKeeper().port()).isEqualTo(2181);
        assertThat(config.connectionsPerAddressMax()).isEqualTo(60);
        assertThat(lines)
                .contains(
                        "# peer 3 was an observer: once all peers are up, run `fluxkeeper ensemble 3=zoo3:2888:7400:observer"
                                + " --secret /etc/fluxkeeper.secret`",
                        "# session timeouts were 4000 to 40000 ms: once the ensemble is up, run `fluxkeeper settings"
                                + " sessionTimeoutMillisMin=4000 sessionTimeoutMillisMax=40000 --secret /etc/fluxkeeper.secret`",
                        "# flux.capacitor: unknown key, not converted; check its spelling",
                        "# autopurge.purgeInterval: not needed; old files are deleted automatically");
    }

    /** A file saved on Windows, with the members in a separate dynamic configuration file as ZooKeeper writes it. */
    @Test
    void everyFormOfTheFileIsUnderstood() throws IOException {
        Files.writeString(
                directory.resolve("zoo.cfg.dynamic"),
                "server.1=[fd00::1]:2888:3888:participant;0.0.0.0:2182\nserver.2 = zoo2:2888:3888;2182\n");
        ServerConfig config = config(converted("\ufeffdataDir=/data\r\ndynamicConfigFile=zoo.cfg.dynamic\r\n"));
        assertThat(config.ensemble())
                .containsEntry(new PeerId(1), new PeerAddress("fd00::1", 2888, 7400))
                .hasSize(2);
        assertThat(config.zooKeeper().port()).isEqualTo(2182);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM"})
    void otherEncodingsAreRead(String encoding) throws IOException {
        Path file = Files.write(
                directory.resolve("zoo.cfg"), "# Zürich\nclientPort=2182\n".getBytes(Charset.forName(encoding)));
        assertThat(config(converted(file)).zooKeeper().port()).isEqualTo(2182);
    }

    @Test
    void configThatZooKeeperRejectsIsRejected() {
        assertThatThrownBy(() -> converted("1\n")).hasMessageContaining("is not a zoo.cfg");
        assertThatThrownBy(() -> converted("dataDir=/data\ntickTime=2,000\n"))
                .hasMessageContaining("tickTime must be a whole number");
    }

    @Test
    void aSingleServerNeedsNoEnsemble() throws IOException {
        ServerConfig config = config(converted("clientPort=2181\ndataDir=/data\nsecureClientPort=2281\n"));
        assertThat(config.isAlone()).isTrue();
        assertThat(config.tls()).isNotNull();
    }

    @Test
    void everyKeyOfTheAdministratorGuideIsKnown() throws IOException {
        for (String key : Files.readAllLines(SAMPLES.resolve("keys.txt"))) {
            try {
                assertThat(converted("clientPort=2181\n" + key + "=true")).noneMatch(line -> line.matches(UNEXPLAINED));
            } catch (IOException refused) {
                assertThat(refused.getMessage()).containsAnyOf(key, "enforce.auth.schemes", "access.super");
            }
        }
    }

    @Test
    void strimziKeepsItsPlainPortOnLoopback() throws IOException {
        ServerConfig config = sample("strimzi");

        assertThat(config.tls().clients()).isEqualTo(TlsUse.REQUIRED);
        assertThat(config.tls().peers()).isEqualTo(TlsUse.REQUIRED);
        assertThat(config.tls().certificatesRequired()).isTrue();
        assertThat(config.zooKeeper()).hasToString("127.0.0.1:12181");
        assertThat(config.tls().zooKeeper().securePort()).hasToString("0.0.0.0:2181");
        assertThat(config.clients()).hasToString("127.0.0.1:7400");
        assertThat(config.zooKeeperAdvertised().off()).isTrue();
        assertThat(config.admin()).isNull();
    }

    @Test
    void bitnamiKeepsSeparateStoresAndGivesNoX509Identities() throws IOException {
        ServerConfig config = sample("bitnami", "-Djava.security.auth.login.config=/conf/jaas.conf");

        assertThat(config.tls().files().ca()).isNull();
        assertThat(config.tls().peerFiles().ca()).hasToString("/quorum/trust.jks");
        assertThat(config.tls().peerFiles().keyPassword().text()).isEqualTo("two");
        assertThat(config.sasl().jaas()).hasToString("/conf/jaas.conf");
        assertThat(config.access().required()).isEmpty();
        assertThat(config.zooKeeperWords()).containsExactly("srvr", "mntr", "ruok");
        assertThat(config.peers()).hasToString("0.0.0.0:2888");
        assertThat(config.admin()).hasToString("0.0.0.0:9141");
    }

    @Test
    void confluentGetsNoPlainPort() throws IOException {
        ServerConfig config = sample("confluent");

        assertThat(config.zooKeeper()).isNull();
        assertThat(config.tls().certificatesRequired()).isTrue();
        assertThat(config.tls().zooKeeper().protocols()).containsExactly("TLSv1.3");
        assertThat(config.access().operators()).containsExactly(new Identity("x509", "CN=admin,O=Example"));
        assertThat(config.clients()).hasToString("localhost:7401");
    }

    @Test
    void dockerImageKeepsZooKeepersDefaults() throws IOException {
        ServerConfig config = sample("docker");

        assertThat(config.ensemble()).containsEntry(config.id(), new PeerAddress("zoo2", 2888, 7400));
        assertThat(config.peers()).hasToString("0.0.0.0:2888");
        assertThat(config.zooKeeper()).hasToString("0.0.0.0:2181");
        assertThat(config.zooKeeperWords()).containsExactly("srvr");
        assertThat(config.connectionsPerAddressMax()).isEqualTo(60);
        assertThat(config.admin()).hasToString("0.0.0.0:8080");
    }

    /** Each converted file must pass the rule for starting, and open nothing but ZooKeeper's port. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clientPort=2181                                                                        | true  | false
            clientPort=2181 clientPortAddress=127.0.0.1                                            | true  | false
            clientPort=2181 sessionRequireClientSASLAuth=true                                      | true  | false
            clientPort=2181 client.portUnification=true admin.serverPort=8080                      | true  | false
            clientPort=2181 admin.serverPort=8080                                                  | true  | true
            clientPort=2181 REMOTE                                                                 | true  | true
            clientPort=2181 LOCAL                                                                  | true  | false
            clientPort=2181 LOCAL quorumListenOnAllIPs=true                                        | true  | true
            clientPort=2181 REMOTE sslQuorum=true portUnification=true                             | true  | false
            clientPort=2181 REMOTE sslQuorum=true admin.serverPort=8080                            | true  | true
            clientPort=2181 secureClientPort=2281 REMOTE                                           | true  | true
            secureClientPort=2281 ssl.clientAuth=none                                              | true  | false
            secureClientPort=2281 ssl.clientAuth=want sessionRequireClientSASLAuth=true            | false | false
            secureClientPort=2281 admin.serverPort=8080 LOCAL                                      | false | false
            secureClientPort=2281 REMOTE                                                           | false | true
            """)
    void onlyZooKeepersOpenPortStaysOpen(String zooCfg, boolean declared, boolean needsSecret) throws IOException {
        List<String> lines =
                converted(zooCfg.replace("REMOTE", "server.1=192.0.2.1:2888:3888 server.2=192.0.2.2:2888:3888")
                        .replace("LOCAL", "server.1=127.0.0.1:2888:3888 server.2=127.0.0.2:2888:3888")
                        .replace(' ', '\n'));
        String secret = Files.writeString(directory.resolve("secret"), Certificates.newSecret())
                .toString();

        ServerConfig config = config(lines.stream()
                .map(line -> line.replace("/etc/fluxkeeper.secret", secret))
                .toList());

        assertThat(PortSecurity.check(config)).allMatch(warning -> warning.contains("for ZooKeeper clients"));
        assertThat(config.access().insecure()).isEqualTo(declared ? Set.of(PortKind.ZOOKEEPER) : Set.of());
        assertThat(lines.stream().anyMatch(line -> line.startsWith("# insecure: ZooKeeper accepted")))
                .isEqualTo(declared);
        assertThat(config.access().secret() != null).isEqualTo(needsSecret);
        assertThat(lines.stream().anyMatch(line -> line.contains("`fluxkeeper secret > secret`")))
                .isEqualTo(needsSecret);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zoo2", "127.0.0.1"})
    void theClientsCaCertifiesNoPeer(String host) throws IOException {
        TlsSettings tls = standalone(
                        "secureClientPort=2281", "server.1=127.0.0.1:2888:3888", "server.2=" + host + ":2889:3889")
                .tls();

        assertThat(tls.peers() == TlsUse.OFF || tls.peerFiles().ca() == null)
                .as(tls.toString())
                .isTrue();
    }

    @Test
    void restrictionsAreConverted() throws IOException {
        String digest = "DigestAuthenticationProvider.superDigest=super:xQJmxLMiHGwaqBvst5y6rkB6HQs=";
        ServerConfig sasl = standalone("sessionRequireClientSASLAuth=true", "superUser.1=root", digest);

        assertThat(sasl.access().required()).containsExactly("sasl");
        assertThat(sasl.access().operators()).containsExactly(new Identity("sasl", "root"));
        assertThat(standalone(digest).access().operators()).hasSize(1);
        assertThat(standalone("enforce.auth.enabled=true", "enforce.auth.schemes=x509, sasl")
                        .access()
                        .required())
                .containsOnly("sasl", "x509");
        assertThat(standalone("admin.forceHttps=true").admin()).hasToString("127.0.0.1:8080");
        assertThat(converted("clientPort=2181\nskipACL=yes\naudit.enable=true"))
                .contains("audit: on")
                .anyMatch(line -> line.contains("enforceAcls=0"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.crl=true",
                "ssl.quorum.ocsp=true\nsslQuorum=true",
                "ssl.clientHostnameVerification=true",
                "ssl.clientAuth=need # comment",
                "ssl.enabledProtocols=TLSv1",
                "ssl.keyStore.type=BCFKS",
                "quorum.auth.serverRequireSasl=true",
                "authProvider.1=com.example.Provider",
                "enforce.auth.schemes=digest\nenforce.auth.enabled=true",
                "DigestAuthenticationProvider.enabled=false",
                "sessionRequireClientSASLAuth=yes",
                "sasl.serverconfig=Other",
                "weight.1=0",
                "server.0=c:2888:3888",
                "server.3=c"
            })
    void settingThatCannotBeKeptIsRefused(String line) {
        assertThatThrownBy(
                        () -> converted("secureClientPort=2281\nserver.1=a:2888:3888\nserver.2=b:2888:3888\n" + line))
                .hasMessageContaining(line.substring(0, line.indexOf('=')));
    }

    @Test
    void systemPropertiesApplyAsInZooKeeper() throws IOException {
        Files.writeString(directory.resolve("java.env"), """
            # JVMFLAGS=-Dzookeeper.superUser=old
            SERVER_JVMFLAGS="-Dzookeeper.sessionRequireClientSASLAuth=true -Djute.maxbuffer=0x200000 \\
              -Dzookeeper.maxCnxns=1 -Dzookeeper.secureClientPort=1 -Dzookeeper.log.dir=$LOGS \\
              -Djava.security.auth.login.config=$CONF/jaas.conf"
            """);
        assertThatThrownBy(this::standalone).hasMessageContaining("-Djava.security.auth.login.config=VALUE");

        ServerConfig config =
                config(converted("clientPort=2181\nmaxCnxns=7", "-Djava.security.auth.login.config=/jaas"));

        assertThat(config.access().required()).containsExactly("sasl");
        assertThat(config.access().operators()).isEmpty();
        assertThat(config.zooKeeperRequestBytesMax()).isEqualTo(2 << 20);
        assertThat(config.connectionsMax()).isEqualTo(7);
        assertThat(config.tls()).isNull();
    }

    @Test
    void portZeroOpensNoPort() throws IOException {
        ServerConfig secure = config(converted("clientPort=0\nsecureClientPort=2281\nadmin.serverPort=0"));
        assertThat(secure.zooKeeper()).isNull();
        assertThat(secure.admin()).isNull();
        assertThat(standalone("secureClientPort=0").tls()).isNull();
    }

    @Test
    void clientOptionsDoNotApplyToTheServer() throws IOException {
        Files.writeString(directory.resolve("zookeeper-env.sh"), """
   CONF=/conf # the server's files
   SERVER_JVMFLAGS=-Djava.security.auth.login.config=/replaced
   export SERVER_JVMFLAGS="-Djava.security.auth.login.config=${CONF}/server"
   if [ -n "$LARGE" ]; then SERVER_JVMFLAGS="$SERVER_JVMFLAGS -Xmx4g"; fi
   export CLIENT_JVMFLAGS="$CLIENT_JVMFLAGS -Djava.security.auth.login.config=/client
     -Dzookeeper.superUser=me"
   """);
        assertThat(standalone().sasl().jaas()).hasToString("/conf/server");
        assertThat(standalone().access().operators()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zookeeper/conf/environment", "default/zookeeper"})
    void debiansScriptsAreRead(String script) throws IOException {
        Path conf = Files.createDirectories(directory.resolve("etc/zookeeper/conf"));
        Files.createDirectories(directory.resolve("etc/default"));
        Files.writeString(conf.resolve("environment"), """
                ZOOMAIN=org.apache.zookeeper.server.quorum.QuorumPeerMain
                ZOOCFG=/etc/zookeeper/conf/zoo.cfg
                ZOO_LOG4J_PROP=INFO,ROLLINGFILE
                JAVA_OPTS=""

                # A comment that names `zkCli.sh`
                JAVA=/usr/bin/java
                CLASSPATH="/etc/zookeeper/conf:/usr/share/java/zookeeper.jar"
                """);
        Files.writeString(directory.resolve("etc/default/zookeeper"), "#JAVA_OPTS=\"\"\n");
        Files.writeString(
                directory.resolve("etc/" + script),
                "JAVA_OPTS='-Dzookeeper.sessionRequireClientSASLAuth=true'",
                StandardOpenOption.APPEND);
        assertThat(config(converted(Files.writeString(conf.resolve("zoo.cfg"), "clientPort=2181")))
                        .access()
                        .required())
                .containsExactly("sasl");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ". /etc/security.sh",
                "JVMFLAGS=\"-Xmx1g $SECURITY\"",
                "JVMFLAGS=$(cat flags)",
                "[ -f /test ] && JVMFLAGS=-Dzookeeper.superUser=test",
                "KAFKA_OPTS=-Dzookeeper.superUser=test"
            })
    void optionsThatOnlyAShellCouldTellAreRefused(String script) throws IOException {
        Files.writeString(directory.resolve("java.env"), script);
        assertThatThrownBy(this::standalone).hasMessageContaining("running server");
        assertThat(config(converted("clientPort=2181", "--ignore-scripts"))
                        .access()
                        .operators())
                .isEmpty();
    }

    @Test
    void aRefusalNamesTheScriptWithTheUnknownOption() throws IOException {
        Path script = Files.writeString(directory.resolve("java.env"), "JVMFLAGS=$SECURITY");
        assertThatThrownBy(this::standalone).hasMessageContaining("JVMFLAGS includes $SECURITY in " + script);
    }

    @Test
    void eachServerKeepsItsOwnClientAddress() throws IOException {
        String text = "dataDir=" + directory + "\nserver.1=a:2888:3888;127.0.0.1:2181\nserver.2=b:2888:3888;2182";
        assertThatThrownBy(() -> converted(text)).hasMessageContaining("--id");

        Files.writeString(directory.resolve("myid"), "1\n");
        assertThat(config(converted(text)).zooKeeper()).hasToString("127.0.0.1:2181");
        assertThat(config(converted(text, "--id", "2")).zooKeeper()).hasToString("0.0.0.0:2182");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$HOME/$x", "a${b}$${c", "file:x", "a: \"b\" #ü", "007007"})
    void passwordsSurviveLiterallyAndAreNotLogged(String password) throws IOException {
        ServerConfig config = standalone("secureClientPort=2281", "ssl.keyStore.password=" + password);

        assertThat(config.tls().files().keyPassword().text()).isEqualTo(password);
        assertThat(config.toString()).doesNotContain(password);
    }

    @Test
    void theContainerIntervalNamesItsSetting() throws IOException {
        assertThat(converted("clientPort=2181\nznode.container.checkIntervalMs=1000"))
                .anyMatch(line -> line.contains("checkIntervalMs") && line.contains("containerCheckMillis"));
    }

    @Test
    void anEscapedDollarSignIsExplained() throws IOException {
        assertThat(converted("secureClientPort=2281\nssl.keyStore.password=$ecret"))
                .anyMatch(line -> line.startsWith("# tls.keyPassword: $ is escaped"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "admin.forceHttps=true\nadmin.needClientAuth=true",
                "metricsProvider.className=a.PrometheusMetricsProvider\nmetricsProvider.httpsPort=7443"
            })
    void metricsThatNeededACertificateAreNotServed(String lines) throws IOException {
        assertThat(standalone(lines).admin()).isNull();
    }

    @Test
    void suggestedCommandsUseTheOperatorTokenIfSaslIsRequired() throws IOException {
        List<String> lines = converted("""
                clientPort=2181
                dataDir=/data
                sessionRequireClientSASLAuth=true
                sslQuorum=true
                server.1=zoo1:2888:3888
                server.2=zoo2:2888:3888:observer
                """);

        assertThat(lines)
                .filteredOn(line -> line.matches(".*`fluxkeeper (settings|ensemble) .*"))
                .hasSize(2)
                .allMatch(line -> line.contains(" --token-file DATA/operator.token"));
        assertThat(lines).anyMatch(line -> line.contains("add sasl:super to access.super"));
    }

    @Test
    void suggestedCommandsHaveTheOptionsThatTheyNeed() throws IOException {
        List<String> lines = converted("""
                secureClientPort=2281
                dataDir=/data
                dataLogDir=/logs
                skipACL=yes
                server.1=zoo1:2888:3888
                server.2=zoo2:2888:3888:observer
                """);

        assertThat(lines).anyMatch(line -> line.contains("import-zookeeper /data --logs /logs --out FILE"));
        assertThat(lines)
                .filteredOn(line -> line.matches(".*`fluxkeeper (settings|ensemble) .*"))
                .hasSize(3)
                .allMatch(line ->
                        line.contains(" --secret /etc/fluxkeeper.secret --ca FILE --cert FILE --server-name NAME`"));
    }
}
