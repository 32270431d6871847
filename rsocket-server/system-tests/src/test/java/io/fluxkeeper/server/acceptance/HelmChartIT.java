package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.kubernetes.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the archive's chart with Helm and a real API server. {@link KubernetesProcedures} also runs its pods. */
@Tag("long")
class HelmChartIT extends Installation {
    private static final String EVERYTHING =
            "replicas=5,insecure={zookeeper},names={fk.example},tls.secretName=tls,storage.className=fast,config.webSocketPort=7800,"
                    + "backup.claimName=backups,backup.tokenSecretName=token,backup.certificateSecretName=job,"
                    + "image.repository=registry:5000/fk,cpu=1.5,storage.size=1500Mi,backup.schedule=@daily,terminationGracePeriodSeconds=90,"
                    + "cpuLimit=2,extraEnv[0].name=TZ,extraEnv[0].value=UTC,extraEnvFrom[0].secretRef.name=keys,"
                    + "livenessProbe.failureThreshold=6,startupProbe.failureThreshold=60,"
                    + "extraVolumes[0].name=jaas,extraVolumes[0].secret.secretName=jaas,"
                    + "extraVolumeMounts[0].name=jaas,extraVolumeMounts[0].mountPath=/jaas";

    private static TestCluster cluster;

    @BeforeAll
    static void startApiServer(@TempDir Path folder) {
        cluster = new TestCluster(folder, home);
        cluster.awaitApiServer();
        cluster.run("kubectl label namespace default pod-security.kubernetes.io/warn=restricted");
    }

