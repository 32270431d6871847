package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.log.DurableRecord.Epochs;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.transcript.Transcript;
import io.fluxkeeper.core.consensus.transcript.TranscriptAdapter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the transcripts in {@code src/test/resources/transcripts/zab}: one per kind of synchronisation, and one per
 * known bug of other implementations.
 */
class ZabTranscriptTest {
    /** The ensemble id that peer 1 proposes at bootstrap. */
    private static final long ENSEMBLE = 1_001;

    @TestFactory
    Stream<DynamicTest> transcripts() throws IOException {
        return Transcript.testsIn("zab", new ZabStage());
    }

    /**
     * The transcript options and commands of Zab.
     *
     * <pre>
     *  ensemble 3 history=0      checkpointed entries are not retained for DIFF
     *  ensemble 3 message=1      one entry per message
     *  old-disk 2 1:1            starts peer 2 from a copy of its disk that ends at 1:1
     * </pre>
     */
    private static final class ZabStage implements TranscriptAdapter {
        @Override
        public BroadcastCluster ensemble(int peers, Map<String, String> options) {
            int kept = Integer.parseInt(options.getOrDefault("history", "1000"));
            int message = Integer.parseInt(options.getOrDefault("message", "4096"));
            ZabLimits limits = new ZabLimits(4_096, message, 1 << 20, kept, 1 << 20, 1 << 20, 1_000, 1 << 20, 1 << 20);
            return new ZabCluster(peers, ZabCluster.TIMING, limits);
        }

        @Override
        public boolean command(BroadcastCluster cluster, String name, String[] words) {
            if (!name.equals("old-disk")) {
                return false;
            }
            BroadcastHost host = cluster.host(Integer.parseInt(words[1]));
            String[] zxid = words[2].split(":");
            List<ReplicatedEntry> entries =
                    host.disk().history().between(Zxid.ZERO, Zxid.of(Long.parseLong(zxid[0]), Long.parseLong(zxid[1])));
            Epochs epochs = host.disk().epochs();
            cluster.crash(host);
            host.wipe();
            host.disk().found(ENSEMBLE);
            host.disk().hold(epochs.accepted(), epochs.current(), entries.toArray(ReplicatedEntry[]::new));
            cluster.restart(host);
            return true;
        }
    }
}
