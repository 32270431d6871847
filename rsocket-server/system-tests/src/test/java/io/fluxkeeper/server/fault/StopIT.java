package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the packaged jar handles SIGTERM from an operator or an orchestrator. */
@Tag("slow")
class StopIT {
    /** The longest line that is still readable in a terminal. */
    private static final int LINE_LENGTH_MAX = 200;

    @Test
    void stopTransfersLeadershipTransparentlyAndWorksWithoutAQuorum(@TempDir Path directory) {
        try (ProcessEnsemble ensemble = new ProcessEnsemble(directory)) {
            ensemble.awaitServing();
            FluxkeeperClient setUp = ensemble.connectTo(ensemble.peer(1));
            setUp.raw().create("/load", null).block(SOON);
            setUp.close().block(SOON);
            Writer writer = new Writer(1, ensemble.addresses());
            writer.start();
            awaitProgress(writer);
            ServerProcess leader = ensemble.awaitLeader();
            writer.takeLongestGapMillis();

            assertThat(leader.terminate()).isZero();
            assertThat(ensemble.awaitLeader()).isNotSameAs(leader);
            awaitProgress(writer);
            long gapMillis = writer.takeLongestGapMillis();
            writer.stop();
            Awaitility.await().until(writer::isIdle);
            writer.client.close().block(SOON);

            assertThat(writer.errors).isEmpty();
            assertThat(gapMillis).as("writes stood still for so long").isLessThan(3_000);
            assertShortAndClear(leader);

            List<ServerProcess> left =
                    ensemble.peers.stream().filter(ServerProcess::isAlive).toList();
            left.get(0).kill();
            ServerProcess last = left.get(1);
            Awaitility.await("the last one has no quorum")
                    .until(() -> ensemble.status(last)
                            .filter(status -> !status.serving())
                            .isPresent());
            last.askToStop();

            assertThat(last.terminate()).isZero(); // a second SIGTERM changes nothing
            assertShortAndClear(last);
        }
    }

    private static void awaitProgress(Writer writer) {
        long goal = writer.acknowledged() + 100;
        Awaitility.await("writes go on")
                .pollInterval(Duration.ofMillis(5))
                .until(() -> writer.acknowledged() >= goal || !writer.errors.isEmpty());
    }

    private static void assertShortAndClear(ServerProcess peer) {
        List<String> lines = peer.output().lines().toList();
        assertThat(lines).anyMatch(line -> line.endsWith("INFO  peer " + peer.id + ": stopping"));
        assertThat(lines)
                .allSatisfy(line -> assertThat(line)
                        .hasSizeLessThanOrEqualTo(LINE_LENGTH_MAX)
                        .doesNotContain("Exception", "\tat ", "ERROR"));
    }
}