    @AfterAll
    static void stopApiServer() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replicas=3",
                "replicas=1,zookeeper.enabled=false,networkPolicy.enabled=false",
                "config=null,podAnnotations=null,jvmOptions=null,readinessProbe=null,extraEnv=null",
                "secretName=,insecure={all}",
                "secretName=,insecure={clients,admin,peers},zookeeper.enabled=false",
                "backup.claimName=backups,insecure=null,names=null",
                EVERYTHING + ",secretName=,insecure=null,config.access.required=user",
                EVERYTHING,
                EVERYTHING + ",restore=file,restoreClientsStopped=true"
            })
    void passesLintTheSchemasAndTheRestrictedPodSecurityStandard(String values) {
        cluster.run("helm lint --strict kubernetes/chart --set 'secretName=s," + values + "'");
        cluster.run(
                template(values) + " | kubectl create --dry-run=server --validate=strict --warnings-as-errors -f -");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replica=5                                   | replica
            memoryMiB=512                               | memoryMiB
            tls.peers=off                               | peers
            jvmOptions=-Xmx2g                           | set memoryMiB
            jvmOptions=-Xms2g                           | set memoryMiB
            storage.size=100Mi                          | storage.size must be at least
            image.repository=registry:5000/fk:0.5.0     | set image.tag
            replicas=null                               | replicas
            memoryMiB=null                              | memoryMiB
            backup.keep=null                            | keep
            tls.secretName=tls,tls.peers=null           | peers
            fullnameOverride=Shop                       | must start with a letter
            cpu=2cores                                  | cpu
            readinessProbe.initialDelaySeconds=0        | at least dnsCacheSeconds
            cpuLimit=2cores                             | cpuLimit
            livenessProbe.period=5                      | period
            extraEnv[0].name=FLUXKEEPER_SERVER_OPTS     | extraEnv must not set FLUXKEEPER_SERVER_OPTS
            extraEnv[0].name=FLUXKEEPER_CFG_ACCEPT_LOSS | extraEnv must not set FLUXKEEPER_CFG_ACCEPT_LOSS
            extraEnv[0].name=FLUXKEEPER_CFG_TLS_PEERS   | extraEnv must not set FLUXKEEPER_CFG_TLS_PEERS
            backup.schedule=daily                       | schedule
            config.acceptLoss=true                      | config.acceptLoss must not be set
            config.tls.clients=required                 | config.tls.clients must not be set
            config.zookeeper.secureClientPort=2281      | ZooKeeper clients use port 2181
            config.zookeeper.clientPortAddress=::1      | ZooKeeper clients use port 2181
            restore=file                                | backup.claimName must
            secretName=                                 | kubectl create secret generic fluxkeeper
            secretName=,insecure={clients,peers}        | open to anyone: zookeeper,admin.
            secretName=,tls.secretName=tls              | open to anyone: clients,zookeeper.
            tls.secretName=tls,tls.peers=both           | open to anyone: peers.
            tls.secretName=tls,tls.clients=both         | open to anyone: clients,zookeeper,admin.
            config.zookeeper.clientPortTls=off          | open to anyone: zookeeper.
            insecure={client}                           | insecure
            config.insecure=all                         | config.insecure must not be set
            extraEnv[0].name=FLUXKEEPER_CFG_INSECURE    | extraEnv must not set FLUXKEEPER_CFG_INSECURE
            secretName=,insecure={all},backup.claimName=b,backup.tokenSecretName=t | backups need secretName
            """)
    void rejectsWrongValues(String values, String message) {
        assertThat(cluster.refusal(template(values))).contains(message);
    }

    @Test
    void theSecretClosesThePeer() throws Exception {
        PackagedPeer peer = new PackagedPeer(this).withSecret().startPod(cluster.run(template("names={fk.example}")));

        peer.assertClosed();
        assertThat(peer.word("srvr")).doesNotContain("Zxid");
        for (String name : List.of("fluxkeeper", "fluxkeeper-1.fluxkeeper-peers.default", "fk.example")) {
            peer.assertCertifiedFor(name);
        }
    }

    @Test
    void theFirstStepOfAnUpgradeAdmitsEverybody() throws Exception {
        PackagedPeer peer = new PackagedPeer(this).withSecret().startPod(cluster.run(template("insecure={all}")));

        peer.assertOpen();
        assertThat(peer.word("srvr")).contains("Zxid");
    }

    /** During a rollout, a container of 0.7.0 may restart with the new ConfigMap, and must know all its keys. */
    @Test
    void theSecretChangesOnlyThePods() {
        String configMap = " -s templates/configmap.yaml";

        assertThat(cluster.run(template("insecure={zookeeper},names={fk.example}") + configMap))
                .isEqualTo(cluster.run(template("secretName=,insecure={all}") + configMap))
                .doesNotContain("insecure");
    }

    @Test
    void theBackupJobNeedsOnlyTheSecret() {
        assertThat(cluster.run(template("backup.claimName=backups") + " -s templates/backup.yaml"))
                .contains("FLUXKEEPER_SECRET_FILE", "secretName: \"s\"")
                .doesNotContain("TOKEN");
    }

    @Test
    void aRestoreNeitherStartsEmptyPeersNorReusesVolumes() {
        String install = "helm install lost kubernetes/chart --set secretName=s,backup.claimName=backups,restore=file";
        cluster.run(install);

        assertThat(cluster.refusal("helm upgrade lost kubernetes/chart --reuse-values --set restore="))
                .contains("the restore has not succeeded");
        cluster.run("helm uninstall lost");
        assertThat(cluster.refusal(install)).contains("the volume data-lost-1 exists");
    }

    @Test
    void theMemoryLimitLeavesRoomForTheJvm() {
        assertThat(home.resolve("kubernetes/fluxkeeper.yaml"))
                .content()
                .contains("-XX:MaxDirectMemorySize=512m", "limits: {memory: 2Gi}");
        assertThat(cluster.run(template("memoryMiB=4096")))
                .contains("-Xmx2048m -XX:MaxDirectMemorySize=1024m", "limits: {memory: 4096Mi}");
    }

    @Test
    void thePodTakesVariablesSidecarsACpuLimitAndProbeSettings() throws IOException {
        Path values = Files.writeString(directory.resolve("values.yaml"), """
                cpuLimit: 1500m
                extraEnv: [{name: FLUXKEEPER_CFG_TLS_KEY_PASSWORD, valueFrom: {secretKeyRef: {name: keys, key: tls}}}]
                extraEnvFrom: [{configMapRef: {name: tuning}}]
                sidecars: [{name: logs, image: shipper}]
                livenessProbe: {periodSeconds: 20}
                readinessProbe: {failureThreshold: 7}
                startupProbe: {failureThreshold: 60}
                """);
        String peer = ".spec.template.spec.containers[0]";
        String fields = Stream.of(
                        "..containers[*].name",
                        peer + ".resources.limits.cpu",
                        "..secretKeyRef.name",
                        "..configMapRef.name",
                        "..livenessProbe['periodSeconds','timeoutSeconds']",
                        "..readinessProbe['failureThreshold','initialDelaySeconds']",
                        "..startupProbe.failureThreshold",
                        "..startupProbe.httpGet.path")
                .collect(Collectors.joining("};{", "{", "}"));

        assertThat(cluster.run("helm template a kubernetes/chart --set secretName=s -s templates/statefulset.yaml -f "
                        + values + " | kubectl create --dry-run=server -f - -o jsonpath=\"" + fields
                        + "\" 2> /dev/null"))
                .isEqualTo("peer logs;1500m;keys;tuning;20 5;7 30;60;/livez");
    }

    @Test
    void emptyListsAdmitOnlyThePeersAndTheBackupJob() {
        String rules = cluster.run("""
                helm template a kubernetes/chart --set secretName=s -s templates/networkpolicy.yaml --set-json 'networkPolicy={"clients":[],"admin":[]}' |
                  kubectl create --dry-run=server -f - -o jsonpath='{range .spec.ingress[*]}{.ports[*].port} from {.from..app};{end}'
                """);

        assertThat(rules).isEqualTo("7500 7400 from a;7600 from a-backup;");
    }

    @Test
    void peersAreSpreadOverNodesAndZones() {
        String constraints = cluster.run("""
                helm template a kubernetes/chart --set secretName=s -s templates/statefulset.yaml | kubectl create --dry-run=server -f - \
                -o jsonpath='{range ..topologySpreadConstraints[*]}{.topologyKey} {.labelSelector..app};{end}'
                """);

        assertThat(constraints).isEqualTo("kubernetes.io/hostname a;topology.kubernetes.io/zone a;");
    }

    @ParameterizedTest
    @CsvSource({"services, 7400 2181;7400 7500 7600 2181;", "networkpolicy, 7500 7400 7600 7400 2181;"})
    void zooKeepersPortIsExposed(String file, String ports) {
        String command = template("replicas=3") + " -s templates/" + file + ".yaml"
                + " | kubectl create --dry-run=server -f - -o jsonpath='{.spec..port};'";

        assertThat(cluster.run(command)).isEqualTo(ports);
    }

    @Test
    void prometheusGetsTheLabelThatTheAlertsGroupBy() {
        assertThat(cluster.run(template("podMonitor.enabled=true")))
                .contains("ensemble: \"fluxkeeper\"", "podTargetLabels: [ensemble]");
    }

    @Test
    void theImageHasTheVersionOfTheArchive() throws Exception {
        String version = fluxkeeper("server", "--version")
                .output()
                .strip()
                .replaceFirst("\\+.*", "")
                .replace(' ', ':');

        assertThat(cluster.run(template("replicas=3"))).contains("image: \"" + version + "\"");
    }

    /** Helm reads YAML 1.1, in which these words are booleans. */
    @Test
    void thePeerAcceptsOnAndOffFromAValuesFile() throws IOException {
        ServerConfig config = peerConfig("""
                insecure: [zookeeper]
                config:
                  audit: on
                  webSocketPort: off
                  zookeeper: {words: off, advertised: off, clientPortTls: off}
                """);

        assertThat(config.audit().on()).isTrue();
        assertThat(config.webSocket()).isNull();
        assertThat(config.zooKeeperWords()).isEmpty();
    }

    /** Helm holds a file's numbers as floats, and null is its way to unset a value. */
    @Test
    void numbersReachThePeerUnchangedAndNullsDoNot() throws IOException {
        ServerConfig config = peerConfig("""
                config:
                  limits: {connectionsMax: 0, connectionsPerAddressMax: 1000000, watchBytesMax: 10000000000}
                  shutdownTimeout: null
                  replica: {readWait: null}
                  log:
                  access:
                """);

        assertThat(config.connectionsMax()).isZero();
        assertThat(config.connectionsPerAddressMax()).isEqualTo(1_000_000);
        assertThat(config.watchBytesMax()).isEqualTo(10_000_000_000L);
        assertThat(config.shutdownTimeout()).hasSeconds(10);
        assertThat(config.audit().json()).isTrue();
    }

    @Test
    void worksAsAConditionalSubchartUnderItsOwnName() throws IOException {
        String parent = parentChart();

        assertThat(cluster.run("helm template shop " + parent + " --set locks.enabled=false,jobs.enabled=false"))
                .isBlank();
        assertThat(cluster.run("helm template shop " + parent + " --set jobs.enabled=false,locks.backup.claimName=b,"
                        + "locks.backup.tokenSecretName=t,locks.tls.secretName=t,locks.podMonitor.enabled=true"))
                .contains("shop-locks-1.shop-locks-peers.default")
                .doesNotContainPattern("(?<!instance: \")shop(?!-locks)");
    }

    @Test
    void aReleaseCanGainAnEnsembleButNotRenameOne() throws IOException {
        String upgrade = "helm upgrade --install shop " + parentChart();
        cluster.run(upgrade + " --set jobs.enabled=false");
        cluster.run(upgrade + " --set jobs.enabled=true");

        assertThat(cluster.refusal(upgrade + " --set locks.fullnameOverride=other"))
                .contains("fullnameOverride must stay shop-locks");
    }

    /** A parent chart's pods often have the label {@code app: RELEASE} too. */
    @Test
    void servicesAndPoliciesSelectOnlyPeers() {
        String selected = cluster.run("""
                helm template a kubernetes/chart --set secretName=s -s templates/services.yaml -s templates/networkpolicy.yaml -s templates/disruptionbudget.yaml |
                  kubectl create --dry-run=server -f - -o jsonpath='{.spec..ensemble};'
                """);

        assertThat(selected).isEqualTo("a;a;a a;a;");
    }

    private String parentChart() throws IOException {
        Files.writeString(directory.resolve("Chart.yaml"), """
                apiVersion: v2
                name: parent
                version: 1.0.0
                dependencies:
                  - {name: fluxkeeper, version: "*", alias: locks, condition: locks.enabled}
                  - {name: fluxkeeper, version: "*", alias: jobs, condition: jobs.enabled}
                """);
        Files.writeString(directory.resolve("values.yaml"), """
                global: {region: north}
                locks: {enabled: true, secretName: s, fullnameOverride: "{{ .Release.Name }}-locks"}
                jobs: {enabled: true, secretName: s, fullnameOverride: jobs}
                """);
        cluster.run("cp -r kubernetes/chart "
                + Files.createDirectory(directory.resolve("charts")).resolve("fluxkeeper"));
        return directory.toString();
    }

    /** The configuration that peer 1 reads, given this values file. */
    private ServerConfig peerConfig(String values) throws IOException {
        String yaml = cluster.run("helm template a kubernetes/chart --set secretName=s -s templates/configmap.yaml -f "
                + Files.writeString(directory.resolve("values.yaml"), values)
                + " | kubectl create --dry-run=server -f - -o jsonpath='{.data.peer\\.yaml}'");
        return ServerConfig.of(
                ConfigText.ofFile(Files.writeString(directory.resolve("peer.yaml"), yaml.replace("${PEER}", "1"))));
    }

    private static String template(String values) {
        return "helm template fluxkeeper kubernetes/chart --set 'secretName=s," + values + "'";
    }
}
