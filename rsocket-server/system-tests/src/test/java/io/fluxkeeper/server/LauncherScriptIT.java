package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the launcher's choices. The JVM prints its flags instead of running a jar, and the archiver is a stand-in. */
@Tag("slow")
class LauncherScriptIT {
    private static final String ARCHIVE = "-XX:SharedArchiveFile=";

    @TempDir
    private Path temporary;

    private Path home;
    private Path cache;

    @BeforeEach
    void install() throws IOException {
        home = temporary.resolve("in stalled");
        cache = temporary.toRealPath().resolve("my cache");
        Files.createDirectories(home.resolve("lib"));
        run(Launcher.command("cp", "-R", "src/package/bin", home));
        for (String jar : List.of("fluxkeeper-server.jar", "fluxkeeper-cli.jar")) {
            new JarOutputStream(Files.newOutputStream(home.resolve("lib").resolve(jar)), new Manifest()).close();
        }
        script("archive-classes", "echo run >> \"$2/runs\"");
        script("java", "echo \"$@\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FLUXKEEPER_SERVER_OPTS | -Xmx1g                                 | +UseSerialGC
            FLUXKEEPER_SERVER_OPTS | -Xmx512m -Xmx1100m                     | +UseG1GC
            FLUXKEEPER_SERVER_OPTS | -XX:MaxRAM=2g                          | +UseSerialGC
            FLUXKEEPER_SERVER_OPTS | -Xmx64m                                | MaxHeapSize=67108864
            FLUXKEEPER_SERVER_OPTS | -Xms32m -Xmx512m                       | InitialHeapSize=33554432
            FLUXKEEPER_SERVER_OPTS | -XX:InitialHeapSize=64m -Xmx512m       | InitialHeapSize=67108864
            FLUXKEEPER_SERVER_OPTS | -Xms1g -Xmx2g -XX:MaxNewSize=512m      | MaxNewSize=536870912
            FLUXKEEPER_SERVER_OPTS | -Xmx1g -XX:InitialTenuringThreshold=5  | InitialTenuringThreshold=5
            FLUXKEEPER_SERVER_OPTS | -Xmx1g                                 | MinHeapFreeRatio=70
            FLUXKEEPER_SERVER_OPTS | -Xmx1g -XX:MaxHeapFreeRatio=50         | MaxHeapFreeRatio=50
            FLUXKEEPER_SERVER_OPTS | -Xmx1g -Xmaxf0.5                       | MaxHeapFreeRatio=50
            JDK_JAVA_OPTIONS       | -Xmx1g -Xminf0.1                       | MinHeapFreeRatio=10
            FLUXKEEPER_SERVER_OPTS | -Xmx2g -Xmaxf0.3                       | MaxHeapFreeRatio=30
            JAVA_TOOL_OPTIONS      | -Xmx2g -XX:MaxHeapFreeRatio=30         | MinHeapFreeRatio=20
            JAVA_TOOL_OPTIONS      | -Xmx2g -Xminf0.05 -Xmaxf0.1            | MinHeapFreeRatio=5
            FLUXKEEPER_SERVER_OPTS | -Xmx256m                               | InitialHeapSize=201326592
            FLUXKEEPER_SERVER_OPTS | -Xmx1g -XX:MetaspaceSize=32m           | MetaspaceSize=33554432
            JAVA_TOOL_OPTIONS      | -XX:-UseTransparentHugePages           | -UseTransparentHugePages
            FLUXKEEPER_SERVER_OPTS | -Xmx512m -XX:MaxNewSize=50m            | MaxNewSize=52428800
            FLUXKEEPER_SERVER_OPTS | -Xmx512m -XX:+UseG1GC                  | +UseG1GC
            FLUXKEEPER_SERVER_OPTS | -Xmx512m -XX:MaxGCPauseMillis=20       | +UseG1GC
            FLUXKEEPER_SERVER_OPTS | @user.options                          | +UseParallelGC
            JAVA_TOOL_OPTIONS      | -XX:VMOptionsFile=user.options         | +UseParallelGC
            JAVA_TOOL_OPTIONS      | -XX:MaxRAM=4g -XX:MaxRAMPercentage=25  | MaxHeapSize=1073741824
            JDK_JAVA_OPTIONS       | -Xms256m -Xmx512m                      | InitialHeapSize=268435456
            _JAVA_OPTIONS          | -Xmx2g "-XX:+UseSerialGC"              | +UseSerialGC
            """)
    void collectorAndHeapFollowTheUsersOptions(String variable, String options, String flag) throws IOException {
        Files.writeString(temporary.resolve("user.options"), "-Xmx512m\r\n-XX:+UseParallelGC");
        String print = " -XX:+PrintCommandLineFlags -version";
        Launcher server = launcher("server")
                .environment(variable, options)
                .environment("FLUXKEEPER_SERVER_OPTS", variable.startsWith("FLUXKEEPER") ? options + print : print);

        assertThat(run(server)).contains("-XX:" + flag + " ").hasLineCount(1);
    }

    @Test
    void peerAsksForHugePagesWhereLinuxGivesThemOnRequest() throws IOException {
        Path mode = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
        boolean onRequest = Files.isReadable(mode) && Files.readString(mode).contains("[madvise]");

        String flags =
                run(launcher("server").environment("FLUXKEEPER_SERVER_OPTS", "-XX:+PrintCommandLineFlags -version"));

        assertThat(flags.contains("-XX:+UseTransparentHugePages")).isEqualTo(onRequest);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FLUXKEEPER_SERVER_OPTS | @user.options                  | server check
            FLUXKEEPER_SERVER_OPTS | -XX:VMOptionsFile=user.options | server import-zookeeper
            JDK_JAVA_OPTIONS       | @user.options                  | server --version
            _JAVA_OPTIONS          | -XX:VMOptionsFile=user.options | server verify
            JAVA_TOOL_OPTIONS      | -XX:VMOptionsFile=user.options | backup --help
            """)
    void toolGetsThePeersOptionsExceptThoseWithSideEffects(String variable, String options, String command)
            throws IOException {
        List<String> ofPeer = List.of(
                "-javaagent:exporter.jar=9404",
                "-agentlib:jdwp=address=5005",
                "-Dcom.sun.management.jmxremote",
                "-Dlogback.configurationFile=peer.xml",
                "-Xloggc:gc.log",
                "-XX:StartFlightRecording=filename=peer.jfr",
                "-XX:+HeapDumpOnOutOfMemoryError",
                "-XX:+AlwaysPreTouch");
        Files.writeString(
                temporary.resolve("user.options"),
                "-Xmx3g -Dstore=\"my #1 *\"\r\n-XX:OnError='stop -Dpeer' -XX:UseAVX=2 " + String.join("\n", ofPeer));
        script("java", """
                for word in "$@" $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS; do
                  case $word in @/dev/*) tr -d '"' < "${word#@}" ;; *) echo "visible: $word" ;; esac
                done""");
        Launcher tool = launcher(command.split(" ")[0])
                .arguments(command.split(" ")[1])
                .environment("JAVA_HOME", home.toString())
                .environment(variable, options);

        assertThat(run(tool).lines())
                .contains("-Xmx3g", "-Dstore=my #1 *", "-XX:UseAVX=2")
                .doesNotContainAnyElementsOf(ofPeer)
                .noneMatch(line -> line.matches(".*(user.options|OnError|-Dpeer|visible: -Dstore).*"));
    }

    @Test
    void commandAcceptsAnotherCollector() {
        run(launcher("get").environment("FLUXKEEPER_OPTS", "-XX:+UseG1GC -version"));
    }

    @Test
    void concurrentStartsArchiveOnceAndUseOnlyACompleteEntry() throws IOException {
        for (ChildProcess start : Stream.generate(cached()::start).limit(4).toList()) {
            try (start) {
                assertThat(start.awaitExit()).isZero();
                assertThat(start.output()).doesNotContain(ARCHIVE);
            }
        }
        Path entry = completeEntry();

        assertThat(run(cached())).contains(ARCHIVE + entry.resolve("fluxkeeper-cli.jsa"));
        assertThat(run(cached().environment("FLUXKEEPER_OPTS", "-XX:AOTCache=own")))
                .doesNotContain(ARCHIVE);
        assertThat(entry.resolve("runs")).hasContent("run");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bin/java", "lib/fluxkeeper-cli.jar"})
    void changedJvmOrJarGetsANewEntry(String file) throws IOException {
        run(cached());
        completeEntry();
        Files.writeString(home.resolve(file), "\n", StandardOpenOption.APPEND);

        assertThat(run(cached())).doesNotContain(ARCHIVE);
        assertThat(awaitEntries()).hasSize(2);
    }

    @Test
    void failedEntryIsRetriedLater() throws IOException {
        run(cached());
        Path entry = awaitEntries().get(0);
        Files.delete(entry.resolve("runs"));
        Files.setLastModifiedTime(entry, FileTime.fromMillis(0));

        run(cached());

        assertThat(awaitEntries()).containsExactly(entry);
    }

    @Test
    void cacheThatOthersCanWriteIsNeitherReadNorWritten() throws IOException {
        run(cached());
        completeEntry();
        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rwxrwx---"));

        assertThat(run(cached())).doesNotContain(ARCHIVE);
        run(cached().environment("FLUXKEEPER_CACHE", cache.resolve("new").toString()));
        assertThat(cache.resolve("new")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"1.8.0_402, 8", "17.0.12, 17", "24, 24"})
    void anOldJavaIsRefusedWithTheVersionThatIsNeeded(String version, int feature) throws IOException {
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"any\"\nJAVA_VERSION=\"" + version + "\"\n");

        ChildProcess.Result result = cached().run();

        assertThat(result.code()).isEqualTo(127);
        assertThat(result.toString()).contains("is Java " + feature + "; install Java 25 or later");
    }

    private Launcher launcher(String command) {
        return Launcher.command("bash", home.resolve("bin/fluxkeeper"), command)
                .directory(temporary)
                .separateErrors();
    }

    /** A command that prints its JVM's arguments. */
    private Launcher cached() {
        return launcher("get")
                .environment("JAVA_HOME", home.toString())
                .environment("FLUXKEEPER_CACHE", cache.toString());
    }

    private Path completeEntry() throws IOException {
        List<Path> entries = awaitEntries();
        assertThat(entries).hasSize(1);
        Files.createFile(entries.get(0).resolve("classes.fingerprint"));
        return entries.get(0);
    }

    /** Waits until the archiver has run for each entry. */
    private List<Path> awaitEntries() throws IOException {
        try (Stream<Path> listed = Files.list(cache.resolve("classes"))) {
            List<Path> entries = listed.toList();
            await().untilAsserted(() -> assertThat(entries)
                    .allSatisfy(entry -> assertThat(entry.resolve("runs")).isNotEmptyFile()));
            return entries;
        }
    }

    private void script(String name, String line) throws IOException {
        Path file = Files.write(home.resolve("bin").resolve(name), List.of("#!/bin/sh", line));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static String run(Launcher command) {
        ChildProcess.Result result = command.run();
        assertThat(result.code()).as(result.toString()).isZero();
        return result.output();
    }
}
