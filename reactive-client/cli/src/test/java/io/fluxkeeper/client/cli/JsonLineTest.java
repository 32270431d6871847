package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.znode.Stat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Scripts read this output, so it must not change between releases. */
class JsonLineTest {
    @Test
    void fieldsKeepTheirOrder() {
        JsonLine line = new JsonLine()
                .put("z", (String) null)
                .put("n", Long.MIN_VALUE)
                .put("b", true)
                .put("none", List.of())
                .put("two", List.of("a", "b"))
                .putStat(null)
                .putPrevious(null);

        assertThat(line.toString())
                .isEqualTo("{\"z\":null,\"n\":-9223372036854775808,\"b\":true,\"none\":[],\"two\":[\"a\",\"b\"],"
                        + "\"stat\":null}");
    }

    @Test
    void objectsAreNested() {
        Zxid zxid = Zxid.of(1, 2);
        Stat stat = new Stat(zxid, zxid, 3, 4, 5, 6, 7, new SessionId(0), 1, 9, zxid);

        assertThat(new JsonLine().putPrevious(new Previous(new byte[] {-1}, stat)))
                .hasToString("{\"previous\":{\"dataBase64\":\"/w==\",\"stat\":{\"czxid\":\"1:2\",\"mzxid\":\"1:2\","
                        + "\"ctime\":3,\"mtime\":4,\"version\":5,\"cversion\":6,\"aversion\":7,\"ephemeralOwner\":null,"
                        + "\"dataLength\":1,\"numChildren\":9,\"pzxid\":\"1:2\"}}}");
    }

    @Test
    void onlyWhatJsonRequiresIsEscaped() {
        String unescaped = "/\u007f\u0085\u00e4\u202e\uD83D\uDE00\uD83D";

        assertThat(JsonLine.quote("\"\\\n\t\u001b" + unescaped))
                .isEqualTo("\"\\\"\\\\\\n\\t\\u001B" + unescaped + "\"");
    }
}
