package io.fluxkeeper.server.zookeeper;

import com.sun.management.UnixOperatingSystemMXBean;
import io.fluxkeeper.core.protocol.ServerReply;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;

/** This peer's statistics under ZooKeeper's names, for {@code mntr} and the HTTP commands. */
final class ZooKeeperStats {
    private ZooKeeperStats() {}

    /** Returns the statistics by name, in display order. Each value is a string or a number. */
    static Map<String, Object> of(ServerReply.Overview overview, ZooKeeperServices services) {
        ServerReply.Status status = overview.status();
        TrafficStats traffic = services.traffic();
        String mode = mode(overview, services);
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("version", version(status) + ", built on " + services.builtOn());
        figures.put("server_state", mode);
        figures.put("min_latency", traffic.minMillis());
        figures.put("avg_latency", traffic.averageMillis());
        figures.put("max_latency", traffic.maxMillis());
        figures.put("packets_received", traffic.receivedCount());
        figures.put("packets_sent", traffic.sentCount());
        figures.put("num_alive_connections", services.connections().size());
        figures.put("outstanding_requests", outstanding(services));
        figures.put("znode_count", status.znodes());
        figures.put("watch_count", status.watches());
        figures.put("ephemerals_count", overview.ephemerals());
        figures.put("approximate_data_size", overview.treeBytes());
        figures.put("global_sessions", overview.sessions());
        figures.put("local_sessions", 0);
        figures.put("uptime", services.uptimeMillis());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            figures.put("open_file_descriptor_count", system.getOpenFileDescriptorCount());
            figures.put("max_file_descriptor_count", system.getMaxFileDescriptorCount());
        }
        ServerReply.Overview.QuorumStats quorum = overview.quorum();
        if (!services.settings().standalone()) {
            figures.put("peer_state", overview.readOnly() ? "looking" : activity(mode) + " - broadcast");
            figures.put("quorum_size", quorum.voters());
        }
        if (mode.equals("leader")) {
            figures.put("learners", overview.followers());
            figures.put("synced_followers", quorum.syncedVoters());
            figures.put(
                    "synced_non_voting_followers",
                    overview.followers() - quorum.syncedVoters() - quorum.syncedObservers());
            figures.put("synced_observers", quorum.syncedObservers());
            figures.put("pending_syncs", quorum.pendingSyncs());
        }
        return figures;
    }

    /**
     * Returns the version to report to ZooKeeper tools. They expect only letters, digits, dots and hyphens, so other
     * characters are replaced.
     */
    static String version(ServerReply.Status status) {
        return "3.9.5-Fluxkeeper-" + status.version().replaceAll("[^A-Za-z0-9.]+", "-");
    }

    static String mode(ServerReply.Overview overview, ZooKeeperServices services) {
        if (overview.readOnly()) {
            return "read-only";
        }
        if (services.settings().standalone()) {
            return "standalone";
        }
        return "LEADING".equals(overview.status().role())
                ? "leader"
                : overview.quorum().observer() ? "observer" : "follower";
    }

    private static String activity(String mode) {
        return switch (mode) {
            case "leader" -> "leading";
            case "observer" -> "observing";
            default -> "following";
        };
    }

    /** The number of pending requests. */
    static long outstanding(ZooKeeperServices services) {
        return services.connections().stream()
                .mapToLong(ZooKeeperConnection::unanswered)
                .sum();
    }
}
