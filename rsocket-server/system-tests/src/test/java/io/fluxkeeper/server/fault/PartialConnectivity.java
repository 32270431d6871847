package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Five peers lose most of their links. In the graphs, 0 is the old leader and 1 is a follower that may lag. */
class PartialConnectivity {
    private static final int HISTORY_ENTRIES = 50;

    @TempDir
    private Path directory;

    static Stream<Arguments> graphs() {
        return Stream.of("zab", "multi-paxos")
                .flatMap(consensus -> Stream.of(
                        Arguments.of(consensus, "10 12 13 14", 0),
                        Arguments.of(consensus, "12 13 14", 5),
                        Arguments.of(consensus, "12 13", 10 * HISTORY_ENTRIES),
                        Arguments.of(consensus, "02 21 13 34", 5),
                        Arguments.of(consensus, "12 23 34 41", 5)));
    }

    @ParameterizedTest
    @MethodSource("graphs")
    void writesCommitAndNoneIsLost(String consensus, String links, int missed) throws IOException {
        Path settings = Files.writeString(
                directory.resolve("peer.yaml"), "store.commitInterval: 100ms\nhistory.entriesKept: " + HISTORY_ENTRIES);
        try (ProcessEnsemble ensemble =
                ProcessEnsemble.behindProxies(5, consensus, directory, "--config", settings.toString())) {
            ensemble.awaitServing();
            List<ServerProcess> peers = new ArrayList<>(ensemble.peers);
            ServerProcess leader = ensemble.awaitLeader();
            peers.remove(leader);
            peers.add(0, leader);
            ensemble.linksOf(peers.get(1)).forEach(link -> link.cut());
            FluxkeeperClient writer = leader.connect();
            for (int i = 0; i < missed; i++) {
                writer.raw().create("/n" + i, null).block(SOON);
            }
            writer.close().block(SOON);

            peers.forEach(peer -> ensemble.linksOf(peer).forEach(link -> link.cut()));
            for (String link : links.split(" ", -1)) {
                ensemble.linksOf(peers.get(link.charAt(0) - '0')).stream()
                        .filter(ensemble.linksOf(peers.get(link.charAt(1) - '0'))::contains)
                        .forEach(proxy -> proxy.heal());
            }

            Awaitility.await("a write commits")
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(writeAndList(ensemble.awaitLeader()))
                            .filteredOn(name -> name.startsWith("n"))
                            .hasSize(missed));
        }
    }

    private static List<String> writeAndList(ServerProcess leader) {
        FluxkeeperClient client = leader.connect();
        try {
            client.raw().set("/", new byte[1]).block(SOON);
            return client.raw().children("/").block(SOON).names();
        } finally {
            client.close().block(SOON);
        }
    }
}
