package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.core.protocol.ClientLoad;
import io.fluxkeeper.core.protocol.LoadCounts;
import io.fluxkeeper.core.protocol.LoadMeasure;
import io.fluxkeeper.core.protocol.PathLoad;
import io.fluxkeeper.core.protocol.ServerReply.Load;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * The load reports of several peers, merged into the rows that {@code top} shows.
 *
 * @param peers each peer that answered, with its client address
 */
record LoadRanking(
        LoadMeasure sort, List<Row<String>> peers, List<Row<ClientLoad>> clients, List<Row<PathLoad>> paths) {
    /** @param report the report that the row comes from */
    record Row<T>(Load report, T subject, LoadCounts counts) {
        /** Rows are compared by rate, because the window of a peer that has just started is shorter. */
        double perSecond(LoadMeasure measure) {
            return measure.of(counts) * 1_000.0 / report.millis();
        }
    }

    static LoadRanking of(List<PeerResponse<Load>> answers, LoadMeasure sort, int top) {
        List<Row<String>> peers = new ArrayList<>();
        for (PeerResponse<Load> answer : answers) {
            if (answer.value() != null) {
                peers.add(new Row<>(
                        answer.value(), answer.address(), answer.value().total()));
            }
        }
        return new LoadRanking(
                sort,
                peers,
                leading(peers, Load::clients, ClientLoad::counts, sort, top),
                leading(peers, Load::paths, PathLoad::counts, sort, top));
    }

    private static <T> List<Row<T>> leading(
            List<Row<String>> peers,
            Function<Load, List<T>> subjects,
            Function<T, LoadCounts> counts,
            LoadMeasure sort,
            int top) {
        return peers.stream()
                .map(Row::report)
                .flatMap(report ->
                        subjects.apply(report).stream().map(each -> new Row<>(report, each, counts.apply(each))))
                .filter(row -> sort.of(row.counts()) > 0)
                .sorted(Comparator.<Row<T>>comparingDouble(row -> row.perSecond(sort))
                        .reversed())
                .limit(top)
                .toList();
    }
}
