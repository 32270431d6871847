package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.core.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No process of a job may run once the next client has the lock. */
@Tag("slow")
class JobControlIT extends ShellScripts {
    /** The worker runs until the test lets it finish. It also ends when its directory is deleted, and writes nothing then. */
    @BeforeEach
    void writeWorker() throws IOException {
        write(
                "worker",
                "echo $$ > pid; until [ -e finish ]; do [ -e worker ] || exit 0; sleep 0.05; done; echo finished > result");
    }

    private void awaitWorker() {
        await().until(() -> file("pid") != null && file("pid").endsWith("\n"));
    }

    private boolean workerRuns() throws Exception {
        return run("ps", "-o", "stat=", "-p", file("pid").strip())
                .output()
                .strip()
                .matches("[^Z].*");
    }

    private CompletableFuture<Lease> nextHolder() {
        return DistributedLock.of("/l").acquire(client).toFuture();
    }

    private void assertLockIsKeptUntilTheWorkerFinishes(Duration observed) throws Exception {
        awaitWorker();
        CompletableFuture<Lease> next = nextHolder();
        assertThatThrownBy(() -> next.get(observed.toMillis(), TimeUnit.MILLISECONDS))
                .isInstanceOf(TimeoutException.class);
        write("finish", "");
        next.get();
        assertThat(file("result")).isEqualTo("finished\n");
    }

    @Test
    void cleanupAfterSigtermFinishesUnderTheLock() throws Exception {
        ChildProcess lock = startScript(
                "exec fluxkeeper lock /l -- bash -c 'trap \"sh worker\" EXIT; sh -c \"touch started; exec sleep 100\"'");
        await().until(() -> file("started") != null);
        lock.terminate();
        assertLockIsKeptUntilTheWorkerFinishes(QUIET.multipliedBy(3));
        assertThat(lock.awaitExit(SOON)).isEqualTo(143);
    }

    /** {@code timeout} signals first its child and then the whole process group, as systemd does. */
    @Test
    void aSignalToTheWholeGroupDoesNotCutOffTheCleanup() throws Exception {
        ChildProcess timeout = startScript("exec timeout --preserve-status 10m fluxkeeper lock /l --"
                + " bash -c 'trap \"sh worker\" EXIT; sh -c \"touch started; exec sleep 100\"'");
        await().until(() -> file("started") != null);
        timeout.signal("ALRM"); // makes its time run out

        assertLockIsKeptUntilTheWorkerFinishes(QUIET);
        assertThat(timeout.awaitExit(SOON)).isEqualTo(143);
    }

    @Test
    void sigtermEndsAStreamWithItsOwnExitCode() throws Exception {
        client.at("/a").put("running").block(SOON);
        ChildProcess timeout = startScript("exec timeout --preserve-status 10m fluxkeeper mirror /a copy");
        await().until(() -> file("copy") != null);
        timeout.signal("ALRM");

        assertThat(timeout.awaitExit(SOON)).isEqualTo(143);
    }

