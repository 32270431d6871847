package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerOperations;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.client.cli.PeerLatency.Measure;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Command(
        name = "peers",
        sortOptions = false,
        description = {
            "Measures the latency of the peers named by --connect, and flags unusually slow peers.",
            "REPLY is the round-trip time to the peer; QUORUM is the time of a sync request,",
            "which also needs a round trip between the leader and a quorum.",
            "DISK is the latency of a journal write. LAG is the number of",
            "transactions that the peer is behind.",
            ""
        })
final class PeersCommand extends ServiceCommand {
    private static final List<String> HEADER =
            List.of("ADDRESS", "PEER", "ROLE", "REPLY", "QUORUM", "DISK", "LAG", "NOTE");
    private static final String NONE = "-";

    /**
     * The number of round trips per measurement. Only the fastest one is reported, because the slower ones may include
     * delays in this process rather than at the peer.
     */
    private static final int ROUND_TRIPS = 5;

    /**
     * The time limit for all round trips of one measurement together. If no response arrives within this time, the
     * command shows no value for that measurement.
     */
    private static final Duration MEASURE_TIMEOUT = Duration.ofSeconds(2);

    @Option(names = "--all", description = MemberQueries.ALL)
    private boolean all;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        List<PeerStatus> statuses = all ? MemberQueries.statuses(service) : service.statusOfAllPeers();
        List<PeerResponse<Map<Measure, Long>>> measured = all
                ? MemberQueries.askAll(service, peer -> disk(peer).flux().collectMap(micros -> Measure.DISK))
                : service.queryEach(PeersCommand::measure);
        Zxid newest = statuses.stream()
                .map(PeerStatus::status)
                .filter(Objects::nonNull)
                .map(ServerReply.Status::zxid)
                .reduce(Zxid.ZERO, Zxid::max);
        List<PeerLatency> peers = new ArrayList<>();
        for (int i = 0; i < statuses.size(); i++) {
            Map<Measure, Long> times = new TreeMap<>();
            for (PeerResponse<Map<Measure, Long>> each : measured) {
                if (each.value() != null
                        && each.address().equals(statuses.get(i).address())) {
                    times.putAll(each.value());
                }
            }
            ServerReply.Status status = statuses.get(i).status();
            Long lag = status == null ? null : StatusCommand.lag(status, newest);
            if (lag != null) {
                times.put(Measure.LAG, lag);
            }
            peers.add(new PeerLatency(statuses.get(i), times));
        }
        show(peers);
        return peers.stream().anyMatch(peer -> peer.status().status() != null) ? Cli.OK : Cli.NOT_REACHABLE;
    }

    /** Measures one peer. Measurements that fail are omitted from the map. */
    private static Mono<Map<Measure, Long>> measure(FluxkeeperClient client) {
        Mono<Long> reply = shortest(client.admin().status());
        Mono<Long> quorum = shortest(client.raw().sync());
        Mono<Long> disk = disk(client.admin().peer());
        return Flux.concat(known(Measure.REPLY, reply), known(Measure.QUORUM, quorum), known(Measure.DISK, disk))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue);
    }

    private static Mono<Map.Entry<Measure, Long>> known(Measure measure, Mono<Long> value) {
        return value.map(known -> Map.entry(measure, known)).onErrorComplete();
    }

    /** Returns the fastest round trip, in microseconds. */
    private static Mono<Long> shortest(Mono<?> request) {
        return Mono.defer(() -> {
                    long startNanos = System.nanoTime();
                    return request.map(answer -> (System.nanoTime() - startNanos) / 1_000);
                })
                .repeat(ROUND_TRIPS - 1)
                .take(MEASURE_TIMEOUT)
                .reduce(Math::min);
    }

    private void show(List<PeerLatency> peers) {
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        for (PeerLatency peer : peers) {
            List<String> slow = peer.slowReasons(peers);
            if (environment().json()) {
                print(() -> "", () -> json(peer, slow));
            } else {
                rows.add(row(peer, slow));
            }
        }
        if (!environment().json()) {
            OutputFormat.table(rows).forEach(environment().console().out()::println);
        }
    }

    private static List<String> row(PeerLatency peer, List<String> slow) {
        ServerReply.Status status = peer.status().status();
        String note = slow.isEmpty() ? "" : "SLOW: " + String.join(", ", slow);
        if (status == null) {
            return List.of(
                    peer.status().address(), NONE, NONE, NONE, NONE, NONE, NONE, StatusCommand.note(peer.status()));
        }
        return List.of(
                peer.status().address(),
                status.peer().toString(),
                status.role(),
                peer.shown(Measure.REPLY),
                peer.shown(Measure.QUORUM),
                peer.shown(Measure.DISK),
                peer.shown(Measure.LAG),
                status.serving() ? note : note.isEmpty() ? "not serving" : "not serving; " + note);
    }

    private static JsonLine json(PeerLatency peer, List<String> slow) {
        ServerReply.Status status = peer.status().status();
        JsonLine line = new JsonLine().put("address", peer.status().address());
        if (status == null) {
            return line.put("failure", StatusCommand.failure(peer.status()));
        }
        line.put("peer", status.peer().value()).put("role", status.role());
        for (Measure measure : Measure.values()) {
            Long value = peer.times().get(measure);
            line = value == null ? line.put(measure.field, (String) null) : line.put(measure.field, value);
        }
        return line.put("slow", slow);
    }

    private static Mono<Long> disk(PeerOperations peer) {
        return peer.measure()
                .filter(measured -> measured.appends() > 0)
                .map(ServerReply.Measured::appendMicros)
                .timeout(MEASURE_TIMEOUT);
    }
}
