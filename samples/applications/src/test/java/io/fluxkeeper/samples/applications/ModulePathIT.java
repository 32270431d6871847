package io.fluxkeeper.samples.applications;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.FluxkeeperServer;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs applications as modules that require nothing but Fluxkeeper. */
@Tag("slow")
class ModulePathIT {

    @TempDir
    Path directory;

    @Test
    void theClientWorks() throws Exception {
        runClient("plain");
    }

    @Test
    void anEmbeddedPeerWorks() throws Exception {
        runEmbeddedPeer("embedded");
    }

    /** Gradle's client has Netty 4.1, whose modules are automatic, whereas those of 4.2 are explicit. */
    @Tag("long")
    @Test
    void theClientWorksWithGradle() throws Exception {
        GradleBuild.runOnce();
        runClient("gradle-plain");
    }

    @Tag("long")
    @Test
    void anEmbeddedPeerWorksWithGradle() throws Exception {
        GradleBuild.runOnce();
        runEmbeddedPeer("gradle-embedded");
    }

    private void runClient(String name) throws Exception {
        Path module = compile("plain", name, "module example { requires io.fluxkeeper.client; }");
        FluxkeeperServer peer = FluxkeeperServer.builder().start().block(SOON);
        try (RunningApplication application = RunningApplication.startModule(
                module, name, List.of("localhost:" + peer.clientAddress().port()))) {
            application.await("saw hello 1"::equals, SOON);
        } finally {
            peer.kill().block(SOON);
        }
    }

    private void runEmbeddedPeer(String name) throws Exception {
        Path module = compile("embedded", name, "open module example { requires io.fluxkeeper.server; }");
        try (RunningApplication application = RunningApplication.startModule(module, name, List.of())) {
            application.await("done"::equals, SOON);
            assertThat(application.lines()).anyMatch(line -> line.startsWith("read {\"owner\":\"anna\",\"length\":"));
        }
    }

    private Path compile(String sources, String name, String descriptor) throws IOException {
        Path classes = directory.resolve("classes");
        StringWriter messages = new StringWriter();
        PrintWriter output = new PrintWriter(messages);
        int code = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                        output,
                        output,
                        "-d",
                        classes.toString(),
                        "-p",
                        String.join(File.pathSeparator, RunningApplication.classPath(name)),
                        Files.writeString(directory.resolve("module-info.java"), descriptor)
                                .toString(),
                        sources + "/src/main/java/example/Application.java");
        assertThat(code).as(messages::toString).isZero();
        return classes;
    }
}
