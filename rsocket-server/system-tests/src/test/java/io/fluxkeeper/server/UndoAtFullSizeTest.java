package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.operator.CommandLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Large accidents and full logs at a real peer. It uses only the interfaces of release 0.5.0, which fails each test. */
@Tag("long")
class UndoAtFullSizeTest {

    private SinglePeerEnsemble peer;
    private FluxkeeperClient client;

    @BeforeEach
    void start(@TempDir Path data) {
        peer = new SinglePeerEnsemble(data);
        client = peer.client();
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    private Zxid write(int count, int batch, IntFunction<Operation> operation) {
        return Flux.range(0, count)
                .map(operation::apply)
                .buffer(batch)
                .flatMapSequential(client.raw()::multi, 16)
                .blockLast(SOON)
                .zxid();
    }

    private static Operation put(String path, int bytes) {
        return new RecipeOperation.Put(ZnodePath.of(path), new byte[bytes]);
    }

    private static Operation delete(String path) {
        return new Operation.Delete(ZnodePath.of(path), Operation.ANY_VERSION);
    }

    private CommandLines.Run run(String... words) {
        return new CommandLines(peer.address()).run(words);
    }

    private void revert(String... arguments) {
        CommandLines.Run run = run(Stream.concat(Stream.of("revert", "--yes"), Stream.of(arguments))
                .toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isZero();
    }

    private Stat stat(String path) {
        return client.raw().exists(path).block(SOON);
    }

    private void fillLog(int applications, int rounds, int batch, int bytes) {
        Zxid start = client.lastSeen();
        for (int round = 0; round < rounds; round++) {
            String job = "/job-" + round;
            write(applications, batch, i -> put("/team" + i + job, bytes));
            write(applications, batch, i -> delete("/team" + i + job));
        }
        assertThat(client.pastReach("/").block(SOON).zxid())
                .as("the log is full")
                .isGreaterThan(start);
    }

    @Test
    void twoHundredMegabytesComeBackAfterADeleteFromTheBottomUp() {
        write(2_000, 1, i -> put("/app/" + i, 100_000));
        write(2_000, 1, i -> delete("/app/" + i));
        client.raw().delete("/app").block(SOON);

        revert("/app", "--undelete");

        assertThat(stat("/app").numChildren()).isEqualTo(2_000);
    }

    @Test
    void aDeleteIsKeptInALogThatOtherApplicationsHaveFilled() {
        fillLog(20, 90, 5, 100_000);
        Zxid good = write(160, 1, i -> put("/app/" + i, 100_000));
        client.raw().deleteSubtree("/app").blockLast(SOON);

        revert("/app", "--to", Long.toString(good.value()));

        assertThat(stat("/app").numChildren()).isEqualTo(160);
    }

    @Test
    void aPushIsKeptIfABadOneFollowsAtOnce() {
        Zxid good = write(150, 150, i -> put("/app/" + i, 1_000));
        write(150, 150, i -> put("/app/" + i, 999));

        revert("/app", "--to", Long.toString(good.value()));

        assertThat(stat("/app/149").dataLength()).isEqualTo(1_000);
    }

    @Test
    void busySiblingsLeaveAnotherTeamsOnlyOldValue() {
        client.admin().changeSettings(Map.of("undoBytesMax", 8L << 20)).block(SOON);
        Zxid good = client.at("/team100x/config").put("old").block(SOON).mzxid();
        client.at("/team100x/config").put("new").block(SOON);
        fillLog(200, 150, 200, 400);

        assertThat(client.asOf(good).get("/team100x/config").block(SOON).text()).isEqualTo("old");
    }

    @Test
    void anInterruptedRevertHasNotEvictedItsSource() {
        Zxid good = write(80, 1, i -> put("/app/" + i + "/value", 880_000));
        write(80, 1, i -> put("/app/" + i + "/value", 890_000));
        client.asOf(good)
                .previewRevert("/app")
                .flatMapMany(Revert::applyWithProgress)
                .take(78)
                .blockLast(SOON);

        revert("/app", "--to", Long.toString(good.value()));

        assertThat(IntStream.range(0, 80))
                .allMatch(i -> stat("/app/" + i + "/value").dataLength() == 880_000);
    }

    /** {@code UndoBesideProgramsTest} goes on to pick the deletion. */
    @Test
    void jobsThatWereDrainedSlowlyDoNotReturnUnasked() {
        write(30, 30, i -> put("/app/jobs/" + i, 10));
        Flux.range(0, 20)
                .delayElements(Duration.ofMillis(200))
                .concatMap(i -> client.raw().delete("/app/jobs/" + i))
                .blockLast(SOON);
        client.raw().deleteSubtree("/app").blockLast(SOON);

        CommandLines.Run run = run("revert", "/app", "--undelete", "--yes");

        assertThat(stat("/app/jobs/19")).as("a finished job").isNull();
        assertThat(run.err()).contains("12 znodes deleted");
    }

    @Test
    void findingALargeDeletionAddsLittleToPlanningItsRevert() {
        Zxid good = write(200_000, 1_000, i -> put("/app/" + i, 100));
        client.raw().deleteSubtree("/app").blockLast(SOON);
        long start = System.nanoTime();
        assertThat(run("revert", "/app", "--dry-run", "--to", Long.toString(good.value()))
                        .out())
                .contains("200001 to create");
        Duration limit = Duration.ofNanos(System.nanoTime() - start).multipliedBy(3);

        String preview = assertTimeoutPreemptively(
                limit, () -> run("revert", "/app", "--dry-run", "--undelete").out());

        assertThat(preview).contains("200001 to create");
    }
}
