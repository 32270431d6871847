package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The timeout covers the whole command, and does not affect the connection's keep-alive interval. */
@Tag("slow")
class CommandTimeoutIT {
    /** Mirrors the peer's {@code keepAliveIntervalMin} and {@code keepAliveIntervalMax}. */
    private static final int KEEP_ALIVE_MILLIS_MIN = 500;

    private static final int KEEP_ALIVE_MILLIS_MAX = 60_000;

    private final StubPeer peer = new StubPeer();

    @AfterEach
    void stop() {
        peer.close();
    }

    /** The peer's address, plus the given number of addresses where nothing listens. */
    private String amongOthers(int others) {
        return IntStream.rangeClosed(1, others).mapToObj(RefusingPorts::address).collect(Collectors.joining(",")) + ","
                + peer.address();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1s", "2s", "10s", "24h"})
    void keepAliveStaysWithinServerLimitsForAnyTimeoutAndAddressCount(String timeout) {
        CliResult.of("--timeout", timeout, "-c", amongOthers(6), "stat", "/a");

        assertThat(peer.keepAlivesMillis())
                .isNotEmpty()
                .allSatisfy(millis -> assertThat(millis).isBetween(KEEP_ALIVE_MILLIS_MIN, KEEP_ALIVE_MILLIS_MAX));
    }

    @Test
    void statusGivesEachPeerTheFullTimeout() {
        peer.slowly(Duration.ofMillis(1_500));

        CliResult run = CliResult.of("--timeout", "10s", "-c", amongOthers(9), "status");

        assertThat(run.lines()).hasSize(11);
        assertThat(run.lines().get(10)).contains("LEADING");
    }

    @Test
    void connectTimeCountsAgainstTheCommandTimeout() {
        peer.slowly(Duration.ofMillis(1_200)).silentTo(ClientRequest.GetData.class);

        assertThat(CliResult.of("--timeout", "2s", "-c", peer.address(), "get", "/a"))
                .isEqualTo(new CliResult(
                        3,
                        "",
                        "fluxkeeper: no peer answered within 2000 ms; 'fluxkeeper status' shows whether"
                                + " the peers have a quorum\n"));
    }

    @Test
    void unansweredWriteIsReportedAsPossiblyApplied() {
        peer.silentTo(ClientRequest.SetData.class);

        CliResult run = CliResult.of("--timeout", "300ms", "-c", peer.address(), "set", "/a", "x");

        assertThat(run.code()).isEqualTo(Cli.NOT_REACHABLE);
        assertThat(run.err()).contains("may or may not have been applied");
    }

    @Test
    void printsWaitingNoticeWhenThePeerIsSlowToRespond() {
        peer.silentTo(ClientRequest.EnsembleStatus.class);

        CliResult run = CliResult.of(
                Duration.ofMillis(50), "", "--json", "--timeout", "1500ms", "-c", peer.address(), "get", "/a");

        assertThat(run.out()).isEmpty();
        assertThat(run.err().lines())
                .hasSize(2)
                .first()
                .isEqualTo("fluxkeeper: waiting for " + peer.address() + ", for up to 1500ms (--timeout)");
    }
}
