package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs {@code fluxkeeper.cmd} with a JDK for Windows under Wine: {@code .ci/long windows}. */
class WindowsLauncher extends Installation {

    /** Ends the processes in this test's Wine prefix. */
    @AfterEach
    void killWindowsProcesses() {
        wine("wineserver", "--kill").run(SOON);
        wine("wineserver", "--wait").run(SOON);
    }

    @Test
    void aPeerIsBackedUpKilledAndRestored() throws IOException {
        wine("wineboot", "--init").run(SOON);
        ReleaseArchive.unpack(directory.resolve("Program Files (x86)"));
        String client = "127.0.0.1:" + port();
        String admin = "127.0.0.1:" + port();
        String flags = " --id=1 --client " + client + " --admin " + admin;

        try (ChildProcess peer = cmd("server --data \"server data\"" + flags).start()) {
            peer.awaitLine(line -> line.contains("clients at"));
            succeed("-c " + client + " create /greeting \"hello, R&D!\"");
            succeed("backup saved --admin " + admin + " --token-file \"server data\\operator.token\"");
            ChildProcess.Result second =
                    cmd("server --data \"server data\" --client 127.0.0.1:0").run(SOON);
            assertThat(second.output()).contains("in use by another process");
            assertThat(second.code()).isOne();
            killWindowsProcesses();
        }
        succeed("\"server\" restore saved --clients-stopped --data restored");

        for (String data : List.of("server data", "restored")) {
            try (ChildProcess peer =
                    cmd("server --data \"" + data + "\"" + flags).start()) {
                peer.awaitLine(line -> line.contains("clients at"));
                assertThat(succeed("-c " + client + " get /greeting")).contains("hello, R&D!");
                killWindowsProcesses();
            }
        }
    }

    private String succeed(String arguments) throws IOException {
        ChildProcess.Result result = cmd(arguments).run(SOON);
        assertThat(result.code()).as("%s: %s", arguments, result.output()).isZero();
        return result.output();
    }

    /** Goes through a batch file, because Wine would change the quotes in arguments. */
    private Launcher cmd(String arguments) throws IOException {
        Path script = Files.createTempFile(directory, "run", ".cmd");
        Files.writeString(
                script,
                "@call \"Program Files (x86)\\bin\\fluxkeeper.cmd\" " + arguments + "\r\n@exit %ERRORLEVEL%\r\n");
        return wine("wine", "cmd", "/c", script.getFileName());
    }

    private Launcher wine(Object... command) {
        return Launcher.command(command)
                .directory(directory)
                .environment("WINEPREFIX", directory.resolve("wine").toString())
                .environment("FLUXKEEPER_OPTS", "-XX:+UseParallelGC")
                .environment("WINEDEBUG", "-all")
                // Otherwise Wine offers to download .NET and a browser engine.
                .environment("WINEDLLOVERRIDES", "mscoree,mshtml=")
                .environment(
                        "JAVA_HOME", "Z:" + System.getenv("WINDOWS_JAVA_HOME").replace('/', '\\'));
    }
}
