package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.cli.LoadRanking.Row;
import io.fluxkeeper.core.protocol.ClientLoad;
import io.fluxkeeper.core.protocol.LoadMeasure;
import io.fluxkeeper.core.protocol.PathLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats a report of {@code top} as one JSON object per peer, client and path. */
final class LoadJson {
    private LoadJson() {}

    static List<JsonLine> lines(LoadRanking ranking) {
        List<JsonLine> lines = new ArrayList<>();
        for (Row<String> row : ranking.peers()) {
            lines.add(line("peer", row)
                    .put("address", row.subject())
                    .put("pathsHidden", row.report().pathsHidden()));
        }
        for (Row<ClientLoad> row : ranking.clients()) {
            ClientLoad client = row.subject();
            lines.add(line("client", row)
                    .put("address", client.address())
                    .put("protocol", client.protocol())
                    .put(
                            "session",
                            client.session() == null ? null : client.session().toString())
                    .put(
                            "identities",
                            client.identities().stream()
                                    .map(ClientsCommand::describe)
                                    .toList())
                    .put("connections", client.connections())
                    .put("connected", client.connected())
                    .put("path", client.path()));
        }
        for (Row<PathLoad> row : ranking.paths()) {
            lines.add(line("path", row)
                    .put("path", row.subject().path())
                    .put("client", row.subject().client()));
        }
        return lines;
    }

    private static JsonLine line(String type, Row<?> row) {
        JsonLine line = new JsonLine()
                .put("type", type)
                .put("time", row.report().time())
                .put("peer", row.report().peer().value())
                .put("millis", row.report().millis())
                .put("estimated", row.report().estimated());
        for (LoadMeasure measure : LoadMeasure.values()) {
            line.put(measure.name().toLowerCase(Locale.ROOT), measure.of(row.counts()));
        }
        return line;
    }
}
