package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which values of busy znodes can be read back. All writes of a test fall into one minute. */
class BusyValuesTest {
    private static final int WRITES = 10_000;
    private static final String LARGE = "x".repeat(500);

    private final Map<SessionId, Long> cxids = new HashMap<>();
    private UndoHarness peer = new UndoHarness(Rule.FAIR_BUSY_VALUES.since(), 0);

    private PointInTime put(SessionId session, String path, String text) {
        long cxid = cxids.merge(session, 1L, Long::sum);
        peer.store.write(session, cxid, cxid - 1, new RecipeOperation.Put(ZnodePath.of(path), ZnodeData.text(text)));
        return PointInTime.of(peer.store.zxid);
    }

    /** The sessions take turns, at 200 writes a second. Returns the point after the last write. */
    private PointInTime keepWriting(List<SessionId> sessions, String path) {
        for (int i = 1; i < WRITES; i++) {
            peer.store.timeMillis += 5;
            put(sessions.get(i % sessions.size()), path, LARGE);
        }
        return put(sessions.get(0), path, "1000");
    }

    private List<SessionId> open(int count) {
        return Stream.generate(peer.store::open).limit(count).toList();
    }

    private List<String> beforeAReset(int writers) {
        List<SessionId> sessions = open(writers);
        PointInTime before = keepWriting(sessions, "/counter");
        put(peer.store.open(), "/counter", "0");
        put(sessions.get(0), "/counter", "1");
        return peer.past("/counter", before);
    }

    @Test
    void anotherSessionsResetIsKept() {
        assertThat(beforeAReset(1)).containsExactly("/counter=1000");
        assertThat(peer.log().weight()).isLessThan(FairAllowance.BYTES_PER_MINUTE * 6L / 10);
    }

    @Test
    void theTimelineShowsTheReset() {
        keepWriting(open(1), "/counter");
        peer.store.timeMillis += 5;
        PointInTime reset = put(peer.store.open(), "/counter", "0");

        assertThat(peer.timeline("/", TimelineQuery.FOLDED, Identity.SUPER, true)
                        .summary()
                        .events())
                .anyMatch(event -> event.first().equals(reset.zxid()));
    }

    /** Otherwise a full log would keep a part of the reset, and the timeline would show that part as the whole. */
    @Test
    void allValuesOfAResetAreInOneTier() {
        SessionId consumer = peer.store.open();
        IntStream.range(0, 300).forEach(i -> put(consumer, "/offsets/" + i % 3, "7"));
        long before = peer.store.zxid.value();
        SessionId operator = peer.store.open();
        IntStream.range(0, 3).forEach(i -> put(operator, "/offsets/" + i, "0"));

        List<Tier> tiers = new ArrayList<>();
        for (UndoRecords records = peer.log().openRecords(); records.next(); ) {
            if (records.replaced().zxid() > before) {
                tiers.add(records.tier());
            }
        }
        assertThat(tiers).hasSize(3).containsOnly(Tier.FLEETING_VALUES);
    }

    @Test
    void version8LosesIt() {
        peer = new UndoHarness(Rule.RESTORE_POINTS.since(), 0);

        assertThat(beforeAReset(1)).containsExactly("/counter=NOT_KEPT");
    }

    @Test
    void aSharedCounterCostsAtMostTheAllowancesAndItsResetIsKept() {
        assertThat(beforeAReset(20)).containsExactly("/counter=1000");
        assertThat(peer.log().weight()).isLessThan(FairAllowance.BYTES_PER_MINUTE * 3L / 2);
    }

    @Test
    void aSessionThatIsBusyItselfCanResetACounterAgainAndAgain() {
        SessionId owner = peer.store.open();
        SessionId other = peer.store.open();
        for (int i = 0; i < WRITES; i++) {
            put(owner, "/counter", LARGE);
            put(other, "/neighbour", LARGE);
        }
        for (int reset = 0; reset < 20; reset++) {
            PointInTime before = put(owner, "/counter", "100" + reset);
            put(other, "/counter", "0");

            assertThat(peer.past("/counter", before)).containsExactly("/counter=100" + reset);
        }
    }

    @Test
    void aResetOfAThousandBusyOffsetsIsKept() {
        SessionId consumer = peer.store.open();
        for (int i = 0; i < 40_000; i++) {
            put(consumer, "/offsets/" + i % 1_000, "7".repeat(100));
        }
        PointInTime before = put(consumer, "/offsets", "");
        SessionId operator = peer.store.open();
        IntStream.range(0, 1_000).forEach(i -> put(operator, "/offsets/" + i, "0"));

        assertThat(peer.past("/offsets", before))
                .filteredOn(line -> line.endsWith("77"))
                .hasSize(1_000);
    }

    @Test
    void aCounterKeepsEveryValueBesideAFasterNeighbour() {
        SessionId session = peer.store.open();
        IntStream.range(0, 10).forEach(i -> put(session, "/counter", "" + i));
        keepWriting(List.of(session), "/neighbour");

        PointInTime before = put(session, "/counter", "1000");
        put(session, "/counter", "0");

        assertThat(peer.past("/counter", before)).containsExactly("/counter=1000");
    }

    @Test
    void aRestartedPeerRecordsTheSameValuesAfterTheRaise() throws IOException {
        peer = new UndoHarness(Rule.RESTORE_POINTS.since(), 0);
        List<SessionId> sessions = open(3);
        put(sessions.get(0), "/first", "");
        peer.set(SemanticsVersion.SETTING, Rule.FAIR_BUSY_VALUES.since());
        SplittableRandom random = new SplittableRandom(1);
        for (int restart = 0; restart < 6; restart++) {
            peer.checkpoint();
            StateHarness restarted = new StateHarness(peer.store.reloaded());
            for (int step = 0; step < 200; step++) {
                SessionId session = sessions.get(random.nextInt(sessions.size()));
                long cxid = cxids.merge(session, 1L, Long::sum);
                RecipeOperation.Put write = new RecipeOperation.Put(
                        ZnodePath.of("/" + random.nextInt(3)), new byte[random.nextInt(80_000)]);
                peer.store.timeMillis += 100;
                restarted.timeMillis = peer.store.timeMillis;
                peer.store.write(session, cxid, cxid - 1, write);
                restarted.write(session, cxid, cxid - 1, write);
                assertThat(restarted.state.digest()).isEqualTo(peer.store.state.digest());
            }
        }
    }
}
