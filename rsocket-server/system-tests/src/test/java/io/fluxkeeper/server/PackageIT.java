package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the package into a path with spaces, and runs its launcher through a symlink from another directory. */
@Tag("slow")
class PackageIT {
    private static final String READY = ": clients at ";
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([^)\\s#:]+)[#)]");

    @TempDir
    private Path temporary;

    private Path unpacked;
    private Path launcher;

    @BeforeEach
    void unpack() throws Exception {
        Path folder = Files.createDirectory(temporary.resolve("in stalled"));
        assertThat(run(command(temporary, "tar", "-xzf", packed(), "-C", folder)))
                .isEmpty();
        try (Stream<Path> only = Files.list(folder)) {
            unpacked = only.findFirst().orElseThrow();
        }
        Path bin = Files.createDirectory(temporary.resolve("bin"));
        Path link = Files.createSymbolicLink(
                bin.resolve("link"), bin.relativize(unpacked.resolve("bin").resolve("fluxkeeper")));
        launcher = Files.createSymbolicLink(temporary.resolve("fluxkeeper"), link);
    }

    @Test
    void oneLauncherRunsServerAndCommandLine() throws Exception {
        try (ChildProcess server = command(
                        temporary, launcher, "server", "--client", "127.0.0.1:0", "--data", "my data")
                .start()) {
            String ready = server.awaitLine(first -> true);
            assertThat(ready).contains(READY).endsWith("data in my data");
            String address = ready.replaceAll(".*" + READY + "([0-9.:]+),.*", "$1");
            String data = "two  words, * and \"quotes\"";

            assertThat(run(command(unpacked, launcher, "-c", address, "create", "/a", data)))
                    .isEqualTo("/a\n");
            Launcher get = command(unpacked, launcher, "get", "/a").environment("FLUXKEEPER_CONNECT", address);
            get.environment("FLUXKEEPER_OPTS", "-Xlog:class+load:file=get.log");
            assertThat(run(get)).startsWith(data);
            String loaded = Files.readString(unpacked.resolve("get.log"));
            assertThat(List.of("cli.GetCommand", "epoll.Native", "LogManager$RootLogger", "java.time.MonthDay"))
                    .as("a command does not initialize unused libraries")
                    .filteredOn(name -> loaded.contains(name + " "))
                    .containsExactly("cli.GetCommand");
            assertThat(temporary.resolve("my data")).isDirectory();

            // Signals the peer itself, since the launcher execs it.
            server.terminate();
            server.awaitExit();
            assertThat(server.output().lines()).last().asString().contains("stopping");
        }
    }

    @Test
    void launcherUsesTheClassDataSharingArchive() throws Exception {
        assertThat(run(command(temporary, unpacked.resolve("bin/archive-classes"))))
                .isEmpty();

        // Without a peer's flag, `server --version` counts as a tool, which gets no -Xlog.
        for (String[] command : new String[][] {{"--version"}, {"server", "--id=1", "--version"}}) {
            Launcher strict = command(temporary, unpacked.resolve("bin/fluxkeeper"), List.of(command));
            for (String options : List.of("FLUXKEEPER_OPTS", "FLUXKEEPER_SERVER_OPTS")) {
                strict.environment(options, "-Xmx512m -Xshare:on -Xlog:class+load:file=classes.log");
            }
            assertThat(run(strict)).startsWith("fluxkeeper ").hasLineCount(1);
            assertThat(temporary.resolve("classes.log"))
                    .content()
                    .contains(".Main source: shared objects file", "picocli.CommandLine source: shared objects file");
        }
        try (Stream<Path> archives = Files.list(unpacked.resolve("lib"))) {
            assertThat(archives.filter(file -> file.toString().endsWith(".jsa")))
                    .hasSize(2);
        }
    }

    /** Without this permission, the JVM prints a warning at every start. */
    @Test
    void bothJarsMayLoadNettysNativeTransport() throws IOException {
        for (String name : List.of("fluxkeeper-server.jar", "fluxkeeper-cli.jar")) {
            try (JarFile jar = new JarFile(unpacked.resolve("lib").resolve(name).toFile())) {
                assertThat(jar.getManifest().getMainAttributes().getValue("Enable-Native-Access"))
                        .as(name)
                        .isEqualTo("ALL-UNNAMED");
            }
        }
    }

    @Test
    void packagedManualIncludesAllLinkTargets() throws IOException {
        List<Path> pages;
        try (Stream<Path> files = Files.walk(unpacked.resolve("manual"))) {
            pages = files.filter(file -> file.toString().endsWith(".md")).toList();
        }
        assertThat(pages).contains(unpacked.resolve("manual").resolve("README.md"));
        for (Path page : pages) {
            RELATIVE_LINK
                    .matcher(Files.readString(page))
                    .results()
                    .forEach(link -> assertThat(page.resolveSibling(link.group(1)))
                            .as("link in %s", page)
                            .exists());
        }
    }

    private static Path packed() throws IOException {
        try (Stream<Path> built = Files.list(Path.of("target"))) {
            return built.filter(file -> file.getFileName().toString().matches("fluxkeeper-[0-9].*\\.tar\\.gz"))
                    .findFirst()
                    .orElseThrow()
                    .toAbsolutePath();
        }
    }

    private static Launcher command(Path folder, Object... words) {
        return Launcher.command(words).directory(folder);
    }

    /** Runs a command that must succeed, and returns its output. */
    private static String run(Launcher command) {
        ChildProcess.Result result = command.run();
        String printed = result.output();
        assertThat(result.code()).as(printed).isZero();
        // On a slow machine, the command line prints a "waiting for" notice.
        return printed.replaceAll("(?m)^fluxkeeper: waiting for .*\n", "");
    }
}
