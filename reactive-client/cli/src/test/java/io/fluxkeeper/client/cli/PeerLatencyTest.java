package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.cli.PeerLatency.Measure;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which peer is reported as slower than the others, and for what reason. */
class PeerLatencyTest {
    private static PeerLatency peer(long diskMicros, long lag) {
        return new PeerLatency(new PeerStatus("h:1", null, null), Map.of(Measure.DISK, diskMicros, Measure.LAG, lag));
    }

    @Test
    void slowDiskIsFlaggedWithTheOtherPeersLatency() {
        PeerLatency slow = peer(38_000, 0);
        List<PeerLatency> all = List.of(peer(1_000, 0), slow, peer(1_200, 5));
        assertThat(slow.slowReasons(all)).containsExactly("disk write 38.0ms, others 1.0ms");
        assertThat(all.get(0).slowReasons(all)).isEmpty();
        assertThat(all.get(2).slowReasons(all)).isEmpty();
    }

    @Test
    void twoSlowPeersOfThreeAreBothFlagged() {
        List<PeerLatency> all = List.of(peer(40_000, 0), peer(50_000, 0), peer(900, 0));
        assertThat(all.get(0).slowReasons(all)).hasSize(1);
        assertThat(all.get(1).slowReasons(all)).hasSize(1);
        assertThat(all.get(2).slowReasons(all)).isEmpty();
    }

    @Test
    void peerBelowTheThresholdsIsNotFlagged() {
        List<PeerLatency> all = List.of(peer(9_000, 900), peer(100, 0), peer(100, 0));
        assertThat(all.get(0).slowReasons(all)).isEmpty();
        PeerLatency behind = peer(100, 5_000);
        assertThat(behind.slowReasons(List.of(behind, peer(100, 0)))).containsExactly("behind by 5000, others 0");
        assertThat(behind.slowReasons(List.of(behind))).isEmpty();
    }
}
