package io.fluxkeeper.server.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Stands in for the kubelet, the scheduler, the volume provisioner and DNS. Every pod gets a new address. Its name keeps
 * the previous address until the new process listens, as with a stale DNS cache.
 */
public final class Kubelet {
    private static final Duration SYNC_INTERVAL = Duration.ofMillis(500);

    private final KubernetesApi api = new KubernetesApi();
    private final Map<String, PodProcess> podsByUid = new HashMap<>();
    private final Map<String, String> addressesByName = new TreeMap<>();

    private Kubelet() {}

    public static void main(String[] args) throws Exception {
        Kubelet kubelet = new Kubelet();
        kubelet.publish("localhost", "127.0.0.1");
        while (true) {
            try {
                kubelet.sync();
            } catch (IOException changedMeanwhile) {
                System.out.println(changedMeanwhile.getMessage());
            }
            Thread.sleep(SYNC_INTERVAL.toMillis());
        }
    }

    private void sync() throws IOException, InterruptedException {
        Set<String> usableClaims = new HashSet<>();
        for (JsonNode claim : api.get("persistentvolumeclaims").path("items")) {
            if (claim.at("/status/phase").asText().equals("Pending")) {
                api.send("PATCH", "persistentvolumeclaims/" + name(claim) + "/status", "{'status':{'phase':'Bound'}}");
            } else if (!isDeleted(claim)) {
                usableClaims.add(name(claim));
            }
        }
        for (JsonNode pod : api.get("pods").path("items")) {
            if (pod.path("spec").has("nodeName")) {
                sync(pod);
            } else if (usableClaims.containsAll(pod.path("spec").findValuesAsText("claimName"))) {
                api.send(
                        "POST",
                        "pods/" + name(pod) + "/binding",
                        "{'metadata':{'name':'%s'},'target':{'name':'node'}}".formatted(name(pod)));
            }
        }
    }

    private void sync(JsonNode pod) throws IOException, InterruptedException {
        String uid = pod.at("/metadata/uid").asText();
        if (!podsByUid.containsKey(uid)) {
            podsByUid.put(uid, new PodProcess(api, pod, podsByUid.size() + 2));
        }
        PodProcess process = podsByUid.get(uid);
        if (isDeleted(pod)) {
            if (process.stop()) {
                api.send(
                        "DELETE",
                        "pods/" + name(pod),
                        "{'gracePeriodSeconds':0,'preconditions':{'uid':'%s'}}".formatted(uid));
            }
            return;
        }
        process.supervise();
        if (process.isListening()) {
            publish(
                    name(pod) + "." + pod.at("/spec/subdomain").asText() + ".default.svc.cluster.local",
                    process.address());
        }
    }

    /** Rewrites the file in place, because the pods have mounted it. */
    private void publish(String name, String address) throws IOException {
        if (!address.equals(addressesByName.put(name, address))) {
            Files.write(
                    Path.of("hosts"),
                    addressesByName.entrySet().stream()
                            .map(host -> host.getValue() + " " + host.getKey())
                            .toList());
        }
    }

    static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    private static boolean isDeleted(JsonNode object) {
        return object.path("metadata").has("deletionTimestamp");
    }
}
