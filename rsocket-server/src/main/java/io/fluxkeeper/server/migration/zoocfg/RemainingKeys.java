package io.fluxkeeper.server.migration.zoocfg;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles the keys that were not converted. Each key either gets an explanatory comment or fails the conversion,
 * according to the first rule that matches it.
 */
final class RemainingKeys {
    private static final List<KeyRule> RULES = List.of(
            new KeyRule(
                    "group.* weight.* oraclePath",
                    "",
                    "only majority quorums are supported; remove the key, and turn zero-weight servers into"
                            + " observers"),
            new KeyRule(
                    "DigestAuthenticationProvider.enabled",
                    "true",
                    "digest authentication cannot be disabled; remove the key once no ACL has a digest entry"),
            new KeyRule(
                    "DigestAuthenticationProvider.digestAlg",
                    "SHA-?1?",
                    "digest ACLs work only with SHA-1; replace the ACLs that use another algorithm, and"
                            + " remove the key"),
            new KeyRule(
                    "SASLAuthenticationProvider.superPassword", "", "move the password to user_super in the JAAS file"),
            new KeyRule(
                    "sasl.serverconfig",
                    "Server",
                    "rename that section to Server in a copy of the JAAS file, and remove the key"),
            new KeyRule(
                    "security.auth_to_local",
                    "DEFAULT",
                    "rules for Kerberos names are not supported; name the principals in the ACLs, and"
                            + " remove the key"),
            new KeyRule(
                    "ensembleAuthName",
                    "",
                    "the ensemble scheme is not supported; remove it from the clients, and remove the key"),
            new KeyRule("ssl.authProvider", "x509", "custom providers are not supported; use x509"),
            explained(
                    "zookeeper.*",
                    "ZooKeeper ignores this prefix in zoo.cfg; to apply the key, remove the prefix and"
                            + " convert again"),
            explained(
                    "requireClientAuthScheme",
                    "ZooKeeper ignores this key and admits all clients; to require SASL, set access.required"),
            explained("autopurge.*", "not needed; old files are deleted automatically"),
            explained(
                    "snap* serializeLastProcessedZxid.enabled",
                    "not needed; the state is checkpointed every ten seconds"),
            explained(
                    "preAllocSize txnLogSizeLimitInKb jute.maxbuffer.extrasize",
                    "not needed; the journal manages its own file sizes"),
            explained(
                    "forceSync syncEnabled observer.syncEnabled", "not converted; every peer always syncs its journal"),
            explained(
                    "flushDelay maxWriteQueuePollTime maxBatchSize commitProcessor.*",
                    "not needed; batches adapt to the load"),
            explained("fsync.warningthresholdms jvm.pause.*", "not needed; see log.slowAfter and the metrics"),
            explained(
                    "initLimit connectToLearnerMasterLimit",
                    "not converted; the equivalent is timing.initTicks, which has a suitable default"),
            explained("syncLimit", "not converted; the equivalent is timing.syncTicks, which has a suitable default"),
            explained(
                    "commitLogCount",
                    "not converted; the equivalent is history.entriesKept, which has a suitable default"),
            explained(
                    "globalOutstandingLimit requestThrottle* requestStale* request_* throttledOpWaitTime"
                            + " throttled_op_wait_time largeRequest* *advancedFlowControl*",
                    "not needed; requests are limited by memory budgets and mailbox.clientInputsMax"),
            explained(
                    "connection* clientPortListenBacklog outstandingHandshake.limit netty.server.*",
                    "not converted; connections are limited by memory and limits.connectionsMax, not by rate"),
            explained("maxResponseCacheSize maxGetChildrenResponseCacheSize", "not needed; there is no response cache"),
            explained(
                    "watchManagerName watcherClean* maxInProcessingDeadWatchers bitHashCacheSize",
                    "not needed; watches are limited by limits.watchBytesMax"),
            explained("extendedTypesEnabled", "not needed; TTL znodes are always enabled"),
            explained("emulate353TTLNodes", "not supported; recreate the TTL znodes that ZooKeeper 3.5.3 wrote"),
            explained(
                    "znode.container.checkIntervalMs",
                    "not converted; once the ensemble is up, set containerCheckMillis with `fluxkeeper settings`"),
            explained(
                    "znode.container.maxNeverUsedIntervalMs",
                    "not supported; a container that never had a child is kept"),
            explained("znode.container.maxPerMinute", "not needed; container cleanup has a fixed rate limit"),
            explained("enforceQuota", "not needed; hard quotas are always enforced"),
            explained("digest.enabled", "not needed; peers always compare digests of their state"),
            explained("enableEagerACLCheck", "not needed; ACLs are checked when a write is executed"),
            explained("localSessions*", "not needed; all sessions are global"),
            explained(
                    "electionAlg electionPortBindRetry fastleader.* *maxTimeToWaitForEpoch observer.*",
                    "not needed; elections use the peer port and the timing keys"),
            explained(
                    "cnxTimeout quorumCnxnTimeoutMs tcpKeepAlive clientTcpKeepAlive",
                    "not needed; heartbeats detect dead connections"),
            explained("leaderServes", "not converted; the leader always serves clients"),
            explained("observerMasterPort", "not needed; observers connect to the peer port"),
            explained(
                    "serverCnxn* nio.* quorum.cnxn.* maxConcurrent* leader.* learner.* follower.*"
                            + " forward_learner_*",
                    "not needed; it tunes ZooKeeper's own threads and sockets"),
            explained(
                    "reconfigEnabled peerType version",
                    "not needed; run `fluxkeeper ensemble` to change the members, and set access.super to"
                            + " restrict that command to operators"),
            explained("multiAddress.*", "not supported; each peer uses its first address"),
            explained("sslQuorum portUnification quorumListenOnAllIPs", "not needed; a single peer has no peer port"),
            explained("quorum.auth.*", "not converted; peers authenticate each other with certificates (tls.peers)"),
            explained("sslQuorumReloadCertFiles client.certReload", "not needed; certificates are always reloaded"),
            explained(
                    "ssl.*ostnameVerification ssl.*allowReverseDnsLookup",
                    "not converted; peers always verify each other's host names, without reverse DNS"),
            explained(
                    "ssl.quorum.*rotocol* ssl.quorum.ciphersuites ssl.quorum.clientAuth",
                    "not converted; TLS between peers is always mutual TLS 1.3"),
            explained(
                    "ssl.*handshakeDetectionTimeoutMillis ssl.sslProvider fips-mode",
                    "not needed; peers use the JDK's TLS, with fixed timeouts"),
            explained(
                    "ssl.*Store.* ssl.*rotocol* ssl.ciphersuites ssl.clientAuth ssl.*crl ssl.*ocsp"
                            + " ssl.*context.supplier.class",
                    "not needed; no client or peer port of this server uses this key"),
            explained("allowSaslFailedClients", "not converted; a client that fails SASL is always disconnected"),
            explained("jaasLoginRenew", "not needed; a peer never logs in to the KDC"),
            explained(
                    "client.secure clientCnxnSocket sasl.client* kerberos.canonicalizeHostNames",
                    "not needed; it affects only outgoing ZooKeeper connections"),
            explained("java.security.* jdk.tls.* com.sun.net.ssl.*", "pass the same -D option to the peer's JVM"),
            explained("IPAuthenticationProvider.*", "not converted; forwarding headers are never trusted"),
            explained("audit.impl.class", "not supported; the audit log is a file"),
            explained(
                    "admin.snapshot.enabled admin.restore.enabled admin.rateLimiterIntervalInMS",
                    "not needed; only operators can take a backup, and a restore is offline"),
            explained(
                    "admin.portUnification admin.idleTimeout admin.commandURL",
                    "not converted; the admin port uses the tls.clients setting, and serves /commands"),
            explained("metricsProvider.*", "not needed; the admin port serves Prometheus metrics at /metrics"),
            explained(
                    "messageTracker.* traceFile log.* root.logger jmx.*",
                    "not needed; it configures ZooKeeper's logging"),
            explained(
                    "datadir.autocreate db.autocreate",
                    "not needed; a peer that has lost its data does not vote until it has caught up"));

    private static final KeyRule UNKNOWN = explained("*", "unknown key, not converted; check its spelling");

    /**
     * A rule for some keys.
     *
     * @param keys names separated by spaces, with {@code *} as a wildcard
     * @param harmless a regular expression for the acceptable values; any other value fails the conversion. If null,
     *     every value is accepted, and the text is written as a comment
     */
    private record KeyRule(String keys, @Nullable String harmless, String text) {
        boolean matches(String name) {
            return name.matches(keys.replace(".", "\\.").replace("*", ".*").replace(' ', '|'));
        }
    }

    private RemainingKeys() {}

    private static KeyRule explained(String keys, String text) {
        return new KeyRule(keys, null, text);
    }

    static void report(SourceSettings source, ConvertedConfig target) {
        for (String name : source.unhandled()) {
            KeyRule rule = RULES.stream()
                    .filter(each -> each.matches(name))
                    .findFirst()
                    .orElse(UNKNOWN);
            if (rule.harmless() == null) {
                target.note(name, rule.text());
            } else if (source.text(name, "").matches(rule.harmless())) {
                target.note(name, "not needed; this value is the default");
            } else {
                target.refuse(name, rule.text());
            }
        }
    }
}
