package io.fluxkeeper.core.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.ChildProcess.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LauncherIT {
    /** Runs out long before the process exits. */
    private static final Duration BRIEF_WAIT = Duration.ofMillis(10);

    @TempDir
    Path directory;

    private static Launcher shell(String script) {
        return Launcher.command("sh", "-c", script);
    }

    public static void main(String[] arguments) {
        System.out.print(System.getProperty("greeting") + List.of(arguments));
    }

    @Test
    void runsAMainClassWithOptionsAndFlattenedArguments() {
        Result result = Launcher.java("-Dgreeting=hello")
                .main(LauncherIT.class, 1, List.of("two words", Path.of("a", "b")))
                .separateErrors()
                .run();

        assertThat(result.code()).isZero();
        assertThat(result.output()).isEqualTo("hello[1, two words, a/b]");
    }

    @Test
    void mergesStandardErrorUnlessItIsSeparated() {
        Launcher launcher = shell("echo out; echo err >&2; exit 3");

        assertThat(launcher.run()).isEqualTo(new Result(3, "out\nerr\n", ""));
        assertThat(launcher.separateErrors().run()).isEqualTo(new Result(3, "out\n", "err\n"));
    }

    @Test
    void truncatesOrAppendsToAnOutputFileAndKeepsIt() {
        Path log = directory.resolve("log");

        shell("echo one").outputTo(log).run();
        shell("echo two").outputTo(log).run();
        shell("echo three").appendOutputTo(log).run();

        assertThat(log).hasContent("two\nthree\n");
    }

    @Test
    void passesEnvironmentDirectoryAndInput() throws IOException {
        try (ChildProcess process = shell("echo $KEPT$REMOVED_ONE; pwd -P; cat")
                .environment("KEPT", "kept")
                .environment("REMOVED_ONE", "removed")
                .withoutEnvironment("REMOVED_")
                .directory(directory)
                .start()) {
            process.closeInput("input\n");

            assertThat(process.awaitExit()).isZero();
            assertThat(process.output()).isEqualTo("kept\n" + directory.toRealPath() + "\ninput\n");
        }
    }

    @Test
    void aTimeoutKillsTheProcessAndReportsItsOutput() {
        try (ChildProcess process =
                shell("echo $((6 * 7)) so far; exec sleep 60").start()) {
            process.awaitLine(line -> line.endsWith("so far"));

            assertThatThrownBy(() -> process.awaitExit(BRIEF_WAIT))
                    .hasMessageContainingAll("did not exit within 10 ms", "42 so far");
            assertThat(process.awaitExit()).isEqualTo(128 + 9);
        }
    }

    @Test
    void awaitingALineFailsIfTheProcessExitsFirst() {
        try (ChildProcess process = shell("echo $((6 * 7)) only; exit 3").start()) {
            assertThatThrownBy(() -> process.awaitLine("ready"::equals)).hasMessageContainingAll("code 3", "42 only");
        }
    }

    @Test
    void deliversSignals() {
        try (ChildProcess terminated = Launcher.command("sleep", 60).start();
                ChildProcess signalled = Launcher.command("sleep", 60).start()) {
            terminated.terminate();
            signalled.signal("ALRM");

            assertThat(terminated.awaitExit()).isEqualTo(128 + 15);
            assertThat(signalled.awaitExit()).isEqualTo(128 + 14);
        }
    }

    @Test
    void closeKillsDescendantsEvenAfterAnInterrupt() {
        ChildProcess process = shell("sleep 60 & echo $!; wait").start();
        ProcessHandle descendant;
        try (process) {
            descendant = ProcessHandle.of(Long.parseLong(process.awaitLine(line -> true)))
                    .orElseThrow();
            Thread.currentThread().interrupt();
        }

        assertThat(Thread.interrupted()).isTrue();
        assertThat(process.isAlive()).isFalse();
        // An orphan that has not been reaped counts as alive, but has no command.
        await().until(() -> descendant.info().command().isEmpty());
    }

    @Test
    void aMissingProgramFailsAtOnce() {
        assertThatThrownBy(() -> Launcher.command(directory.resolve("missing")).run())
                .isInstanceOf(UncheckedIOException.class);
    }
}
