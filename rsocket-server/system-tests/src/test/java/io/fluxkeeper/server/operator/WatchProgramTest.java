package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code watch … -- COMMAND} with real child processes. */
@Tag("slow")
class WatchProgramTest {

    @TempDir
    Path directory;

    private FluxkeeperServer server;
    private FluxkeeperClient client;
    private CommandLines commands;

    @BeforeEach
    void start() {
        server = FluxkeeperServer.builder()
                .set(ConfigKey.SUBSCRIBER_STALL_TIME, "200ms")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        commands = new CommandLines(List.of(server.clientAddress()));
        client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
    }

    @AfterEach
    void stop() {
        client.close().block(SOON);
        server.stop().block(SOON);
    }

    private Path log() {
        return directory.resolve("log");
    }

    private String logged() throws IOException {
        return Files.exists(log()) ? Files.readString(log()) : "";
    }

    private Run watch(Zxid from, String options, String script) {
        List<String> words = new ArrayList<>(List.of("watch", "--from", from.toString()));
        words.addAll(List.of(options.split(" ")));
        words.addAll(List.of("/a", "--", "sh", "-c", script));
        return commands.run(words.toArray(String[]::new));
    }

    @Test
    void programRunsForEachChangeInOrderWithTheChangeInItsEnvironment() throws Exception {
        Zxid before = client.raw().sync().block(SOON).zxid();
        byte[] binary = {0, -1, 10, 'x'};
        Zxid created = client.raw().create("/a", binary).block(SOON).zxid();
        client.raw().set("/a", "two\n".getBytes(UTF_8)).block(SOON);
        client.raw().delete("/a").block(SOON);

        Run run = watch(
                before,
                "--data --count 3",
                "echo $FLUXKEEPER_TYPE $FLUXKEEPER_PATH v$FLUXKEEPER_VERSION >> " + log() + "; sleep 0.1; cat >> "
                        + log() + "; [ $FLUXKEEPER_ZXID != " + created + " ] || echo first >> " + log());

        assertThat(run).isEqualTo(new Run(0, "", ""));
        assertThat(Files.readAllBytes(log()))
                .isEqualTo("CREATED /a v0\n\0?\nxfirst\nDATA_CHANGED /a v1\ntwo\nDELETED /a v\n"
                        .replace("?", "\u00ff")
                        .getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));
    }

    @Test
    void programFailureIsReportedAndDoesNotEndTheWatch() throws Exception {
        Zxid before = client.raw().sync().block(SOON).zxid();
        Zxid created = client.raw().create("/a", null).block(SOON).zxid();
        client.raw().set("/a", null).block(SOON);

        Run run = watch(before, "--count 2", "echo x >> " + log() + "; [ $FLUXKEEPER_TYPE = DATA_CHANGED ] || exit 3");

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .matches("fluxkeeper: sh exited with code 3 for " + created + "@[0-9a-f]{8} CREATED /a version 0\n");
        assertThat(logged()).isEqualTo("x\nx\n");
        assertThat(commands.run("watch", "--from", before.toString(), "--count", "1", "/a", "--", "no-such-program"))
                .satisfies(wrong -> assertThat(wrong.code()).isEqualTo(1))
                .satisfies(wrong ->
                        assertThat(wrong.err()).startsWith("fluxkeeper: Cannot run program \"no-such-program\""));
    }

    @Test
    void programThatTakesDataNeverRunsWithoutAPathUnlessItAsksForMarkers() throws Exception {
        Zxid before = client.raw().sync().block(SOON).zxid();
        client.at("/a/child").put("x").block(SOON);
        client.admin().purge("/other").block(SOON); // empties the change log
        String script = "echo $FLUXKEEPER_TYPE $FLUXKEEPER_PATH >> " + log();

        assertThat(watch(before, "--children --data --count 3", script).err()).contains("--markers");
        assertThat(logged()).isEqualTo("PRESENT /a/child\n");

        Files.delete(log());
        watch(before, "--children --data --markers --count 3", script);
        watch(before, "--children --count 3", script);
        assertThat(logged()).isEqualTo("RESET\nPRESENT /a/child\nEXACT\n".repeat(2));

        Files.delete(log());
        client.raw().deleteSubtree("/a").blockLast(SOON);
        watch(before, "--subtree --data --count 2", script);
        assertThat(logged()).isEqualTo("DELETED /a\n");
    }

    /** The service terminates a stream whose subscriber stalls for too long. Here the program exceeds that timeout. */
    @Test
    void aSlowProgramMissesNothing() throws Exception {
        Zxid before = client.raw().sync().block(SOON).zxid();
        client.raw().create("/a", null).block(SOON);
        int sets = 60;
        for (int i = 0; i < sets; i++) {
            client.raw().set("/a", null).block(SOON);
        }
        Run run = watch(
                before,
                "--count " + (sets + 1),
                "echo v$FLUXKEEPER_VERSION >> " + log() + "; [ $FLUXKEEPER_VERSION != 3 ] || sleep 2");
        assertThat(run).isEqualTo(new Run(0, "", ""));
        assertThat(logged().lines()).hasSize(sets + 1).startsWith("v0", "v1").endsWith("v" + sets);
        assertThat(logged().lines()).doesNotHaveDuplicates();
    }

    @Test
    void programIsStoppedWithTheWatch() throws Exception {
        Zxid before = client.raw().sync().block(SOON).zxid();
        client.raw().create("/a", null).block(SOON);
        String script = "trap 'echo stopped >> " + log() + "; exit 0' TERM; echo started >> " + log()
                + "; while :; do sleep 0.02; done";
        int[] code = {-1};
        Thread command =
                new Thread(() -> code[0] = watch(before, "--subtree", script).code());
        command.start();
        await().until(() -> logged().contains("started"));
        command.interrupt();
        command.join();
        assertThat(code[0]).isEqualTo(130);
        assertThat(logged()).isEqualTo("started\nstopped\n");
    }
}
