package io.fluxkeeper.server.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose process runs 7 % of the time, as under a tight CPU limit. */
@Tag("long")
class PausedLeaderIT {

    /** With these timeouts, the followers never detect the leader as failed. */
    static final String CONFIGURATION = "timing: {syncTicks: 400, initTicks: 400}\n";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void repeatedlyPausedLeaderTransfersLeadership(String consensus) throws Exception {
        Path file = Files.writeString(directory.resolve("fluxkeeper.yaml"), CONFIGURATION);
        try (ProcessEnsemble ensemble = ProcessEnsemble.of(consensus, directory, "--config", file.toString())) {
            ensemble.awaitServing();
            pauseLeaderRepeatedly(ensemble);
        }
    }

    /** @param ensemble with {@link #CONFIGURATION} */
    static void pauseLeaderRepeatedly(ProcessEnsemble ensemble) {
        ServerProcess slow = ensemble.awaitLeader();
        ServerProcess other = ensemble.peer(slow.id == 1 ? 2 : 1);
        String loop = "while kill -STOP $0; do sleep 0.465; kill -CONT $0; sleep 0.035; done";
        try (ChildProcess pulses =
                Launcher.command("sh", "-c", loop, slow.pid()).start()) {
            await().pollInterval(Duration.ofMillis(500))
                    .until(() -> other.status()
                            .filter(status ->
                                    status.serving() && status.leader().value() != slow.id)
                            .isPresent());
        } finally {
            slow.goOn();
        }

        ensemble.awaitServing();
        assertThat(slow.output()).contains("to take over, because this process is paused most of the time");
        assertThat(ensemble.awaitLeader()).isNotSameAs(slow);
    }
}
