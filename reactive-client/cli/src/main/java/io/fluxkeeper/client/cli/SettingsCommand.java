package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "settings",
        sortOptions = false,
        description = {
            "Prints the settings of the ensemble, or changes them atomically without a restart.",
            "Changes apply to all peers at once; a session keeps the timeout it was opened with.",
            "Raising semanticsVersion is permanent: older releases can no longer read the data.",
            ""
        })
final class SettingsCommand extends ServiceCommand {
    private static final List<String> HEADER = List.of("NAME", "VALUE", "CAN BE");
    private static final String NONE = "-";

    @Parameters(
            arity = "0..*",
            paramLabel = "NAME=VALUE",
            hideParamSyntax = true,
            description = "The settings to change.")
    private List<String> wanted = new ArrayList<>();

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Map<String, Long> changes = changes();
        FluxkeeperClient client = service.forReads();
        if (!changes.isEmpty()) {
            service.awaitWrite(client.admin().changeSettings(changes));
        }
        ServerReply.Settings settings = service.await(client.admin().settings());
        warnOfIgnoredDefaults(changes, settings);
        List<ServerReply.SettingValue> shown = settings.settings().stream()
                .filter(setting -> changes.isEmpty() || changes.containsKey(setting.name()))
                .toList();
        if (environment().json()) {
            shown.forEach(setting -> print(() -> "", () -> json(setting)));
        } else {
            List<List<String>> rows = new ArrayList<>(List.of(HEADER));
            shown.forEach(setting -> rows.add(List.of(setting.name(), Long.toString(setting.value()), range(setting))));
            OutputFormat.table(rows).forEach(environment().console().out()::println);
            String describeVersionBlockers = changes.isEmpty() ? describeVersionBlockers(settings.peers()) : null;
            if (describeVersionBlockers != null) {
                environment().console().out().println(describeVersionBlockers);
            }
        }
        return Cli.OK;
    }

    private Map<String, Long> changes() {
        Map<String, Long> changes = new LinkedHashMap<>();
        for (String change : wanted) {
            int equals = change.indexOf('=');
            try {
                changes.put(
                        change.substring(0, Math.max(0, equals)),
                        Long.parseLong(change, equals + 1, change.length(), 10));
            } catch (NumberFormatException noNumber) {
                equals = -1;
            }
            if (equals <= 0) {
                throw new ParameterException(
                        Objects.requireNonNull(spec).commandLine(),
                        "a setting must be given as NAME=NUMBER, not '" + change + "'");
            }
        }
        return changes;
    }

    private static String range(ServerReply.SettingValue setting) {
        return setting.min() == null || setting.max() == null ? NONE : setting.min() + " to " + setting.max();
    }

    private static JsonLine json(ServerReply.SettingValue setting) {
        JsonLine line = new JsonLine().put("name", setting.name()).put("value", setting.value());
        return setting.min() == null || setting.max() == null
                ? line.put("min", (String) null).put("max", (String) null)
                : line.put("min", setting.min()).put("max", setting.max());
    }

    /** Describes which peers prevent raising the semantics version; null if all peers support the same version. */
    private static @Nullable String describeVersionBlockers(List<ServerReply.PeerVersion> peers) {
        TreeSet<Integer> known = new TreeSet<>();
        List<String> each = new ArrayList<>();
        for (ServerReply.PeerVersion peer : peers) {
            Integer supportedVersion = peer.knows();
            known.add(supportedVersion == null ? 0 : supportedVersion);
            each.add("peer " + peer.peer()
                    + (supportedVersion == null ? " is unreachable" : " supports " + supportedVersion));
        }
        return known.size() < 2
                ? null
                : "Not every peer supports the newest semantics version: " + String.join(", ", each);
    }

    /** Before semantics version 7, an ensemble cannot store that a session timeout was set to its default. */
    private void warnOfIgnoredDefaults(Map<String, Long> changes, ServerReply.Settings settings) {
        if (settings.settings().stream().anyMatch(setting -> setting.name().equals("zooKeeperTimeoutMillisMax"))) {
            return;
        }
        Map.of("sessionTimeoutMillisMin", 1_000L, "sessionTimeoutMillisMax", 60_000L)
                .forEach((name, initial) -> {
                    if (initial.equals(changes.get(name))) {
                        environment()
                                .console()
                                .printError("warning: before semantics version 7, " + name + "=" + initial
                                        + " does not apply to ZooKeeper clients; use " + (initial + 1)
                                        + ", or raise the version and repeat this");
                    }
                });
    }
}
