package io.fluxkeeper.server.load;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientLoad;
import io.fluxkeeper.core.protocol.LoadMeasure;
import io.fluxkeeper.core.protocol.PathLoad;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Turns the samples of a window into the reply to {@code peer.load}. */
final class LoadReport {
    /** The number of leading clients that a reply lists for each measure. */
    static final int CLIENTS_PER_MEASURE = 20;

    private LoadReport() {}

    static ServerReply.Load of(Zxid applied, PeerId self, long time, int millis, List<Estimate> estimates) {
        Tally all = new Tally();
        estimates.forEach(all::add);
        List<Tally> clients = ClientRows.of(all);
        Map<SampledClient, Tally> rowOf = new HashMap<>();
        clients.forEach(
                row -> row.estimates().forEach(each -> rowOf.put(each.sample().client(), row)));
        return new ServerReply.Load(
                applied,
                self,
                time,
                millis,
                estimates.stream().anyMatch(each -> each.requests() > 1),
                all.counts(),
                leading(clients).map(LoadReport::client).toList(),
                PathRows.of(all).entrySet().stream()
                        .map(row -> path(row.getKey(), row.getValue(), rowOf))
                        .sorted(LoadMeasure.REQUESTS.highestFirst(PathLoad::counts))
                        .toList(),
                null);
    }

    private static Stream<Tally> leading(List<Tally> clients) {
        return Stream.of(LoadMeasure.values())
                .flatMap(measure -> clients.stream()
                        .sorted(measure.highestFirst(Tally::counts))
                        .limit(CLIENTS_PER_MEASURE))
                .distinct()
                .sorted(LoadMeasure.REQUESTS.highestFirst(Tally::counts));
    }

    private static ClientLoad client(Tally row) {
        List<SampledClient> connections = connections(row).distinct().toList();
        SampledClient described = described(row);
        String busiestPath = PathRows.of(row).entrySet().stream()
                .max(Comparator.comparingDouble(path -> path.getValue().weight()))
                .map(path -> path.getKey().text())
                .orElse(null);
        return new ClientLoad(
                described.hostAndPort(),
                described.protocol,
                described.session,
                described.identities,
                connections.size(),
                connections.stream().anyMatch(connection -> connection.connected),
                busiestPath,
                row.counts());
    }

    private static PathLoad path(SampledPath path, Tally row, Map<SampledClient, Tally> rowOf) {
        Map<Tally, Double> weights = new LinkedHashMap<>();
        for (Estimate each : row.estimates()) {
            weights.merge(Objects.requireNonNull(rowOf.get(each.sample().client())), each.weight(), Double::sum);
        }
        Tally busiest = Collections.max(weights.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        return new PathLoad(path.text(), described(busiest).hostAndPort(), row.counts());
    }

    /** The connection that stands for a row: the newest one, among those with a session if there are any. */
    private static SampledClient described(Tally row) {
        return connections(row)
                .max(Comparator.<SampledClient, Boolean>comparing(connection -> connection.session != null)
                        .thenComparingLong(connection -> connection.number))
                .orElseThrow();
    }

    private static Stream<SampledClient> connections(Tally row) {
        return row.estimates().stream().map(each -> each.sample().client());
    }
}
