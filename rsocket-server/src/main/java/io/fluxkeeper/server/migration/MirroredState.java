package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.znode.QuotaPaths;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;

/** A verified state of ZooKeeper with its sessions, converted for a take-over. */
public final class MirroredState implements Restoration.Source {
    private final ZooKeeperTree tree;
    private final ZooKeeperConversion conversion;

    MirroredState(ZooKeeperTree tree, ZooKeeperConversion conversion) {
        this.tree = tree;
        this.conversion = conversion;
    }

    @Override
    public StateMeta read(BackupReader.ChunkConsumer consumer) throws IOException {
        return conversion.read(consumer);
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
        if (conversion.largest.bytes() > requestBytesMax) {
            warnings.add("set zookeeper.requestBytesMax to at least " + conversion.largest.bytes()
                    + ", so that clients can rewrite " + conversion.largest.path());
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
        warnings.addAll(conversion.pathWarnings.lines());
        return warnings;
    }
}
