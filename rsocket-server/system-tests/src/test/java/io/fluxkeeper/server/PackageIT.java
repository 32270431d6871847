package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the package into a path with spaces, and runs its launcher through a symlink from another directory. */
@Timeout(90)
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
        assertThat(end(start(temporary, "tar", "-xzf", packed().toString(), "-C", folder.toString())))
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
        Process server =
                start(temporary, launcher.toString(), "server", "--client", "127.0.0.1:0", "--data", "my data");
        try (BufferedReader output = server.inputReader(StandardCharsets.UTF_8)) {
            String ready = output.readLine();
            assertThat(ready).contains(READY).endsWith("data in my data");
            String address = ready.replaceAll(".*" + READY + "([0-9.:]+),.*", "$1");
            String data = "two  words, * and \"quotes\"";

            assertThat(end(start(unpacked, launcher.toString(), "-c", address, "create", "/a", data)))
                    .isEqualTo("/a\n");
            ProcessBuilder get = builder(unpacked, List.of(launcher.toString(), "get", "/a"));
            get.environment().put("FLUXKEEPER_CONNECT", address);
            assertThat(end(get.start())).startsWith(data);
            assertThat(temporary.resolve("my data")).isDirectory();

            // Signals the peer itself, since the launcher execs it. Process.destroy() would close the output stream.
            server.toHandle().destroy();
            assertThat(output.lines()).last().asString().contains("stopping");
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void theLauncherUsesClassesThatWereArchived() throws Exception {
        assertThat(end(start(temporary, unpacked.resolve("bin/archive-classes").toString())))
                .doesNotContainIgnoringCase("error");

        for (String[] command : new String[][] {{"--version"}, {"server", "--version"}}) {
            List<String> words = new ArrayList<>(List.of(launcher.toString()));
            words.addAll(List.of(command));
            ProcessBuilder strict = builder(temporary, words);
            for (String options : List.of("FLUXKEEPER_OPTS", "FLUXKEEPER_SERVER_OPTS")) {
                strict.environment().put(options, "-Xshare:on"); // fails without the class archive
            }
            assertThat(end(strict.start())).startsWith("fluxkeeper ").hasLineCount(1);
        }
        try (Stream<Path> archives = Files.list(unpacked.resolve("lib"))) {
            assertThat(archives.filter(file -> file.toString().endsWith(".jsa")))
                    .hasSize(2);
        }
    }

    /** Without this permission, Java 24 and later print a warning at every start. */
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
    void theManualComesWithEverythingThatItLinksTo() throws IOException {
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

    private static Process start(Path folder, String... command) throws IOException {
        return builder(folder, List.of(command)).start();
    }

    private static ProcessBuilder builder(Path folder, List<String> command) {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }

    /** Waits for the process to succeed, and returns its output. */
    private static String end(Process process) throws IOException, InterruptedException {
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(printed).isZero();
        // On a slow machine, the command line prints a "waiting for" notice.
        return printed.replaceAll("(?m)^fluxkeeper: waiting for .*\n", "");
    }
}
