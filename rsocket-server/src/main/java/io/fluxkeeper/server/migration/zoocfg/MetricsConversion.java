package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.server.config.ConfigKey;
import java.util.List;

/** Keeps the names of ZooKeeper's Prometheus provider, and lists those that a peer does not serve. */
record MetricsConversion(SourceSettings source, ConvertedConfig target) {
    /** ZooKeeper 3.9's other metrics, one comment per topic. A test compares them with ZooKeeper's own list. */
    private static final List<String> ABSENT = List.of(
            "readlatency updatelatency *propagation_latency *ack_latency proposal_*latency",
            "*_per_namespace *response* bytes_received_count watch_bytes",
            "connection_* sessionless_* stale_* revalidate_count cnxn_* socket_closing_time netty_*",
            "*auth_* *handshake* non_mtls_* insecure_admin_count",
            "looking_count *unavailable_time leader_uptime *_sync_time *diff_count *snap_count quit_leading_*",
            "commit_count proposal_count *_proposal_size learner_* om_* digest_mismatches_count",
            "snapshot_* restore_* startup_* dbinittime unrecoverable_error_count node_*_watch_count *dead_watcher*",
            "*proc* *session_queue* *_committed_time_ms *prep_time outstanding_changes_* request_* throttled_ops large_*",
            "jvm_pause_time_ms jvm_gc_collection_* jvm_memory_pool_* jvm_buffer_pool_* jvm_threads_* jvm_classes_*"
                    + " jvm_info process_*, and all quantiles");

    static boolean usesPrometheus(SourceSettings source) {
        return source.text("metricsProvider.className", "").endsWith(".PrometheusMetricsProvider");
    }

    void convert() {
        if (!usesPrometheus(source)) {
            return;
        }
        target.set(ConfigKey.ZOOKEEPER_METRICS, true);
        target.note(
                "zookeeper.metrics",
                "/metrics also has the figures of mntr, election_time, fsynctime, snapshottime and jvm_memory_bytes_*;"
                        + " rewrite the alerts and panels that use the following names");
        ABSENT.forEach(names -> target.note("metrics that are not served", names));
    }
}
