package io.fluxkeeper.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactItemsTest {
    private static final Zxid ZXID = Zxid.of(3, 9);
    private static final ZnodePath PATH = ZnodePath.of("/ä");
    private static final Stat STAT =
            new Stat(Zxid.of(1, 1), ZXID, 3, 4, 5, 6, 7, new SessionId(8), 2, 10, Zxid.of(2, 2));

    private static final List<WatchItem> ITEMS = List.of(
            new WatchItem.Started(ZXID),
            new WatchItem.Started(ZXID, 0),
            new WatchItem.Bookmark(ZXID, -7),
            new WatchItem.Reset(ZXID),
            new WatchItem.Present(ZXID, PATH, STAT, new byte[] {1, 2}, 5),
            new WatchItem.Present(ZXID, PATH, null, null),
            new WatchItem.Exact(ZXID, 6),
            new WatchItem.Changed(ZXID, 0, false, EventType.CREATED, PATH, STAT, new byte[0], 7),
            new WatchItem.Changed(ZXID, 1, false, EventType.DATA_CHANGED, PATH, STAT, null, 7),
            new WatchItem.Changed(ZXID, 70_000, true, EventType.DELETED, PATH, null, null));

    @Test
    void aBatchReadsBackAsItWasWritten() {
        BinaryWriter out = new BinaryWriter();
        ITEMS.forEach(item -> CompactCodec.writeItem(out, item));
        BinaryReader batch = new BinaryReader(out.toByteArray());
        for (WatchItem item : ITEMS) {
            assertThat(CompactCodec.readItem(batch))
                    .hasSameClassAs(item)
                    .usingRecursiveComparison()
                    .isEqualTo(item);
        }
        assertThat(batch.remaining()).isZero();
    }

    /** The expectation follows {@code docs/reference/pipeline.md}, field by field. */
    @Test
    void theLayoutIsTheDocumentedOne() {
        WatchItem item = new WatchItem.Changed(
                ZXID, 2, true, EventType.DATA_CHANGED, ZnodePath.of("/a"), null, new byte[] {9}, 5);
        assertThat(HexFormat.of().formatHex(encode(item)))
                .isEqualTo("07" + "%016x".formatted(ZXID.value()) + "0100000005" + "00000002" + "01" + "000000022f61"
                        + "00" + "0000000109");
    }

    @Test
    void theFirstByteTellsABatchFromASingleItem() {
        for (WatchItem item : ITEMS) {
            assertThat(CompactCodec.beginsBatch(encode(item)[0])).isTrue();
            for (ApiCodec.Format format : ApiCodec.Format.values()) {
                assertThat(CompactCodec.beginsBatch(ApiCodec.of(format).write(item)[0]))
                        .isFalse();
            }
        }
    }

    @Test
    void aTruncatedItemIsRejected() {
        for (WatchItem item : ITEMS) {
            byte[] bytes = encode(item);
            for (int length = 0; length < bytes.length; length++) {
                BinaryReader part = new BinaryReader(bytes, 0, length);
                assertThatIllegalArgumentException().isThrownBy(() -> CompactCodec.readItem(part));
            }
        }
    }

    private static byte[] encode(WatchItem item) {
        BinaryWriter out = new BinaryWriter();
        CompactCodec.writeItem(out, item);
        return out.toByteArray();
    }
}
