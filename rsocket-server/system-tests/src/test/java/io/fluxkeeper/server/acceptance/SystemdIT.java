package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.server.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the unit with systemd's parser, and the peer's notifications with a socket that stands in for systemd. */
@Tag("slow")
class SystemdIT extends Installation {
    /** The JDK has no Unix datagram sockets. */
    private static final String PRINT_DATAGRAMS = """
            use IO::Socket::UNIX;
            my $socket = IO::Socket::UNIX->new(Type => SOCK_DGRAM, Local => shift) or die $!;
            syswrite STDOUT, "$_ " while sysread $socket, $_, 4096;
            """;

    @Test
    void aPeerReportsReadinessOnlyWhenItServes() throws Exception {
        Path socket = directory.resolve("notify");
        ChildProcess systemd = start(directory.resolve("notifications"), "perl", "-e", PRINT_DATAGRAMS, socket);
        await().until(() -> Files.exists(socket));
        LaunchedPeer first = peer().set("id", 1).variable("NOTIFY_SOCKET", socket);
        LaunchedPeer second = peer().set("id", 2);
        String ensemble =
                "1=127.0.0.1:%d:%d,2=127.0.0.1:%d:%d".formatted(port(), first.clientPort, port(), second.clientPort);

        first.set("ensemble", ensemble).launch().awaitListening();
        await().untilAsserted(() -> assertThat(systemd.output()).contains("STATUS=LOOKING"));
        await().during(QUIET).until(() -> !systemd.output().contains("READY=1"));
        second.set("ensemble", ensemble).launch();

        await().untilAsserted(() -> assertThat(systemd.output()).contains("READY=1"));
        assertThat(first.admin("/readyz").statusCode()).isEqualTo(200);
        assertThat(first.log()).doesNotContain("systemd-notify");
    }

    @Test
    void aPeerWaitsForItsHostName() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        LaunchedPeer peer =
                peer().jvmOption("-Djdk.net.hosts.file=" + hosts).jvmOption("-Dsun.net.inetaddr.negative.ttl=0");
        peer.set("client", "late.test:" + peer.clientPort).launch();
        await().until(() -> peer.log().contains("cannot be resolved"));
        Files.writeString(hosts, "127.0.0.1 localhost late.test\n");
        peer.awaitServing();
    }

    @Test
    void aPeerSurvivesSighup() throws Exception {
        LaunchedPeer peer = peer().start();
        peer.signal("HUP");
        await().during(QUIET).until(() -> peer.admin("/readyz").statusCode() == 200);
        peer.stop();
    }

    @ParameterizedTest
    @ValueSource(strings = {"fluxkeeper.service", "fluxkeeper-backup.service", "fluxkeeper-backup.timer"})
    void systemdAcceptsTheUnit(String name) throws Exception {
        try (Stream<Path> units = Files.list(home.resolve("systemd"))) {
            for (Path unit : units.toList()) {
                Files.writeString(
                        directory.resolve(unit.getFileName()),
                        Files.readString(unit).replace("/opt/fluxkeeper", home.toString()));
            }
        }

        Result verified = run("systemd-analyze", "verify", directory.resolve(name));

        assertThat(verified.output()).doesNotContain(name);
        assertThat(verified.code()).as(verified.output()).isZero();
    }

    @Test
    void aStartWaitsForTheNotification() throws IOException {
        assertThat(unit().lines()).contains("Type=notify", "NotifyAccess=all", "TimeoutStartSec=infinity");
    }

    @Test
    void aPeerThatCannotStartIsNotRestarted() throws IOException {
        assertThat(unit().lines())
                .contains("RestartPreventExitStatus=" + Main.CANNOT_START + " " + Main.WRONG_CONFIGURATION);
    }

    @Test
    void theManualsJournalDirectoryIsMountedAndWritable() throws IOException {
        String journal = "/journal/fluxkeeper";

        assertThat(Path.of("docs/install.md")).content().contains(journal);
        assertThat(unit()).containsPattern("\nRequiresMountsFor=.*" + journal).contains("\nReadWritePaths=-" + journal);
    }

    private static String unit() throws IOException {
        return Files.readString(home.resolve("systemd/fluxkeeper.service"));
    }
}
