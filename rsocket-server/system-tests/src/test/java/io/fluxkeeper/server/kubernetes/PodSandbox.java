package io.fluxkeeper.server.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns a pod's user, variables and volumes into the options that the script {@code container} passes to Bubblewrap. */
record PodSandbox(KubernetesApi api, JsonNode pod) {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    void prepare() throws IOException, InterruptedException {
        JsonNode container = pod.at("/spec/containers/0");
        List<String> options = new ArrayList<>(
                List.of("--uid", pod.at("/spec/securityContext/runAsUser").asText()));
        Map<String, String> earlier = new HashMap<>();
        for (JsonNode variable : container.path("env")) {
            String value = REFERENCE
                    .matcher(value(variable))
                    .replaceAll(found -> Matcher.quoteReplacement(earlier.getOrDefault(found.group(1), found.group())));
            earlier.put(variable.path("name").asText(), value);
            options.addAll(List.of("--setenv", variable.path("name").asText(), value));
        }
        for (JsonNode mount : container.path("volumeMounts")) {
            for (JsonNode volume : pod.at("/spec/volumes")) {
                if (volume.path("name").equals(mount.path("name"))) {
                    boolean readOnly =
                            mount.path("readOnly").asBoolean() || volume.has("configMap") || volume.has("secret");
                    options.addAll(List.of(
                            readOnly ? "--ro-bind" : "--bind",
                            provide(volume).toString(),
                            mount.path("mountPath").asText()));
                }
            }
        }
        Files.writeString(directory("pods", Kubelet.name(pod)).resolve("options"), String.join("\0", options) + "\0");
    }

    private String value(JsonNode variable) throws IOException, InterruptedException {
        JsonNode secret = variable.at("/valueFrom/secretKeyRef");
        if (!secret.isMissingNode()) {
            return decode(
                    data("secrets", secret.path("name")).path(secret.path("key").asText()));
        }
        String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
        if (field.startsWith("metadata.labels['")) {
            return pod.at("/metadata/labels").path(field.split("'", -1)[1]).asText();
        }
        return (field.isEmpty() ? variable.path("value") : pod.at("/" + field.replace('.', '/'))).asText();
    }

    private Path provide(JsonNode volume) throws IOException, InterruptedException {
        if (volume.has("persistentVolumeClaim")) {
            JsonNode claim = api.get(
                    "persistentvolumeclaims/" + volume.findValue("claimName").asText());
            return directory(
                    "volumes",
                    Kubelet.name(claim) + "." + claim.at("/metadata/uid").asText());
        }
        Path directory = directory(
                "volumes",
                volume.path("name").asText() + "." + pod.at("/metadata/uid").asText());
        if (volume.has("emptyDir")) {
            return directory;
        }
        boolean secret = volume.has("secret");
        JsonNode files = secret
                ? data("secrets", volume.at("/secret/secretName"))
                : data("configmaps", volume.at("/configMap/name"));
        List<String> selected = volume.findValuesAsText("key");
        for (Map.Entry<String, JsonNode> file : files.properties()) {
            if (selected.isEmpty() || selected.contains(file.getKey())) {
                Files.writeString(
                        directory.resolve(file.getKey()),
                        secret ? decode(file.getValue()) : file.getValue().asText());
                Files.setAttribute(
                        directory.resolve(file.getKey()),
                        "unix:mode",
                        volume.findValue("defaultMode").asInt());
            }
        }
        return directory;
    }

    private JsonNode data(String kind, JsonNode name) throws IOException, InterruptedException {
        return api.get(kind + "/" + name.asText()).path("data");
    }

    private static String decode(JsonNode base64) throws IOException {
        return new String(base64.binaryValue(), StandardCharsets.UTF_8);
    }

    private static Path directory(String parent, String name) throws IOException {
        return Files.createDirectories(Path.of(parent, name).toAbsolutePath());
    }
}
