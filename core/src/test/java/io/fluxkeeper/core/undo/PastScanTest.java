package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.past.PastScan;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Reads of the past that span several pages and blocks, and what a stranger may see of them. */
class PastScanTest {
    private static final Identity STRANGER = new Identity("ip", "10.0.0.1");
    private static final List<Acl> CLOSED = List.of(new Acl(Acl.ALL, new Identity("digest", "anna:hash")));
    private static final int MANY = 3_000;

    private final UndoHarness peer = new UndoHarness(128 << 20);

    private PointInTime setAcl(String path, @Nullable List<Acl> acl) {
        return peer.write(new Operation.SetAcl(ZnodePath.of(path), acl, -1));
    }

    private List<String> fill(String parent) {
        List<String> lines = new ArrayList<>(List.of(parent + "="));
        for (int i = 0; i < MANY; i++) {
            peer.put("%s/%04d".formatted(parent, i), "v" + i);
            lines.add("%s/%04d=v%d".formatted(parent, i, i));
        }
        return lines;
    }

    private void deleteChildren(String parent, int step) {
        for (int i = 0; i < MANY; i++) {
            if (i % step == 0) {
                peer.delete("%s/%04d".formatted(parent, i * 7 % MANY));
            }
        }
    }

    @Test
    void pagesMergeBlocksWithTheCurrentTree() throws IOException {
        List<String> expected = new ArrayList<>(List.of("/="));
        expected.addAll(fill("/a"));
        expected.addAll(fill("/a-b"));
        PointInTime before = PointInTime.of(peer.store.zxid);
        deleteChildren("/a", 1);
        deleteChildren("/a-b", 2);
        fill("/a/new");
        peer.checkpoint();

        assertThat(peer.past("/", before)).isEqualTo(expected);
    }

    @Test
    void recordsThatAreSealedDuringAScanAreNotMissed() {
        fill("/other");
        PointInTime before = peer.put("/a/x", "old");
        peer.put("/a/x", "new");
        PastScan scan = peer.scan(UndoHarness.request("/a", before, null), Identity.SUPER);
        assertThat(scan.nextBlock()).isNull();

        for (int i = 0; i < MANY; i++) {
            peer.store.timeMillis += 1_000;
            peer.put("/a/x", "newer");
        }

        assertThat(UndoHarness.linesOf((ServerReply.Past) peer.finish(scan))).containsExactly("/a=", "/a/x=old");
    }

    @Test
    void aZnodeThatWasClosedThenOrSinceOrNowIsDenied() {
        for (String name : List.of("between", "deleted", "now", "open", "then")) {
            peer.put("/" + name + "/child", "secret");
        }
        PointInTime before = setAcl("/then", CLOSED);
        setAcl("/then", null);
        setAcl("/between", CLOSED);
        setAcl("/between", null);
        setAcl("/deleted", CLOSED);
        peer.delete("/deleted");
        setAcl("/now", CLOSED);

        assertThat(peer.past("/", before, STRANGER))
                .containsExactly(
                        "/=",
                        "/between=DENIED",
                        "/deleted=DENIED",
                        "/now=DENIED",
                        "/open=",
                        "/open/child=secret",
                        "/then=DENIED");
        assertThat(peer.past("/deleted", before, STRANGER)).containsExactly("NO_AUTH");
    }

    @Test
    void noPageNamesAZnodeBelowAClosedOne() throws IOException {
        fill("/closed");
        peer.put("/open", "x");
        PointInTime before = setAcl("/closed", CLOSED);
        deleteChildren("/closed", 1);
        peer.delete("/closed");
        peer.checkpoint();

        assertThat(((ServerReply.Past) peer.page("/", before, null, STRANGER)).next())
                .isEqualTo("/closed/");
        assertThat(peer.past("/", before, STRANGER)).containsExactly("/=", "/closed=DENIED", "/open=x");
        for (String forged : List.of("/closed", "/closed/0001", "/closed/0001/")) {
            assertThat(peer.page("/", before, forged, STRANGER))
                    .isInstanceOfSatisfying(
                            ServerReply.Refused.class,
                            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NO_AUTH));
        }
    }

    @Test
    void aPageCannotContinueBelowAZnodeThatIsClosedNow() {
        peer.put("/closed/secret", "x");
        PointInTime after = setAcl("/closed", CLOSED);

        assertThat(peer.page("/", after, "/closed/a", STRANGER)).isInstanceOf(ServerReply.Refused.class);
    }

    @Test
    void theReachDoesNotNameAZnodeBelowAClosedOne() {
        peer.put("/closed/secret", "x");
        setAcl("/closed", CLOSED);
        peer.delete("/closed/secret");
        peer.write(new RecipeOperation.Purge(ZnodePath.of("/closed/secret")));

        assertThat(peer.reach("/", STRANGER).limitedBy()).isEqualTo(ZnodePath.of("/closed"));
        assertThat(peer.reach("/", Identity.SUPER).limitedBy()).isEqualTo(ZnodePath.of("/closed/secret"));
    }

    @Test
    void digestsAreMaskedForAReaderWithoutAdmin() {
        peer.put("/a", "x");
        PointInTime before = setAcl("/a", List.of(CLOSED.get(0), new Acl(Acl.READ, Identity.ANYONE)));
        peer.delete("/a");

        assertThat(peer.page("/a", before, null, STRANGER).toString())
                .contains("anna:x")
                .doesNotContain("anna:hash");
    }
}
