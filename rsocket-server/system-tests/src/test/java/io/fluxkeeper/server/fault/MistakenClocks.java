package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.fault.Machines.line;
import static io.fluxkeeper.server.fault.Machines.server;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A peer starts once with its clock ten years ahead, or alongside another peer with the same id. Run by {@code .ci/long
 * operators}.
 */
class MistakenClocks {
    private static final String THREE = line(1, 2, 3);
    private static final Duration SESSION = Duration.ofSeconds(4);

    @TempDir
    private Path directory;

    /** Only the leader's clock matters. Other peers must accept later starts although their timestamps are earlier. */
    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void recoversFromOneStartWithAClockTenYearsAhead(String consensus) throws IOException {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = machines.inService(THREE, List.of(1, 2, 3));
            raiseSemanticsVersion(machines);
            Machine wrong = machines.get(2);
            wrong.runs(ClockAhead.program(directory.resolve("ahead")));
            wrong.restart(server(2, THREE));
            wrong.awaitServing();
            machines.leadBy(THREE, 2);
            owed.mustWrite("ahead", 20, 1, 2, 3);

            wrong.runs(ServerProcess.PROGRAM);
            wrong.restart(server(2, THREE));
            wrong.awaitServing();
            owed.mustWrite("right", 20, 2);

            assertThat(timeOfAWrite(machines)).isBefore(Instant.now().plus(Duration.ofDays(1)));
            assertThatSessionsEnd(machines);
            owed.check();
        }
    }

    private static void raiseSemanticsVersion(Machines machines) {
        FluxkeeperClient client = machines.get(1).peer().connect();
        long now = client.admin().settings().block(SOON).settings().stream()
                .filter(setting -> setting.name().equals(SemanticsVersion.SETTING))
                .findFirst()
                .orElseThrow()
                .value();
        if (now < SemanticsVersion.known()) {
            client.admin()
                    .changeSettings(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()))
                    .block(SOON);
        }
        client.close().block(SOON);
    }

    private static Instant timeOfAWrite(Machines machines) {
        FluxkeeperClient client = machines.get(1).peer().connect();
        client.raw().create("/now", null).block(SOON);
        Instant time =
                Instant.ofEpochMilli(client.raw().exists("/now").block(SOON).ctime());
        client.close().block(SOON);
        return time;
    }

    /**
     * Asserts that the ephemeral znode of a client disappears once it is silent for longer than its session timeout.
     */
    private static void assertThatSessionsEnd(Machines machines) {
        FaultyProxy wire = new FaultyProxy(machines.get(1).clientPort);
        FluxkeeperClient silent = FluxkeeperClient.builder()
                .singleSession()
                .addresses("127.0.0.1:" + wire.port())
                .sessionTimeout(SESSION)
                .connect()
                .block(SOON);
        silent.raw().create("/alive", null, CreateMode.EPHEMERAL).block(SOON);
        wire.cut();
        FluxkeeperClient client = machines.get(1).peer().connect();
        Awaitility.await("the session of a client that is gone ends")
                .until(() -> !client.raw().children("/").block(SOON).names().contains("alive"));
        client.close().block(SOON);
        silent.close().onErrorComplete().block(SOON);
        wire.close();
    }

    private static Stream<Arguments> strays() {
        return Machines.algorithms()
                .flatMap(consensus -> Stream.of(false, true).map(ahead -> Arguments.of(consensus, ahead)));
    }

    /** The real peer must serve while the duplicate runs, and when restarted after the duplicate is gone. */
    @ParameterizedTest(name = "{0}, its clock is ahead: {1}")
    @MethodSource("strays")
    void machineWithADuplicatePeerIdDoesNotDisruptTheRealPeer(String consensus, boolean ahead) throws IOException {
        try (Machines machines = new Machines(directory, consensus, 4)) {
            AcknowledgedWrites owed = machines.inService(THREE, List.of(1, 2, 3));
            Machine real = machines.get(3);
            Machine stray = machines.get(4);
            if (ahead) {
                stray.runs(ClockAhead.program(directory.resolve("ahead")));
            }

            stray.run(server(3, line(1, 2, 4)));
            stray.servesInTime();
            real.awaitServing();
            owed.mustWrite("beside", 20, 3);
            stray.stop();
            real.restart(server(3, THREE));
            real.awaitServing();
            owed.mustWrite("after", 20, 3);

            owed.check();
        }
    }
}
