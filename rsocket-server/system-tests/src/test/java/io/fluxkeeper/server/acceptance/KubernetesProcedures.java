package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.kubernetes.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the commands of rsocket-server/docs/kubernetes.md, word for word. Use {@code .ci/long kubernetes}. */
class KubernetesProcedures extends Installation {
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);
    private static final String UPGRADE = "helm upgrade fluxkeeper kubernetes/chart --reuse-values ";
    private static final String DOMAIN = ".fluxkeeper-peers.default.svc.cluster.local";

    private static final String SECRET = "secretName: fluxkeeper\n";
    private static final String CREATE_VOLUME = """
            kubectl create -f - << END
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: backups}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            END
            """;

    private TestCluster cluster;

    @BeforeEach
    void startCluster() {
        cluster = new TestCluster(directory, home);
        cluster.awaitApiServer();
        cluster.startNode();
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void scalesUpAndDownWithoutRestarts() throws IOException {
        install(SECRET + "insecure: [zookeeper]");
        assertThat(cluster.run("kubectl exec fluxkeeper-1 -- bash -c 'exec 3<> /dev/tcp/fluxkeeper-2" + DOMAIN
                        + "/2181; printf ruok >&3; cat <&3'"))
                .isEqualTo("imok");

        cluster.run(commands("Scale", 0));
        awaitVoters(5);
        assertThat(cluster.run(cli(5, "get /kept"))).contains("first");
        assertThat(cluster.refusal(UPGRADE + "--set replicas=3")).contains("fluxkeeper-4 still serves");

        cluster.run(commands("Scale", 1));
        awaitVoters(3);
        assertThat(cluster.run(
                                "kubectl exec fluxkeeper-1 -- curl -s 127.0.0.1:7600/metrics | grep ^fluxkeeper_peer_link_up")
                        .lines())
                .as("removed peers raise no alert")
                .hasSize(2)
                .allMatch(link -> link.endsWith(" 1.0"));
        assertThat(events("started")).hasSize(5);
    }

    @Test
    void backsUpAndRestoresWithOwnCertificatesAndRequiredAuthentication() throws IOException {
        cluster.run("""
                certify() { openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$1 -keyout $1.key -out $1.crt "${@:2}"; }
                certify ca
                certify tls -CA ca.crt -CAkey ca.key -addext 'subjectAltName=DNS:fluxkeeper,DNS:*%s'
                certify job -CA ca.crt -CAkey ca.key
                kubectl create secret generic peers --from-file=ca.crt,tls.crt,tls.key
                kubectl create secret tls job --cert job.crt --key job.key
                """.formatted(DOMAIN) + CREATE_VOLUME);
        install("""
                tls: {secretName: peers}
                backup: {keep: 1, certificateSecretName: job}
                config: {consensus: multi-paxos, access: {required: user}, tls: {clientCertificates: required}}
                """);
        cluster.run(commands("Back up", 1));
        assertThat(events("started"))
                .as("the new operator needs a rolling restart")
                .hasSize(6);
        String older = backUp("older");
        cluster.run(cli(1, "set /kept second"));
        String file = backUp("newer");
        assertThat(file).hasLineCount(1).isNotEqualTo(older);
        cluster.run(cli(1, "set /kept third"));

        assertThat(cluster.refusal(UPGRADE + "--set restore=" + file)).contains("only with helm install");
        cluster.run("FILE=" + file + "\n" + restoreCommands());

        awaitVoters(3);
        assertThat(cluster.run(cli(3, "get /kept"))).contains("second");
        assertThat(events("crashed|killed")).isEmpty();
    }

    /** The kubelet updates no volumes, so the restored pods are the first to see the rotated secret. */
    @Test
    void closesAnOpenEnsembleAndRestoresItWithARotatedSecret() throws IOException {
        install("insecure: [all]");
        cluster.run(commands("Upgrade from 0.7.0", 0));
        cluster.run(commands("Install", 1));
        assertThat(cluster.run(application("") + " get /kept")).contains("first");

        cluster.run(commands("Upgrade from 0.7.0", 1));
        assertThat(cluster.refusal(application("") + " get /kept")).contains("requires TLS");
        String token = "FLUXKEEPER_TOKEN=$(kubectl get secret shop-token -o jsonpath='{.data.token}' | base64 -d)";
        assertThat(cluster.run(application(token) + " get /kept")).contains("first");

        cluster.run(CREATE_VOLUME + commands("Back up", 0));
        String file = backUp("daily");
        cluster.run(commands("Rotate the secret", 0) + commands("Rotate the secret", 1));
        cluster.run("FILE=" + file + "\n" + restoreCommands());
        assertThat(cluster.run(cli(3, "get /kept"))).contains("first");
        assertThat(events("crashed|killed")).isEmpty();
    }

    @Test
    void survivesACrashALostVolumeAndALostMajority() throws IOException {
        install(SECRET);
        restart(1, "kill -KILL $(ps -o pid= --ppid $(< pods/fluxkeeper-2/pid))");

        restart(1, commands("Replace a volume", 0));
        assertThat(cluster.run(cli(3, "get /kept"))).contains("first");

        restart(3, commands("Recover from a lost majority", 0));
        cluster.run("kubectl exec fluxkeeper-1 -- test ! -e /data/accept-loss");
        restart(1, "kubectl delete --wait=false pod fluxkeeper-1");
        assertThat(cluster.run(cli(2, "get /kept"))).contains("first");
        assertThat(events("crashed|killed")).hasSize(1);
    }

    @Test
    void thePlainManifestStartsBeforeDnsKnowsItsPods() throws IOException {
        cluster.run("bin/fluxkeeper secret | kubectl create secret generic fluxkeeper --from-file=secret=/dev/stdin");
        cluster.run("kubectl apply -f kubernetes/fluxkeeper.yaml");
        cluster.await("grep crashed kubelet.log || " + readyPods(3));

        assertThat(events("crashed")).isEmpty();
    }

    private void install(String values) throws IOException {
        Files.writeString(
                directory.resolve("my-values.yaml"),
                "dnsCacheSeconds: 1\njvmOptions: -XX:TieredStopAtLevel=1\n" + values);
        cluster.run(commands("Install", 0));
        cluster.run(cli(1, "create /kept first"));
    }

    /** Runs commands that end this many of three peers, and waits until their successors vote. */
    private void restart(int peers, String commands) throws IOException {
        int starts = events("started").size() + peers;
        cluster.run(commands);
        cluster.await("[ $(grep -c ^started kubelet.log) = " + starts + " ]");
        awaitVoters(3);
    }

    /** Runs the CronJob now, and returns the files on its volume. */
    private String backUp(String job) {
        cluster.run("kubectl create job " + job + " --from cronjob/fluxkeeper-backup");
        cluster.run("kubectl wait job " + job + " --for=condition=Complete --timeout=2m");
        return cluster.run("ls volumes/backups.*").strip();
    }

    private void awaitVoters(int count) {
        cluster.await(readyPods(count));
        cluster.await("[ $(" + cli(1, "--json ensemble") + " | grep -c '\"votes\":true') = " + count + " ]");
    }

    private static String readyPods(int count) {
        return "[ $(kubectl get pods -l app=fluxkeeper -o yaml | grep -B1 'type: Ready' | grep -c True) = " + count
                + " ]";
    }

    private List<String> events(String kinds) throws IOException {
        return Files.readAllLines(directory.resolve("kubelet.log")).stream()
                .filter(line -> line.matches("(" + kinds + ") .*"))
                .toList();
    }

    private static String cli(int peer, String arguments) {
        return "kubectl exec fluxkeeper-" + peer + " -- /etc/fluxkeeper/cli --timeout 1m " + arguments;
    }

    /** The command line in a pod, with these variables instead of the secret. */
    private static String application(String variables) {
        return "kubectl exec fluxkeeper-1 -- env -u FLUXKEEPER_SECRET_FILE " + variables + " fluxkeeper -c fluxkeeper-2"
                + DOMAIN + ":7400";
    }

    private static String restoreCommands() throws IOException {
        return commands("Restore", 0).replace("--wait-for-jobs", "--wait-for-jobs --set restoreClientsStopped=true");
    }

    private static String commands(String heading, int block) throws IOException {
        String page = Files.readString(Path.of("docs/kubernetes.md"));
        return BLOCK.matcher(page.substring(page.indexOf("## " + heading + "\n")))
                .results()
                .toList()
                .get(block)
                .group(1);
    }
}
