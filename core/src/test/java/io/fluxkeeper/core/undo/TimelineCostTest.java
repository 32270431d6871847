package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.past.PastReader;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.PastTimeline;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.timeline.TimelineScan;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The CPU time for which one step of a timeline's scan holds the replica's thread. The best of three scans counts. */
@Tag("long")
class TimelineCostTest {
    private static final int DELETES = 200_000;
    private static final double STEP_MILLIS_MAX = 100;

    @ParameterizedTest(name = "steady: {0}")
    @ValueSource(booleans = {true, false})
    void noStepStalls(boolean steady) {
        UndoHarness peer = new UndoHarness(Rule.UNDO_AUTHORS.since(), 0);
        IntStream.range(0, steady ? 0 : DELETES).forEach(i -> peer.put("/app/n" + i, ""));
        for (int i = 0; i < DELETES; i++) {
            if (steady) {
                peer.put("/app/n" + i, "");
            }
            peer.store.timeMillis += 10;
            peer.delete("/app/n" + i);
        }
        ClientRequest.GetPast request = new ClientRequest.GetPast(
                ZnodePath.ROOT, null, null, false, null, 0, 0, ReadStamp.NONE, false, null, true, TimelineQuery.FOLDED);
        PastReader reader = new PastReader(List.of(Identity.SUPER), true);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long best = Long.MAX_VALUE;
        for (int run = 0; run < 3; run++) {
            TimelineScan scan = new TimelineScan(
                    peer.log(), peer.store.state.tree(), request, reader, true, peer.scan(request, Identity.SUPER));
            long start = threads.getCurrentThreadCpuTime();
            long slowest = 0;
            for (boolean done = false; !done; ) {
                long before = threads.getCurrentThreadCpuTime();
                UndoBlock block = scan.nextBlock();
                done = block == null;
                if (block == null) {
                    PastTimeline summary = ((ServerReply.Past) scan.finish(peer.store.zxid, 1 << 20)).summary();
                    assertThat(Objects.requireNonNull(summary).events())
                            .singleElement()
                            .matches(event -> event.count() == DELETES && event.steady() == steady);
                } else {
                    scan.read(peer.rowOf(block));
                }
                slowest = Math.max(slowest, threads.getCurrentThreadCpuTime() - before);
            }
            best = Math.min(best, slowest);
            System.out.printf(
                    "steady %s: %.0f ms, slowest step %.1f ms%n",
                    steady, (threads.getCurrentThreadCpuTime() - start) / 1e6, slowest / 1e6);
        }
        assertThat(best / 1e6).isLessThan(STEP_MILLIS_MAX);
    }
}
