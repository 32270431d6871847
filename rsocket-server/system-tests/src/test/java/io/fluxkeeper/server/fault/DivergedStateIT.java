package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.state.DivergedState;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;

/** Tests packaged servers where one peer's state is internally consistent but does not match its log. */
@Tag("slow")
class DivergedStateIT {
    /** More writes than the interval between two digest comparisons. */
    private static final int WRITES = 300;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void divergedPeerExitsAndFetchesASnapshotOnRestart(Algorithm algorithm) throws Exception {
        try (ProcessEnsemble ensemble = ProcessEnsemble.of(algorithm.toString(), directory)) {
            ensemble.awaitServing();
            write(ensemble, "before");
            ServerProcess wrong = ensemble.peer(1);
            assertThat(wrong.terminate()).isZero();
            DivergedState.make(wrong.data(), 1, algorithm);
            wrong.start();
            ensemble.awaitServing(wrong);
            assertThat(wrong.isAlive()).isTrue();

            write(ensemble, "while");

            assertThat(wrong.exitCode()).isEqualTo(70);
            assertThat(wrong.outputSinceStart())
                    .contains("fluxkeeper: peer 1 has stopped: this peer's state at ")
                    .contains("differs from that of a quorum; restart this peer to fetch a snapshot from the others."
                            + " Please report this\n");
            wrong.start();
            ensemble.awaitServing(wrong);
            assertThat(wrong.outputSinceStart())
                    .contains("The state was found to differ from the quorum's: this peer does not vote until it has"
                            + " recovered its data from the others.")
                    .contains("synchronised with leader");
            write(ensemble, "after");
            FluxkeeperClient healed = ensemble.connectTo(wrong);
            healed.raw().sync().block(SOON);
            assertThat(healed.raw().exists("/after-" + (WRITES - 1)).block(SOON))
                    .isNotNull();
            healed.close().block(SOON);
            assertThat(wrong.isAlive()).isTrue();
        }
    }

    private static void write(ProcessEnsemble ensemble, String name) {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(ensemble.peer(2).clientAddress, ensemble.peer(3).clientAddress)
                .connect()
                .block(SOON);
        Flux.range(0, WRITES)
                .flatMap(i -> client.raw().create("/" + name + "-" + i, new byte[10]), 32)
                .blockLast(SOON);
        client.close().block(SOON);
    }
}
