package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.store.StateTable;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The remembered hashes must equal those of the whole keys, which a peer computes when it loads its state. */
class KeyHashesTest {
    private final KeyHashes hashes = new KeyHashes();

    @Test
    void replyHashIsThatOfItsKeyWhicheverCameBefore() {
        List<Long> numbers = List.of(0L, 1L, 0xaL, 0xffL, 0x100L, 0x1ffL, 0x1_0000_0001L, Long.MAX_VALUE, -1L);
        for (long first : numbers) {
            for (long second : numbers) {
                assertReply(first, second);
            }
            for (long second : numbers) {
                assertReply(second, first);
            }
        }
    }

    private void assertReply(long session, long cxid) {
        String key = StateRows.hex(session) + StateRows.hex(cxid);

        assertThat(hashes.ofReply(session, cxid)).as(key).isEqualTo(RowHash.ofKey(StateTable.REPLIES, key));
    }

    @Test
    void znodeHashIsThatOfItsPathWhicheverCameBefore() {
        List<String> paths =
                List.of("/", "/a", "/b", "/ab", "/a/b", "/a/c", "/b/b", "/ab/c", "/a/b/c", "/a/b/c/d", "/ä/€");
        for (String first : paths) {
            for (String second : paths) {
                for (String path : List.of(first, second)) {
                    assertThat(hashes.ofZnode(path))
                            .as("%s, then %s", first, second)
                            .isEqualTo(RowHash.ofKey(StateTable.ZNODES, path));
                }
            }
        }
    }

    @Test
    void blockHashIsThatOfItsKeyWhicheverCameBefore() {
        for (long zxid : List.of(1L, 1L, 2L, 1L)) {
            String key = StateRows.hex(zxid);

            assertThat(hashes.ofBlock(key)).isEqualTo(RowHash.ofKey(StateTable.CHANGES, key));
        }
    }
}
