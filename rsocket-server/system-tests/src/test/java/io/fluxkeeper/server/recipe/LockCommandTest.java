package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.server.FluxkeeperServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the {@code lock} and {@code lead} commands with real child processes. */
@Tag("slow")
class LockCommandTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();
    private FluxkeeperServer server;

    @BeforeEach
    void start() {
        server = FluxkeeperServer.builder().start().block(SOON);
        server.ready().block(SOON);
    }

    @AfterEach
    void stop() {
        server.stop().block(SOON);
    }

    /** Makes sessions expire quickly. On a busy machine this is too short for tests that must keep their lock. */
    private void haveSessionsOfASecond() {
        assertThat(run("settings", "sessionTimeoutMillisMax=1000")).isZero();
        said.reset();
    }

    private int run(String... words) {
        String[] whole = Stream.concat(Stream.of("-c", server.clientAddress().toString()), Stream.of(words))
                .toArray(String[]::new);
        PrintStream out = new PrintStream(said, true, UTF_8);
        return Cli.run(whole, InputStream.nullInputStream(), out, out, new AtomicBoolean());
    }

    private Path log() {
        return directory.resolve("log");
    }

    /** Returns a program that reports when it starts and when it is asked to stop. */
    private String program() {
        return "trap 'echo stopped >> " + log() + "; exit 0' TERM; echo started >> " + log()
                + "; while :; do sleep 0.02; done";
    }

    private String logged() throws IOException {
        return Files.exists(log()) ? Files.readString(log()) : "";
    }

    @Test
    void propagatesTheExitCodeAndPassesTheFencingToken() throws IOException {
        int code = run("lock", "/a", "--", "sh", "-c", "echo $FLUXKEEPER_FENCE > " + log() + "; exit 7");
        assertThat(code).as(said.toString(UTF_8)).isEqualTo(7);
        assertThat(Long.parseLong(logged().strip())).isPositive();
        assertThat(run("lead", "/a", "--", "false")).isEqualTo(1);
        assertThat(run("lock", "/a", "--", "no-such-program")).isEqualTo(127);
        assertThat(said.toString(UTF_8)).startsWith("fluxkeeper: Cannot run program \"no-such-program\"");
    }

    @ParameterizedTest
    @CsvSource({
        "lock /a -s JOB x, x",
        "lock -w 1m /a JOB x, x",
        "lock -s /a -- JOB x -s, x -s",
        "lock /a -- JOB -- x --, -- x --"
    })
    void theProgramGetsItsArguments(String line, String passed) throws IOException {
        Path job = Files.writeString(directory.resolve("job"), "printf %s \"$*\" > " + log());

        assertThat(run(line.replace("JOB", "sh " + job).split(" ")))
                .as(said::toString)
                .isZero();

        assertThat(logged()).isEqualTo(passed);
    }

    @ParameterizedTest
    @CsvSource({"lock, /full/lock", "lead, /full"})
    void lockBlockedByAQuotaReportsItAndWaits(String command, String path) throws Exception {
        assertThat(run("create", "/full")).isZero();
        await().until(() -> run("quota", "--znodes", "1", "/full") == 0);
        said.reset();

        CompletableFuture<Integer> waiting = CompletableFuture.supplyAsync(() -> run(command, path, "--", "true"));

        await().untilAsserted(() -> assertThat(said.toString(UTF_8)).contains("QUOTA_EXCEEDED"));
        assertThat(run("quota", "--delete", "/full")).isZero();
        assertThat(waiting.get()).isZero();
    }

    @Test
    void heldLockIsAwaitedUnlessNonBlocking() throws Exception {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
        Lease lease = DistributedLock.of(LockSpec.shared("/a")).acquire(client).block(SOON);
        assertThat(run("lock", "-n", "/a", "--", "true")).isEqualTo(1);
        assertThat(said.toString(UTF_8))
                .isEqualTo("fluxkeeper: the lock on /a is already held" + System.lineSeparator());
        assertThat(run("lock", "-w", "50ms", "/a", "--", "true")).isEqualTo(1);
        assertThat(run("lock", "--shared", "-n", "/a", "--", "true")).isZero();
        CompletableFuture<Integer> waiting =
                CompletableFuture.supplyAsync(() -> run("lock", "--name", "me", "/a", "--", "true"));
        await().until(() -> DistributedLock.of("/a").line(client).blockFirst(SOON).stream()
                .map(Contender::name)
                .toList()
                .equals(List.of("", "me")));
        lease.release().block(SOON);
        assertThat(waiting.get()).isZero();
        client.close().block(SOON);
    }

    @Test
    void theProgramIsStoppedWhenTheServiceIsOutOfReach() throws Exception {
        haveSessionsOfASecond();
        CompletableFuture<Integer> code =
                CompletableFuture.supplyAsync(() -> run("lock", "/a", "--", "sh", "-c", program()));
        await().until(() -> logged().contains("started"));
        server.kill().block(SOON);
        assertThat(code.get()).isEqualTo(1);
        assertThat(logged()).isEqualTo("started\nstopped\n");
        assertThat(said.toString(UTF_8)).contains("fluxkeeper: lost the lock /a: sh was stopped");
    }

    @Test
    void programIsStoppedWhenTheCommandIsInterrupted() throws Exception {
        int[] code = {-1};
        Thread command = new Thread(() -> code[0] = run("lead", "/a", "--", "sh", "-c", program()));
        command.start();
        await().until(() -> logged().contains("started"));
        command.interrupt();
        command.join();
        assertThat(code[0]).isEqualTo(130);
        assertThat(logged()).isEqualTo("started\nstopped\n");
    }

    @ParameterizedTest
    @CsvSource({
        "lock /a true x -s",
        "lock /a true x --timeout=1m",
        "lock /a true -sn",
        "lock /a true x --help",
        "lock /a true checkout -- file",
        "lock /a true -- -s",
        "lead /a true x --",
        "watch /a true -- x",
        "mirror --once /a file true -- x",
        "lead /a true --name me",
        "watch /a true --count 1",
        "lock /a true --leave-background",
        "lock /a true -s -E 5",
        "mirror --once /a file true --delete"
    })
    void optionsAfterTheProgramAreUsageErrors(String line) {
        assertThat(run(line.split(" "))).isEqualTo(2);
        assertThat(said.toString(UTF_8)).contains("must come before the program's name");
    }
}
