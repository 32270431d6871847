package io.fluxkeeper.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.server.front.ClientLimits;
import io.netty.util.internal.PlatformDependent;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that {@code docs/reference/limits.md} lists every limit with its default. */
class LimitsDocumentTest {
    private static final Pattern ROW = Pattern.compile("^\\| `(\\w+)` \\| (\\w[\\w./]*) \\| .*");

    @Test
    void theTableHasEveryLimitWithItsDefaultAndNoOther() throws Exception {
        Map<String, String> documented = new LinkedHashMap<>();
        for (String line : Files.readAllLines(Path.of("docs/reference/limits.md"))) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                documented.put(row.group(1), row.group(2));
            }
        }
        Map<String, String> defaults = new LinkedHashMap<>();
        for (RecordComponent limit : ClientLimits.class.getRecordComponents()) {
            defaults.put(
                    limit.getName(),
                    limit.getAccessor().invoke(ClientLimits.DEFAULT).toString());
        }
        long shareOfTheHeap = Math.max(4 << 20, MemoryBudgets.ofThisJvm().heap() / 32);
        assertThat(defaults.put("unansweredBytesMax", "heap/32")).isEqualTo(String.valueOf(shareOfTheHeap));
        long shareOfDirectMemory = Math.max(4 << 20, PlatformDependent.maxDirectMemory() / 8);
        assertThat(defaults.put("unfinishedBytesMax", "direct/8")).isEqualTo(String.valueOf(shareOfDirectMemory));
        long eighthOfTheHeap = Math.max(32 << 20, MemoryBudgets.ofThisJvm().heap() / 8);
        assertThat(defaults.put("watchBytesMax", "heap/8")).isEqualTo(String.valueOf(eighthOfTheHeap));
        assertThat(documented).isEqualTo(defaults);
    }

    @Test
    void anImpossibleLimitIsRefusedByName() {
        assertThatThrownBy(() -> limits(100, Duration.ofSeconds(5), 1, 1))
                .hasMessage("requestBytesMax must be in 1024..15728640, not 100");
        assertThatThrownBy(() -> limits(2_000, Duration.ZERO, 1, 1))
                .hasMessage("setupTimeout must be positive, not PT0S");
        assertThatThrownBy(() -> limits(2_000, Duration.ofSeconds(5), 2, 1))
                .hasMessage("unsentBytesMax must be in 2..2147483647, not 1");
        assertThatThrownBy(() -> keepAlive(2, 1, 3))
                .hasMessage("keepAliveIntervalMax (PT1S) must not be below keepAliveIntervalMin (PT2S)");
        assertThatThrownBy(() -> keepAlive(2, 2, 1))
                .hasMessage("keepAliveLifetimeMax (PT1S) must not be below keepAliveIntervalMin (PT2S)");
    }

    private static ClientLimits keepAlive(int intervalMin, int intervalMax, int lifetimeMax) {
        return new ClientLimits(
                2_000,
                0,
                0,
                1,
                Duration.ofSeconds(5),
                1,
                1,
                1,
                1,
                Duration.ofSeconds(intervalMin),
                Duration.ofSeconds(intervalMax),
                Duration.ofSeconds(lifetimeMax),
                1,
                1,
                1);
    }

    private static ClientLimits limits(int requestBytes, Duration setup, int high, int max) {
        Duration second = Duration.ofSeconds(1);
        return new ClientLimits(requestBytes, 0, 0, 1, setup, 1, 1, 1, 1, second, second, second, 1, high, max);
    }
}
