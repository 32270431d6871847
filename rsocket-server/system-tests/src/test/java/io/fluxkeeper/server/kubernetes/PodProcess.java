package io.fluxkeeper.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Runs a pod's only container, following its probes, restart policy and grace period. */
final class PodProcess {
    private static final String ENTRYPOINT = "fluxkeeper";
    private static final Duration RESTART_INTERVAL_MIN = Duration.ofSeconds(10);

    /** Takes the pod's name, its number and its address. */
    private static final String CREATE_NETWORK = """
            [ ! -e /run/netns/$0 ] || ip netns delete $0
            ip netns add $0
            ip link add name veth$1 type veth peer name eth0 netns $0
            ip link set veth$1 master pods up
            nsenter --net=/run/netns/$0 sh -ec "ip link set lo up; ip address add $2/24 dev eth0; ip link set eth0 up"
            """;

    private final KubernetesApi api;
    private final JsonNode pod;
    private final String name;
    private final String address;
    private ChildProcess sandbox;
    private HttpProbe liveness;
    private HttpProbe readiness;
    private Instant restartAt;
    private Instant killAt;
    private String reported = "";

    PodProcess(KubernetesApi api, JsonNode pod, int number) throws IOException, InterruptedException {
        this.api = api;
        this.pod = pod;
        this.name = Kubelet.name(pod);
        this.address = "10.1.0." + number;
        new PodSandbox(api, pod).prepare();
        ChildProcess.Result network = Launcher.command("sh", "-ec", CREATE_NETWORK, name, number, address)
                .run();
        assertThat(network.code()).as(network.output()).isZero();
        start();
    }

    private void start() throws IOException {
        JsonNode container = pod.at("/spec/containers/0");
        Launcher launcher = Launcher.command("bash", Path.of(System.getenv("SCRIPTS"), "container"), name);
        if (!container.has("command")) {
            launcher.arguments(ENTRYPOINT);
        }
        container.path("command").forEach(word -> launcher.arguments(word.asText()));
        container.path("args").forEach(word -> launcher.arguments(word.asText()));
        sandbox = launcher.outputTo(Path.of(name + ".log")).start();
        Files.writeString(Path.of("pods", name, "pid"), Long.toString(sandbox.pid()));
        liveness = new HttpProbe(container, "livenessProbe", address, true);
        readiness = new HttpProbe(container, "readinessProbe", address, false);
        restartAt = Instant.now().plus(RESTART_INTERVAL_MIN);
        killAt = null;
        System.out.println("started " + name + " at " + address);
    }

    String address() {
        return address;
    }

    /** Whether the peer has bound all its ports. */
    boolean isListening() {
        return sandbox.output().contains(": clients at ");
    }

    void supervise() throws IOException, InterruptedException {
        if (sandbox.isAlive()) {
            if (!liveness.isPassing()) {
                stop();
            }
            report("Running", readiness.isPassing());
        } else if (pod.at("/spec/restartPolicy").asText().equals("Never")) {
            report(sandbox.awaitExit() == 0 ? "Succeeded" : "Failed", false);
        } else {
            report("Running", false);
            if (Instant.now().isAfter(restartAt)) {
                System.out.println(
                        "crashed " + name + ": " + sandbox.output().lines().reduce("", (earlier, last) -> last));
                new PodSandbox(api, pod).prepare();
                start();
            }
        }
    }

    /** Sends SIGTERM at the first call, and SIGKILL after the grace period. Returns whether the process has exited. */
    boolean stop() {
        if (killAt == null) {
            killAt = Instant.now()
                    .plusSeconds(pod.at("/spec/terminationGracePeriodSeconds").asInt());
            ProcessHandle.of(sandbox.pid())
                    .ifPresent(parent -> parent.children().forEach(ProcessHandle::destroy));
        } else if (sandbox.isAlive() && Instant.now().isAfter(killAt)) {
            System.out.println("killed " + name);
            sandbox.close();
        }
        return !sandbox.isAlive();
    }

    private void report(String phase, boolean ready) throws IOException, InterruptedException {
        String status = "{'status':{'phase':'%s','conditions':[{'type':'Ready','status':'%s'}]}}"
                .formatted(phase, ready ? "True" : "False");
        if (!status.equals(reported)) {
            api.send("PATCH", "pods/" + name + "/status", status);
            reported = status;
        }
    }
}
