package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.UndoLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "settings",
        sortOptions = false,
        description = {
            "Prints the settings of the ensemble, or changes them atomically without a restart.",
            "Changes apply to all peers at once; a session keeps the timeout it was opened with.",
            "If a lower undoMillis or undoBytesMax would erase a part of the past now, the command asks first.",
            "undoBytesMax=0 lets the room follow the size of the tree.",
            "Raising semanticsVersion is permanent: older releases can no longer read the data.",
            ""
        })
final class SettingsCommand extends ServiceCommand {
    private static final List<String> HEADER = List.of("NAME", "VALUE", "CAN BE");
    private static final String NONE = "-";

    @Option(
            names = {"-y", "--yes"},
            order = 1,
            description = "Shorten the past without asking.")
    private boolean yes;

    @Parameters(
            arity = "0..*",
            paramLabel = "NAME=VALUE",
            hideParamSyntax = true,
            description = "The settings to change. Durations and sizes may have a unit: 14d, 90s, 512MiB.")
    private List<String> wanted = new ArrayList<>();

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Collection<SettingChange> given = parse();
        Map<String, Long> changes = given.stream().collect(Collectors.toMap(SettingChange::name, SettingChange::value));
        FluxkeeperClient client = service.forReads();
        if (!yes && given.stream().anyMatch(SettingChange::boundsPast)) {
            int code = confirmLosses(given, service.await(client.admin().settings()), undoUsage(service));
            if (code != Cli.OK) {
                return code;
            }
        }
        if (!changes.isEmpty()) {
            service.awaitWrite(client.admin().changeSettings(changes));
        }
        ServerReply.Settings settings = service.await(client.admin().settings());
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

    /** If a name is repeated, its last value counts. */
    private Collection<SettingChange> parse() {
        Map<String, SettingChange> changes = new LinkedHashMap<>();
        try {
            wanted.stream().map(SettingChange::parse).forEach(change -> changes.put(change.name(), change));
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), invalid.getMessage());
        }
        return changes.values();
    }

    /** Returns null if the peer does not tell. */
    private static UndoLimits.@Nullable Usage undoUsage(BlockingClient service) throws InterruptedException {
        try {
            return service.await(service.forReads().raw().undoLimits()).usage();
        } catch (RefusedException | BadRequestException unknown) {
            boolean undoIsOff = Failures.hasCode(unknown, ErrorCode.PAST_INCOMPLETE);
            return undoIsOff ? new UndoLimits.Usage(0, 0, 0, 0) : null;
        }
    }

    /** Returns the exit code. */
    private int confirmLosses(
            Collection<SettingChange> changes, ServerReply.Settings current, UndoLimits.@Nullable Usage usage)
            throws InterruptedException {
        Console console = environment().console();
        List<SettingChange> erasing = new ArrayList<>();
        for (SettingChange change : changes) {
            current.settings().stream()
                    .flatMap(setting -> Stream.ofNullable(change.lossOfPast(setting, usage)))
                    .forEach(loss -> {
                        console.printError("warning: " + loss);
                        erasing.add(change);
                    });
            if (change.mayLackUnit()) {
                console.printError("warning: a plain number for " + change.name()
                        + " counts milliseconds; for days, add a unit, as in 14d");
            }
        }
        Prompt prompt = environment().root().prompt();
        if (prompt == null && !erasing.isEmpty()) {
            console.printError("nothing was changed; without a terminal, confirm with --yes");
            return Cli.USAGE;
        }
        if (prompt != null && !erasing.isEmpty() && !prompt.confirm("Shorten the past?")) {
            console.printError("nothing was changed");
            return Cli.REFUSED;
        }
        return Cli.OK;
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
}
