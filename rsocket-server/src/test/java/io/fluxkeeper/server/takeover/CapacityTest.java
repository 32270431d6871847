package io.fluxkeeper.server.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.front.FileLimit;
import io.fluxkeeper.server.takeover.Check.Result;
import io.fluxkeeper.server.takeover.Check.Topic;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityTest {
    private static List<Check> check(long heap, int servers, int sessions, int connections, int watches) {
        ServerState server = new ServerState(ServerState.Mode.LEADER, true, "3.9.7", connections, watches);
        return new Capacity(ServerConfig.of(new ConfigText()), new MemoryBudgets(heap), FileLimit.NONE)
                .check(new Capacity.Tree(sessions, 30, 1 << 20), Collections.nCopies(servers, server));
    }

    @ParameterizedTest
    @CsvSource({"90000, 1, 1, SESSIONS", "1, 1, 3000000, WATCHES", "90000, 9000, 3000000, SESSIONS"})
    void theNamedHeapHoldsTheWholeLoadAndHalfOfItDoesNot(int sessions, int connections, int watches, Topic topic) {
        Check failed = check(MemoryBudgets.HEAP_MIN, 1, sessions, connections, watches).stream()
                .filter(Check::failed)
                .findFirst()
                .orElseThrow();
        assertThat(failed.topic()).isEqualTo(topic);
        long named = Long.parseLong(failed.detail().replaceFirst(".*-Xmx(\\d+)m", "$1")) << 20;
        assertThat(check(named, 1, sessions, connections, watches))
                .extracting(Check::result)
                .containsOnly(Result.PASS);
        assertThat(check(named / 2, 1, sessions, connections, watches)).anyMatch(Check::failed);
    }

    @Test
    void sessionsAndConnectionsCountOnWhatTheyCanBorrow() {
        assertThat(check(MemoryBudgets.HEAP_MIN, 1, 6_000, 6_000, 6_000)).noneMatch(Check::failed);
        assertThat(check(MemoryBudgets.HEAP_MIN, 1, 6_000, 6_000, 160_000))
                .filteredOn(Check::failed)
                .extracting(Check::topic)
                .containsExactly(Topic.CONNECTIONS);
    }

    @ParameterizedTest
    @CsvSource({"2181, 100, PASS", "2181, 5000, UNKNOWN", "2181, 9000, FAIL", "off, 5000, FAIL"})
    void connectionsFailOnlyIfTheyCannotFitAtAnyPort(String plainPort, int connections, Result expected) {
        ConfigText text = new ConfigText()
                .set(ConfigKey.ZOOKEEPER_PORT, plainPort)
                .set(ConfigKey.ZOOKEEPER_SECURE_PORT, "2281")
                .set(ConfigKey.TLS_CLIENTS, "both")
                .set(ConfigKey.TLS_CERTIFICATE, "peer.pem");
        ServerState server = new ServerState(ServerState.Mode.LEADER, true, "3.9.7", connections, 0);
        assertThat(new Capacity(ServerConfig.of(text), new MemoryBudgets(MemoryBudgets.HEAP_MIN), FileLimit.NONE)
                        .check(new Capacity.Tree(1, 30, 1 << 20), List.of(server)))
                .extracting(Check::result)
                .containsExactly(Result.PASS, expected, Result.PASS);
    }

    @Test
    void aLoadThatFitsOnlyIfItIsSpreadIsAWarning() {
        assertThat(check(MemoryBudgets.HEAP_MIN, 200, 1, 1, 20_000))
                .extracting(Check::result)
                .containsExactly(Result.PASS, Result.PASS, Result.WARN);
    }
}
