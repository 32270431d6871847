package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientLoad;
import io.fluxkeeper.core.protocol.LoadCounts;
import io.fluxkeeper.core.protocol.LoadMeasure;
import io.fluxkeeper.core.protocol.PathLoad;
import io.fluxkeeper.core.protocol.ServerReply.Load;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopOutputTest {
    private static PeerResponse<Load> peer(int id, int millis, boolean estimated, long reads) {
        LoadCounts counts = new LoadCounts(reads, reads, 0, 0, 0, 100 * reads);
        ClientLoad client = new ClientLoad(
                "c:" + id, "zookeeper", null, List.of(new Identity("sasl", "a\033b")), id, id == 1, "/a/**", counts);
        List<PathLoad> paths = List.of(new PathLoad("/a/**", "c:" + id, counts));
        return new PeerResponse<>(
                "p:" + id,
                new Load(Zxid.ZERO, new PeerId(id), 0, millis, estimated, counts, List.of(client), paths, null),
                null);
    }

    @Test
    void rowsOfAllPeersAreRankedByRateAndEstimatesAreMarked() {
        List<PeerResponse<Load>> peers = List.of(peer(1, 10_000, false, 900), peer(2, 500, true, 800));

        assertThat(String.join("\n", LoadTables.lines(LoadRanking.of(peers, LoadMeasure.READS, 1))))
                .isEqualTo("""
                        Load in the 10 s before 1970-01-01T00:00:00Z, by reads (~ is an estimate from a sample)

                        PEER  REQ/S  READ/S  WRITE/S  REJ/S  CONN/S  BYTES/S  ADDRESS
                        1     90     90      0        0      0       9.0k     p:1
                        2     ~1.6k  ~1.6k   0        0      0       ~160k    p:2

                        PEER  REQ/S  READ/S  WRITE/S  REJ/S  CONN/S  BYTES/S  CLIENT         PROTOCOL   SESSION  IDENTITIES       PATH
                        2     ~1.6k  ~1.6k   0        0      0       ~160k    c:2 +1 closed  zookeeper  -        "sasl:a\\u001Bb"  /a/**

                        PEER  REQ/S  READ/S  WRITE/S  REJ/S  CONN/S  BYTES/S  CLIENT  PATH
                        2     ~1.6k  ~1.6k   0        0      0       ~160k    c:2     /a/**""");
        assertThat(LoadRanking.of(peers, LoadMeasure.WRITES, 1).clients()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0.0167,0.02", "0.1,0.1", "9.96,10", "999.4,999", "999.6,1.0k", "370000,370k", "2500000000,2.5G"})
    void ratesHaveTwoOrThreeDigits(double perSecond, String text) {
        assertThat(LoadTables.rate(perSecond, false)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--sort cpu|the measure must be requests, reads,",
                "--window 2m|the window must be 1 to 60 whole seconds, not '2m'",
                "--window 1500ms|the window must be 1 to 60 whole seconds",
                "--interval 0s|--interval",
                "--count 0|a count must be 1 or more",
                "-n 0|the number of entries must be",
                "--once --count 2|--once cannot be combined"
            })
    void badOptionsAreUsageErrors(String options, String message) {
        CliResult run = CliResult.of(("-c 127.0.0.1:1 top " + options).split(" "));

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains(message).doesNotContain("Exception");
    }
}
