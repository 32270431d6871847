package io.fluxkeeper.core.znode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** ZooKeeper's formats and paths for quota limits and usage. */
class QuotaLimitsTest {
    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static @Nullable QuotaLimits parse(String text) {
        return QuotaLimits.parse(bytes(text));
    }

    @Test
    void parsesAndFormatsZooKeeperQuotaSyntax() {
        QuotaLimits limits = new QuotaLimits(80L, null, 100L, 5_000L);
        String text = "count=80,bytes=-1=;byteHardLimit=5000;countHardLimit=100";
        assertThat(new String(limits.toBytes(), StandardCharsets.UTF_8)).isEqualTo(text);
        assertThat(parse(text)).isEqualTo(limits);
        assertThat(parse("count=3,bytes=7")).isEqualTo(new QuotaLimits(3L, 7L, null, null)); // before 3.5
        assertThat(parse("countHardLimit=4;later=5")).isEqualTo(new QuotaLimits(null, null, 4L, null));
        assertThat(parse("")).isEqualTo(QuotaLimits.NONE);
        assertThat(QuotaLimits.parse(null)).isEqualTo(QuotaLimits.NONE);
    }

    @Test
    void rejectsMalformedAndNegativeLimits() {
        for (String text : new String[] {"x", "count", "count=", "count=many", ",count=1", "count=1.5"}) {
            assertThat(parse(text)).as(text).isNull();
        }
        assertThatThrownBy(() -> new QuotaLimits(null, -1L, null, null))
                .hasMessage("a quota limit must not be negative: -1");
        assertThat(QuotaUse.parse(bytes("count=2,bytes=x"))).isNull();
        assertThat(QuotaUse.parse(new QuotaUse(2, 3).toBytes())).isEqualTo(new QuotaUse(2, 3));
    }

    @Test
    void mapsQuotaZnodesToTheLimitedPath() {
        assertThat(QuotaPaths.limitedBy("/zookeeper/quota/a/b/zookeeper_limits"))
                .isEqualTo("/a/b");
        assertThat(QuotaPaths.usedIn("/zookeeper/quota/a/b/zookeeper_stats")).isEqualTo("/a/b");
        for (String path : new String[] {
            "/zookeeper/quota",
            "/zookeeper/quota/a",
            "/zookeeper/quota/zookeeper_limits",
            "/zookeeper/quota/zookeeper/zookeeper_limits",
            "/zookeeper/quota/zookeeper/config/zookeeper_limits",
            "/zookeeper/quota/a/more_zookeeper_limits",
            "/zookeeper/quotas/a/zookeeper_limits",
            "/a/zookeeper_limits"
        }) {
            assertThat(QuotaPaths.limitedBy(path)).as(path).isNull();
        }
        assertThat(QuotaPaths.limitedBy("/zookeeper/quota/zookeepers/zookeeper_limits"))
                .isEqualTo("/zookeepers");
    }
}
