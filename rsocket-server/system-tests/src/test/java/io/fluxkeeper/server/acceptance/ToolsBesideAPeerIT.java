package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the server's tools in the environment of a running peer. */
@Tag("slow")
class ToolsBesideAPeerIT extends Installation {
    private static final String VALID = "the configuration is valid";

    @Test
    void aToolLeavesThePeersPortsAndLogsAlone() throws Exception {
        Path log = Files.writeString(directory.resolve("gc.log"), "the peer's");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            String jmx = "-Dcom.sun.management.jmxremote.";
            String options = jmx + "host=127.0.0.1 " + jmx + "port=" + taken.getLocalPort() + " " + jmx
                    + "authenticate=false " + jmx + "ssl=false -Xlog:gc:file=" + log;

            for (String variable : new String[] {"FLUXKEEPER_SERVER_OPTS", "JAVA_TOOL_OPTIONS"}) {
                Result checked = check(variable + "=" + options, directory.resolve("data"));

                assertThat(checked.output()).contains(VALID).doesNotContain("warning");
                assertThat(log).hasContent("the peer's");
            }
        }
    }

    @Test
    void aToolGetsSystemPropertiesVerbatim() throws Exception {
        Result checked = check("JAVA_TOOL_OPTIONS=-Duser.home='" + directory + "/a \"b\" \\n#$c'", Path.of("~/data"));

        assertThat(checked.output()).contains("data in " + directory + "/a \"b\" \\");
        assertThat(checked.output()).contains("n#$c/data");
    }

    @Test
    void aToolReportsAnOptionsFileThatItCannotRead() throws Exception {
        Path missing = directory.resolve("missing.options");

        Result checked = check("FLUXKEEPER_SERVER_OPTS=@" + missing, directory.resolve("data"));

        assertThat(checked.output()).contains("could not open", missing.toString());
        assertThat(checked.code()).isNotZero();
    }

    @Test
    void checkWarnsOfAHeapAboveTheMachinesMemory() throws Exception {
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();

        Result checked = check("FLUXKEEPER_SERVER_OPTS=-Xmx" + ((memory >> 20) + 64) + "m", directory.resolve("data"));

        assertThat(checked.output()).contains("warning: the heap may grow to", VALID);
        assertThat(checked.code()).isZero();
    }

    @Test
    void checkWarnsIfTheStateFileIsMissing() throws Exception {
        LaunchedPeer peer = peer().start();
        assertThat(check("FLUXKEEPER_SERVER_OPTS=", peer.data).output()).doesNotContain("warning");
        peer.stop();
        try (DirectoryStream<Path> states = Files.newDirectoryStream(peer.data, "state-*.mv")) {
            Files.move(states.iterator().next(), peer.data.resolve("state-of-another-time.mv"));
        }

        Result checked = check("FLUXKEEPER_SERVER_OPTS=", peer.data);

        assertThat(checked.output()).containsPattern("warning: data: the state file state-\\S+ is missing");
        assertThat(checked.code()).isZero();
    }

    private Result check(String variable, Path data) throws Exception {
        return run("env", variable, home.resolve("bin/fluxkeeper"), "server", "check", "--data", data);
    }
}
