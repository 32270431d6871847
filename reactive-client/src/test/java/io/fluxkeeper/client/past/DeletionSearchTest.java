package io.fluxkeeper.client.past;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Searches scripted pasts, in which a transaction's zxid equals its time. */
class DeletionSearchTest {
    private static final ZnodePath PATH = new ZnodePath("/a");

    /** @param sizes the size of the subtree from each time on; the last one deletes it */
    private static DeletionSearch.Start search(Map<Integer, Integer> sizes) {
        TreeMap<Integer, Integer> past = new TreeMap<>(sizes);
        Zxid created = new Zxid(past.firstKey());
        Stat stat =
                new Stat(created, created, past.firstKey(), past.firstKey(), 0, 0, 0, new SessionId(0), 0, 0, created);
        PastEntry entry = new PastEntry(
                PATH, PastEntry.Status.KNOWN, new PastZnode(stat, null, null, false, null, 0), null, false, true, null);
        past.put(0, 0);
        PastPages.Source source = (linearizable, request) -> {
            PointInTime asked = request.apply(ReadStamp.NONE).at();
            PointInTime at = asked == null ? PointInTime.of(created) : asked;
            long millis = at.zxid() == null ? at.timeMillis() : at.zxid().value();
            int size =
                    past.floorEntry((int) Math.min(millis, Integer.MAX_VALUE)).getValue();
            return Mono.just(new ServerReply.Past(
                    created, at, Collections.nCopies(size, entry), null, new PastReach(Zxid.ZERO, 0, null), null));
        };
        return DeletionSearch.find(new PastPages(source, PATH), new Zxid(past.lastKey()), past.lastKey())
                .block();
    }

    @Test
    void aDeleteInBatchesBeginsJustBeforeItsFirstBatch() {
        assertThat(search(Map.of(1_000, 30, 90_000, 20, 93_000, 10, 96_000, 0)))
                .isEqualTo(new DeletionSearch.Start(PointInTime.ofEpochMillis(89_999), 30));
    }

    @Test
    void aDeleteBeforeALongPauseIsAnotherAction() {
        assertThat(search(Map.of(1_000, 30, 30_000, 20, 96_000, 0)))
                .isEqualTo(new DeletionSearch.Start(PointInTime.of(new Zxid(95_999)), 20));
    }

    @Test
    void aSubtreeThatWasCompleteOnlyBrieflyIsFound() {
        assertThat(search(Map.of(1_000, 10, 1_300, 20, 1_600, 30, 1_650, 20, 1_800, 10, 2_001, 0))
                        .znodes())
                .isEqualTo(30);
    }
}
