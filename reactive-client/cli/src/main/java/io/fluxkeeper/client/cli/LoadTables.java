package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.cli.LoadRanking.Row;
import io.fluxkeeper.core.protocol.ClientLoad;
import io.fluxkeeper.core.protocol.LoadMeasure;
import io.fluxkeeper.core.protocol.PathLoad;
import io.fluxkeeper.core.protocol.ServerReply.Load;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Formats a report of {@code top} as tables of peers, clients and paths. */
final class LoadTables {
    /** In the order of {@link LoadMeasure}. */
    private static final List<String> RATES = List.of("REQ/S", "READ/S", "WRITE/S", "REJ/S", "CONN/S", "BYTES/S");

    private static final List<String> PREFIXES = List.of("", "k", "M", "G", "T");

    private LoadTables() {}

    @SuppressWarnings("MixedMutabilityReturnType")
    static List<String> lines(LoadRanking ranking) {
        List<Load> reports = ranking.peers().stream().map(Row::report).toList();
        if (reports.isEmpty()) {
            return List.of();
        }
        int millis = reports.stream().mapToInt(Load::millis).max().orElseThrow();
        Instant end = Instant.ofEpochMilli(reports.get(0).time());
        List<String> lines = new ArrayList<>();
        lines.add("Load in the " + Math.max(1, Math.round(millis / 1_000.0)) + " s before "
                + end.truncatedTo(ChronoUnit.SECONDS) + ", by "
                + ranking.sort().name().toLowerCase(Locale.ROOT)
                + (reports.stream().anyMatch(Load::estimated) ? " (~ is an estimate from a sample)" : ""));
        addTable(lines, ranking.peers(), List.of("ADDRESS"), List::of);
        addTable(
                lines,
                ranking.clients(),
                List.of("CLIENT", "PROTOCOL", "SESSION", "IDENTITIES", "PATH"),
                LoadTables::client);
        addTable(lines, ranking.paths(), List.of("CLIENT", "PATH"), LoadTables::path);
        reports.stream()
                .map(Load::pathsHidden)
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(why -> lines.addAll(List.of("", "Paths are hidden: " + why)));
        return lines;
    }

    /** Puts the figures first, so that they stay aligned on a narrow terminal however long a name is. */
    private static <T> void addTable(
            List<String> lines, List<Row<T>> rows, List<String> header, Function<T, List<String>> cells) {
        if (rows.isEmpty()) {
            return;
        }
        List<List<String>> table = new ArrayList<>(List.of(join("PEER", RATES, header)));
        for (Row<T> row : rows) {
            List<String> rates = Stream.of(LoadMeasure.values())
                    .map(measure -> rate(row.perSecond(measure), row.report().estimated()))
                    .toList();
            table.add(join(row.report().peer().toString(), rates, cells.apply(row.subject())));
        }
        lines.add("");
        lines.addAll(OutputFormat.table(table));
    }

    private static List<String> join(String peer, List<String> rates, List<String> rest) {
        return Stream.of(List.of(peer), rates, rest).flatMap(List::stream).toList();
    }

    private static List<String> client(ClientLoad client) {
        return List.of(
                client.address()
                        + (client.connections() > 1 ? " +" + (client.connections() - 1) : "")
                        + (client.connected() ? "" : " closed"),
                client.protocol(),
                Objects.toString(client.session(), "-"),
                ClientsCommand.identitiesCell(client.identities()),
                Objects.toString(client.path(), "-"));
    }

    private static List<String> path(PathLoad path) {
        return List.of(path.client(), path.path());
    }

    /** Shows two or three digits, which is all that a sample supports. */
    static String rate(double perSecond, boolean estimated) {
        if (perSecond == 0) {
            return "0";
        }
        int prefix = 0;
        double scaled = perSecond;
        while (scaled >= 999.5 && prefix < PREFIXES.size() - 1) {
            scaled /= 1_000;
            prefix++;
        }
        String digits = String.format(Locale.ROOT, scaled < 0.095 ? "%.2f" : scaled < 9.95 ? "%.1f" : "%.0f", scaled);
        return (estimated ? "~" : "") + digits + PREFIXES.get(prefix);
    }
}