    /** Without its native library, the command line cannot adopt orphans and must find them by their environment. */
    @ParameterizedTest
    @CsvSource({"setsid env -i,", ", -Djdk.internal.foreign.CABI=UNSUPPORTED"})
    void backgroundProcessesKeepTheLock(String wrapper, String options) throws Exception {
        ChildProcess lock = startScript("FLUXKEEPER_OPTS=%s exec fluxkeeper lock /l -- sh -c '(%s sh worker &); exit 7'"
                .formatted(Objects.toString(options, ""), Objects.toString(wrapper, "")));
        assertLockIsKeptUntilTheWorkerFinishes(QUIET);
        assertThat(lock.awaitExit(SOON)).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"INT", "USR1", "KILL", "STOP"})
    void noSignalLeavesTheJobRunningUnderTheNextHolder(String signal) throws Exception {
        client.admin().changeSettings(Map.of("sessionTimeoutMillisMax", 6_000L)).block(SOON);
        ChildProcess lock = startScript(
                "exec setsid fluxkeeper lead /l -- bash -c 'set -m; (trap \"\" INT HUP; exec sh worker) & wait'");
        awaitWorker();
        // Ctrl-C and `kill %1` reach the whole process group, which the worker has left.
        assertThat(run("kill", "-s", signal, "--", (signal.equals("USR1") ? "" : "-") + lock.pid())
                        .code())
                .isZero();
        nextHolder().get();
        assertThat(workerRuns()).as(lock.output()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock /l -- sh worker", "mirror /a pid"})
    void aTypedCtrlCEndsTheCallingScriptToo(String command) throws Exception {
        client.at("/a").put("running").block(SOON);
        write("caller", "fluxkeeper " + command + "\ntouch continued\n");

        Result terminal = script("""
                { until [ -s pid ]; do sleep 0.05; done; printf '\\003'; until [ -e ended ]; do sleep 0.05; done; } |
                  { script -qec 'exec bash caller' /dev/null; echo $? > ended; }
                """);

        assertThat(file("continued")).as(terminal.output()).isNull();
        assertThat(file("ended")).isEqualTo("130\n");
        nextHolder().get();
    }

    @Test
    void signalsReachTheJobAndGraceLimitsItsEnd() throws Exception {
        ChildProcess lock = startScript("exec fluxkeeper lock --grace 1s /l -- bash -c"
                + " 'for s in HUP USR1 USR2 TERM; do trap \"echo got $s\" $s; done; . ./worker'");
        awaitWorker();
        for (String signal : List.of("HUP", "USR1", "USR2")) {
            lock.signal(signal);
            lock.awaitLine(("got " + signal)::equals);
        }
        lock.terminate();
        assertThat(lock.awaitExit(SOON)).isEqualTo(143);
        assertThat(lock.output()).contains("killing what did not end in time");
        assertThat(workerRuns()).isFalse();
    }

    @Test
    void scriptsCanTellBusyFromLost() throws Exception {
        String command = "exec fluxkeeper lock -n -E 75 --lost-exit-code 76 --session-timeout 5m /l -- sh worker";
        ChildProcess holder = startScript(command);
        awaitWorker();
        assertThat(script(command).code()).isEqualTo(75);
        client.raw().deleteSubtree("/l", true).block(SOON);
        assertThat(holder.awaitExit(SOON)).isEqualTo(76);
        assertThat(holder.output()).contains("limit the session timeout to 1m", "znode was deleted");
    }

    @Test
    void aScriptCanStartAServiceUnderTheLock() throws Exception {
        Result daemon = script("fluxkeeper lock /l -- sh -c 'setsid sh worker > /dev/null 2>&1 &'");
        assertThat(daemon.code()).isZero();
        assertThat(daemon.output()).contains("a daemon continues without the lock");
        awaitWorker();
        assertThat(workerRuns()).isTrue();

        Files.delete(directory.resolve("pid"));
        assertThat(script("fluxkeeper lock --leave-background /l -- sh -c 'sh worker &'")
                        .code())
                .isZero();
        awaitWorker();
        assertThat(workerRuns()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"exit 3, 3", "kill -KILL $$, 137"})
    void aStandbyTakesOverFromAServerThatLeftAProcessBehind(String server, int code) throws Exception {
        ChildProcess lead =
                startScript("exec fluxkeeper lead /l -- sh -c 'trap \"\" TERM; sh worker & " + server + "'");
        awaitWorker();
        nextHolder().get(SOON.toSeconds(), TimeUnit.SECONDS);
        assertThat(workerRuns()).isFalse();
        assertThat(lead.awaitExit(SOON)).isEqualTo(code);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 13})
    void aServerThatItsStartScriptLeftRunningStaysTheLeader(int startSeconds) throws Exception {
        startScript("exec fluxkeeper lead /l -- sh -c 'sh worker & sleep " + startSeconds + "'")
                .awaitLine(line -> line.contains("background processes"));
        assertLockIsKeptUntilTheWorkerFinishes(QUIET);
    }

    @ParameterizedTest
    @ValueSource(strings = {"INT", "TERM"})
    void sigintFromKillReachesAJobOnATerminal(String handled) throws Exception {
        write("job", "$SIG{%s} = sub { mkdir 'cleaned'; exit }; kill 'INT', getppid; sleep 20".formatted(handled));
        Result terminal = script("""
        until [ -e ended ]; do sleep 0.05; done |
          { script -qec 'exec fluxkeeper lock /l -- perl job' /dev/null; echo $? > ended; }
        """);
        assertThat(directory.resolve("cleaned")).as(terminal.output()).exists();
        assertThat(file("ended")).isEqualTo("130\n");
    }

    private void awaitContenders(int count) {
        await().until(() -> client.raw().exists("/l").block(SOON).numChildren() == count);
    }

    @Test
    void aStandbySurvivesTheSignalsThatALeaderPassesOn() throws Exception {
        Lease leader = nextHolder().get();
        ChildProcess standby = startScript("exec fluxkeeper lead /l -- sh -c 'exit 7'");
        awaitContenders(2);
        for (String signal : List.of("HUP", "USR1", "USR2")) {
            standby.signal(signal);
        }
        standby.awaitLine(line -> line.contains("waiting for /l"));
        leader.release().block(SOON);
        assertThat(standby.awaitExit(SOON)).isEqualTo(7);
    }

    @Test
    void aStandbyEndsWithItsTerminal() throws Exception {
        nextHolder().get();
        ChildProcess terminal = startScript("exec script -qec 'exec fluxkeeper lead /l -- true' /dev/null");
        awaitContenders(2);
        terminal.signal("KILL");
        awaitContenders(1);
    }

    /** Like sudo, the wrapper relays SIGTERM to a worker of another user, which the command line may not signal. */
    private ChildProcess startWrappedWorker(String command, String onSigterm) throws Exception {
        String withoutKill = "setpriv --bounding-set -kill --inh-caps -kill ";
        assumeTrue(
                script("[ $UID = 0 ] && " + withoutKill + "setpriv --reuid 65534 true")
                                .code()
                        == 0,
                "starting a process of another user needs root's capabilities and setpriv");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        write("wrapper", """
        $SIG{TERM} = sub { $> = 65534; kill 'TERM', $worker };
        $worker = fork or exec qw(setpriv --reuid 65534 sh -c), 'trap "%s" TERM; . ./worker';
        wait;
        """.formatted(onSigterm));
        ChildProcess lock = startScript("exec " + withoutKill + "fluxkeeper " + command + " /l -- perl wrapper");
        awaitWorker();
        return lock;
    }

    @ParameterizedTest
    @CsvSource({"touch terminated; exit, perl was stopped", "touch terminated, perl could not be stopped"})
    void aWrappedJobGetsSigtermWhenTheLockIsDeleted(String onSigterm, String message) throws Exception {
        ChildProcess lock = startWrappedWorker("lock", onSigterm);
        client.raw().deleteSubtree("/l", true).block(SOON);
        assertThat(lock.awaitExit(SOON)).isOne();
        assertThat(file("terminated")).isNotNull();
        assertThat(lock.output()).contains(message);
    }

    @Test
    void theWatchdogStopsAWrappedJob() throws Exception {
        startWrappedWorker("lock", "exit").signal("KILL");
        await().until(() -> !workerRuns());
    }

    @Test
    void aLeaderQueuesAgainOnceItsSurvivorHasEnded() throws Exception {
        ChildProcess lead = startWrappedWorker("lead", "true");
        String survivor = file("pid");
        client.raw().deleteSubtree("/l", true).block(SOON);
        lead.awaitLine(line -> line.contains("could not be stopped"));
        await().during(QUIET).until(() -> survivor.equals(file("pid")));
        write("finish", "");
        assertThat(lead.awaitExit(SOON)).isZero();
        assertThat(file("pid")).isNotEqualTo(survivor);
    }

    @Test
    void aLeaderExitsIfItsSurvivorOutlastsTheGracePeriod() throws Exception {
        ChildProcess lead = startWrappedWorker("lead --grace 1s", "true");
        String survivor = file("pid");
        client.raw().deleteSubtree("/l", true).block(SOON);
        assertThat(lead.awaitExit(SOON)).isOne();
        assertThat(lead.output()).contains("not starting perl again", "(" + survivor.strip() + ")");
        assertThat(file("pid")).isEqualTo(survivor);
    }
}
