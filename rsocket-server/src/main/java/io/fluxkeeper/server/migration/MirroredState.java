package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.znode.QuotaPaths;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;

/** A verified state of ZooKeeper with its sessions, converted for a take-over. */
public final class MirroredState implements Restoration.Source {
    private final ZooKeeperTree tree;
    private final ZooKeeperConversion conversion;
    private final Duration conversionTime;
    private final EnsembleSettings settings;

    MirroredState(
            ZooKeeperTree tree, ZooKeeperConversion conversion, Duration conversionTime, EnsembleSettings settings) {
        this.conversionTime = conversionTime;
        this.settings = settings;
        this.tree = tree;
        this.conversion = conversion;
    }

    /** @throws IllegalArgumentException if a setting is not allowed */
    MirroredState with(Map<String, Long> changedSettings) {
        return new MirroredState(tree, conversion, conversionTime, ZooKeeperConversion.settings(changedSettings));
    }

    /** How long it took to verify and convert the tree. */
    public Duration conversionTime() {
        return conversionTime;
    }

    public int meanPathLength() {
        return conversion.meanPathLength();
    }

    @Override
    public StateMeta read(BackupReader.ChunkConsumer consumer) throws IOException {
        return conversion.read(consumer, settings);
    }

    public long timeMillis() {
        return conversion.timeMillis();
    }

    public int znodes() {
        return conversion.znodes();
    }

    public long heapBytes() {
        return conversion.heapBytes();
    }

    /** The size of the large values, which {@link #heapBytes} leaves out. */
    public long blobBytes() {
        return conversion.blobBytes();
    }

    /** Whether ZooKeeper logged a digest of this tree. If so, it matches. */
    public boolean hasDigest() {
        return tree.loggedDigest != null;
    }

    /** The timeouts of the sessions, in milliseconds. */
    public IntSummaryStatistics timeouts() {
        return tree.sessions.values().stream().mapToInt(Integer::intValue).summaryStatistics();
    }

    /** Describes the znodes and sessions that cannot be taken over. */
    public List<String> refusals() {
        return conversion.problems;
    }

    /** Describes the requests that ZooKeeper allows and a peer would reject. */
    public List<String> warnings(int requestBytesMax) {
        List<String> warnings = new ArrayList<>();
        LargestWrite largest = conversion.largestWrite();
        if (largest.bytes() > requestBytesMax) {
            warnings.add("set zookeeper.requestBytesMax to at least " + largest.bytes()
                    + ", so that clients can rewrite " + largest.path());
        }
        if (tree.sessions.size() >= EnsembleSettings.DEFAULT.sessionsMax()) {
            warnings.add("new sessions will be refused until you raise the setting sessionsMax");
        }
        if (tree.mostEphemerals() >= EnsembleSettings.DEFAULT.ephemeralsMax()) {
            warnings.add("a session can create no more ephemeral znodes until you raise the setting ephemeralsMax");
        }
        if (tree.znodes.keySet().stream().anyMatch(path -> QuotaPaths.limitedBy(path) != null)) {
            warnings.add("hard quotas will be enforced, even if ZooKeeper runs without enforceQuota");
        }
        warnings.addAll(conversion.pathWarnings());
        return warnings;
    }
}
