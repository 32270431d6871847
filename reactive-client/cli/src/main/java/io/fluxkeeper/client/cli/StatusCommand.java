package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        sortOptions = false,
        description = {
            "Asks every peer named by --connect for its status, and prints a line for each.",
            "LAG is the number of transactions by which a peer trails the most up-to-date peer listed.",
            "The exit code is 0 if at least one peer is serving clients, and 3 otherwise.",
            ""
        })
final class StatusCommand extends ServiceCommand {
    private static final List<String> HEADER =
            List.of("ADDRESS", "PEER", "ROLE", "EPOCH", "ZXID", "LAG", "ZNODES", "SESSIONS", "NOTE");
    private static final String NONE = "-";

    @Option(names = "--all", description = MemberQueries.ALL)
    private boolean all;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        List<PeerStatus> peers = all ? MemberQueries.statuses(service) : service.statusOfAllPeers();
        Zxid newest = peers.stream()
                .map(PeerStatus::status)
                .filter(Objects::nonNull)
                .map(ServerReply.Status::zxid)
                .reduce(Zxid.ZERO, Zxid::max);
        if (environment().json()) {
            peers.forEach(peer -> print(() -> "", () -> json(peer, newest)));
        } else {
            List<List<String>> rows = new ArrayList<>(List.of(HEADER));
            peers.forEach(peer -> rows.add(row(peer, newest)));
            OutputFormat.table(rows).forEach(environment().console().out()::println);
        }
        warnOfSeveralEnsembles(peers);
        warnOfSeveralLeaders(peers);
        return peers.stream().anyMatch(StatusCommand::serves) ? Cli.OK : Cli.NOT_REACHABLE;
    }

    private void warnOfSeveralEnsembles(List<PeerStatus> peers) {
        Map<String, List<String>> byEnsemble = new TreeMap<>();
        for (PeerStatus peer : peers) {
            String ensemble = peer.status() == null ? null : peer.status().ensemble();
            if (ensemble != null) {
                byEnsemble.computeIfAbsent(ensemble, id -> new ArrayList<>()).add(peer.address());
            }
        }
        if (byEnsemble.size() > 1) {
            environment().console().printError("warning: these addresses lead to different ensembles: " + byEnsemble);
        }
    }

    /**
     * Prints a warning if the peers report different leaders (split brain). The peers cannot detect this themselves if
     * the two groups never connect to each other.
     */
    private void warnOfSeveralLeaders(List<PeerStatus> peers) {
        List<PeerId> leaders = peers.stream()
                .map(PeerStatus::status)
                .filter(Objects::nonNull)
                .filter(ServerReply.Status::serving)
                .map(ServerReply.Status::leader)
                .filter(Objects::nonNull)
                .distinct()
                .sorted()
                .toList();
        if (leaders.size() > 1) {
            environment()
                    .console()
                    .printError("warning: these peers serve under different leaders " + leaders
                            + ". If this persists, they form separate ensembles that each accept writes:"
                            + " back up each ensemble, then stop the one that clients must not use");
        }
    }

    private static boolean serves(PeerStatus peer) {
        ServerReply.Status status = peer.status();
        return status != null && status.serving();
    }

    private static List<String> row(PeerStatus peer, Zxid newest) {
        ServerReply.Status status = peer.status();
        if (status == null) {
            return List.of(peer.address(), NONE, NONE, NONE, NONE, NONE, NONE, NONE, note(peer));
        }
        Long lag = lag(status, newest);
        return List.of(
                peer.address(),
                status.peer().toString(),
                status.role(),
                Long.toString(status.epoch()),
                status.zxid().toString(),
                lag == null ? "an epoch" : lag.toString(),
                Long.toString(status.znodes()),
                Integer.toString(status.sessions()),
                note(status));
    }

    private static JsonLine json(PeerStatus peer, Zxid newest) {
        JsonLine line = new JsonLine().put("address", peer.address());
        ServerReply.Status status = peer.status();
        if (status == null) {
            return line.put("failure", failure(peer));
        }
        Long lag = lag(status, newest);
        line.put("peer", status.peer().value())
                .put("role", status.role())
                .put("epoch", status.epoch())
                .put("zxid", status.zxid().toString());
        line = lag == null ? line.put("lag", (String) null) : line.put("lag", lag);
        return line.put("lastLogged", status.lastLogged().toString())
                .put("leader", status.leader() == null ? null : status.leader().toString())
                .put("serving", status.serving())
                .put("sessions", status.sessions())
                .put("connections", status.connections())
                .put("watches", status.watches())
                .put("znodes", status.znodes())
                .put("version", status.version())
                .put("note", status.note());
    }

    /** Returns the lag in transactions; null if the epochs differ, since their counters are not comparable. */
    static @Nullable Long lag(ServerReply.Status status, Zxid newest) {
        return status.zxid().epoch() == newest.epoch()
                ? newest.counter() - status.zxid().counter()
                : null;
    }

    /** Returns the failure message without the address, which has a separate column. */
    static String note(PeerStatus silent) {
        String failure = failure(silent);
        String prefix = silent.address() + ": ";
        return failure.startsWith(prefix) ? failure.substring(prefix.length()) : failure;
    }

    private static String note(ServerReply.Status status) {
        String note = status.note() == null ? "" : status.note();
        return status.serving() ? note : note.isEmpty() ? "not serving" : "not serving: " + note;
    }

    static String failure(PeerStatus peer) {
        return peer.failure() == null
                ? "no answer"
                : String.valueOf(peer.failure().getMessage());
    }
}
