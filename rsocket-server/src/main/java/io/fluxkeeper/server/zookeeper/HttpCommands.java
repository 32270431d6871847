package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The HTTP commands of ZooKeeper's AdminServer, for Helm charts and probes written for ZooKeeper. The commands return
 * the same statistics as the four-letter words, with ZooKeeper's field names.
 */
public final class HttpCommands {
    /** Maps each of ZooKeeper's command names and aliases to the primary name. */
    private static final Map<String, String> NAMES = Map.ofEntries(
            Map.entry("ruok", "ruok"),
            Map.entry("monitor", "monitor"),
            Map.entry("mntr", "monitor"),
            Map.entry("stats", "stats"),
            Map.entry("stat", "stats"),
            Map.entry("server_stats", "server_stats"),
            Map.entry("srvr", "server_stats"),
            Map.entry("leader", "leader"),
            Map.entry("lead", "leader"),
            Map.entry("connections", "connections"),
            Map.entry("cons", "connections"),
            Map.entry("watch_summary", "watch_summary"),
            Map.entry("wchs", "watch_summary"),
            Map.entry("dirs", "dirs"),
            Map.entry("is_read_only", "is_read_only"),
            Map.entry("isro", "is_read_only"));

    private final ZooKeeperServices services;
    private final Function<PeerId, String> addresses;

    HttpCommands(ZooKeeperServices services, Function<PeerId, String> addresses) {
        this.services = services;
        this.addresses = addresses;
    }

    /** Returns the command's primary name in ZooKeeper, or null if the command is not supported. */
    public static @Nullable String canonicalName(String name) {
        return NAMES.get(name.toLowerCase(Locale.ROOT));
    }

    /**
     * Returns the fields of a command's JSON response.
     *
     * @param command a primary name, as returned by {@link #canonicalName}
     */
    public Mono<Map<String, @Nullable Object>> answer(String command, ServerReply.Overview overview) {
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        switch (command) {
            case "monitor" -> answer.putAll(monitor(overview));
            case "server_stats" -> stats(answer, overview);
            case "stats" -> {
                stats(answer, overview);
                answer.put("connections", connections());
            }
            case "leader" -> leader(answer, overview.status());
            case "connections" -> answer.put("connections", connections());
            case "watch_summary" -> {
                answer.put("num_connections", overview.dataWatches().connections());
                answer.put("num_paths", overview.dataWatches().paths());
                answer.put("num_total_watches", overview.dataWatches().watches());
            }
            case "dirs" -> {
                return services.directorySizes().map(sizes -> {
                    answer.put("datadir_size", sizes.data());
                    answer.put("logdir_size", sizes.journal());
                    return succeeded(command, answer);
                });
            }
            case "is_read_only" -> answer.put("read_only", overview.readOnly());
            default -> {} // ruok has no fields: any response means success
        }
        return Mono.just(succeeded(command, answer));
    }

    /** Returns the figures of the {@code monitor} command. Each is a string or a number. */
    public Map<String, Object> monitor(ServerReply.Overview overview) {
        return ZooKeeperStats.of(overview, services);
    }

    private static Map<String, @Nullable Object> succeeded(String command, Map<String, @Nullable Object> answer) {
        answer.put("command", command);
        answer.put("error", null);
        return answer;
    }

    private void stats(Map<String, @Nullable Object> answer, ServerReply.Overview overview) {
        ServerReply.Status status = overview.status();
        TrafficStats traffic = services.traffic();
        Map<String, Object> stats = new LinkedHashMap<>();
        stats.put("packets_sent", traffic.sentCount());
        stats.put("packets_received", traffic.receivedCount());
        stats.put("min_latency", traffic.minMillis());
        stats.put("avg_latency", traffic.averageMillis());
        stats.put("max_latency", traffic.maxMillis());
        stats.put("outstanding_requests", ZooKeeperStats.outstanding(services));
        stats.put("server_state", ZooKeeperStats.mode(overview, services));
        stats.put("last_processed_zxid", status.zxid().value());
        stats.put("num_alive_client_connections", services.connections().size());
        stats.put("uptime", services.uptimeMillis());
        answer.put("version", ZooKeeperStats.version(status) + ", built on " + services.builtOn());
        answer.put("read_only", overview.readOnly());
        answer.put("server_stats", stats);
        answer.put("node_count", status.znodes());
    }

    private Object connections() {
        return services.connections().stream().map(HttpCommands::connection).toList();
    }

    private static Map<String, Object> connection(ZooKeeperConnection connection) {
        TrafficStats traffic = connection.traffic();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("remote_socket_address", String.valueOf(connection.channel().remoteAddress()));
        json.put("established", connection.sinceMillis());
        json.put("outstanding_requests", connection.unanswered());
        json.put("packets_received", traffic.receivedCount());
        json.put("packets_sent", traffic.sentCount());
        ServerReply.SessionOpened session = connection.session();
        if (session != null) {
            json.put("session_id", ZooKeeperSessions.toWire(session.session()));
            json.put("session_timeout", session.timeoutMillis());
        }
        return json;
    }

    /** Adds the fields of the {@code leader} command. As in ZooKeeper, a standalone server adds none. */
    private void leader(Map<String, @Nullable Object> answer, ServerReply.Status status) {
        PeerId leader = status.leader();
        if (!services.settings().standalone()) {
            answer.put("is_leader", status.peer().equals(leader));
            answer.put("leader_id", leader == null ? -1 : leader.value());
            answer.put("leader_ip", leader == null ? "" : addresses.apply(leader));
        }
    }
}
