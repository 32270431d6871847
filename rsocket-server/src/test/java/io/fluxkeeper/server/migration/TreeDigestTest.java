package io.fluxkeeper.server.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.Map;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

class TreeDigestTest {
    private static final int STAT_BYTES = 6 * Long.BYTES + 3 * Integer.BYTES;

    @Test
    void aZooKeeperOnAnOlderJavaHashedItsPathsInTheLocalesCharset() {
        CRC32 logged = new CRC32();
        logged.update("/мир".getBytes(Charset.forName("KOI8-R")));
        logged.update(new byte[STAT_BYTES]);
        Map<String, ZooKeeperZnode> tree = Map.of("/мир", new ZooKeeperZnode());

        String actual = System.setProperty("native.encoding", "KOI8-R");
        try {
            assertThat(TreeDigest.matches(tree, logged.getValue())).isTrue();
        } finally {
            System.setProperty("native.encoding", actual);
        }
    }
}
