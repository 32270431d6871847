package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output, changes and errors of {@code fluxkeeper ensemble}. */
@Tag("slow")
class EnsembleCommandTest {

    private static EmbeddedEnsemble ensemble;
    private static CommandLines commands;

    @BeforeAll
    static void start() {
        ensemble = EmbeddedEnsemble.start(3).block(SOON);
        ensemble.ready().block(SOON);
        commands = new CommandLines(ensemble.addresses());
    }

    @AfterAll
    static void stop() {
        ensemble.close().block(SOON);
    }

    /** The columns of a peer's last row. */
    private static String[] row(Run run, int id) {
        assertThat(run.code()).as(run.err()).isZero();
        return run.lines().stream()
                .filter(line -> line.startsWith(id + " "))
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .split("  +");
    }

    @Test
    void memberKeepsItsRoleUnlessANewRoleIsGiven() {
        String address = row(commands.run("ensemble"), 3)[1];
        assertThat(row(commands.run("ensemble", "3=" + address + ":observer"), 3))
                .containsSequence(address, "observer", "no");

        String moved = address.replace("127.0.0.1", "localhost");
        assertThat(row(commands.run("ensemble", "3=" + moved), 3)).containsSequence(moved, "observer", "no");

        assertThat(row(commands.run("ensemble", "3=" + address + ":voter"), 3))
                .containsSequence(address, "voter", "yes");
    }

    @Test
    void aRunningPeerKeepsItsIpAddressAndItsPorts() {
        String address = row(commands.run("ensemble"), 2)[1];
        for (String wrong : List.of(address.replace("127.0.0.1", "127.0.0.2"), "localhost:1:2")) {
            assertThat(commands.run("ensemble", "2=" + wrong).err())
                    .contains("peer 2 is running at " + address + ", not at " + wrong);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1=none 2=none 3=none | the ensemble must keep at least one voting member",
                "4=0.0.0.0:7501:7401 | 0.0.0.0 is a wildcard address: give an address at which others can reach peer 4",
                "4=127.0.0.1:1:2 5=127.0.0.1:1:3 | peers 4 and 5 cannot both have the address 127.0.0.1:1",
                "4=127.0.0.1:7501 | ID=HOST:PEERPORT:CLIENTPORT",
                "four | ID=HOST:PEERPORT:CLIENTPORT or ID=none",
                "0=none | not 0",
                "--all | --all requires the complete list of members"
            })
    void invalidMembershipChangeIsRejectedWithAReason(String arguments, String words) {
        Run refused = commands.run(("ensemble " + arguments).split(" "));

        assertThat(refused.code()).isNotZero();
        assertThat(refused.err()).contains(words).doesNotContain("Exception");
        assertThat(commands.run("ensemble").lines()).hasSize(4);
    }

    @Test
    void removingAnUnknownPeerFails() {
        Run run = commands.run("ensemble", "9=none");

        assertThat(run.code()).isOne();
        assertThat(run.err()).contains("peer 9 is not a member");
        assertThat(run.out()).doesNotContain("can be stopped");
    }

    @Test
    void aChangeThatCannotCompleteEndsAtTheTimeout() {
        List<Integer> ports = TestPorts.take(2);
        try {
            Run run = commands.run("ensemble", "--timeout", "2s", "4=127.0.0.1:" + ports.get(0) + ":" + ports.get(1));

            assertThat(run.code()).isEqualTo(3);
            assertThat(run.err()).contains("recorded, but not complete: peer 4 has no vote yet (not reached)");
        } finally {
            commands.run("ensemble", "4=none");
            TestPorts.giveBack(ports);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":voter"})
    void aWaitingCommandFailsIfALaterChangeTakesBackItsRole(String role) throws Exception {
        List<Integer> ports = TestPorts.take(2);
        String absent = "4=127.0.0.1:" + ports.get(0) + ":" + ports.get(1);
        try {
            FutureTask<Run> waiting =
                    new FutureTask<>(() -> commands.run("ensemble", "--timeout", "1m", absent + role));
            new Thread(waiting).start();
            await().until(() -> commands.run("ensemble").lines().stream().anyMatch(line -> line.startsWith("4 ")));

            assertThat(row(commands.run("ensemble", absent + ":observer"), 4)).containsSequence("observer", "no");

            assertThat(waiting.get().code()).isOne();
            assertThat(waiting.get().err()).contains("a later change has overridden it");
        } finally {
            commands.run("ensemble", "4=none");
            TestPorts.giveBack(ports);
        }
    }

    @Test
    void aRemovedPeerConfirmsTheChangeIfNoMemberAdmitsTheCommand() {
        EmbeddedEnsemble closed = EmbeddedEnsemble.start(3, peer -> peer.set(ConfigKey.REQUIRED, "user"))
                .block(SOON);
        try {
            closed.ready().block(SOON);
            PeerId leader = closed.leader().orElseThrow();
            PeerId follower = new PeerId(leader.value() % 3 + 1);
            assertThat(runAt(closed, leader, "ensemble", "9=none").code()).isOne();
            assertThat(runAt(closed, leader, "ensemble", "0=none").err()).contains("not 0");
            assertThat(runAt(closed, leader, "get", MemberList.PATH).err()).contains("NO_NODE");

            Run run = runAt(closed, follower, "ensemble", follower + "=none");

            assertThat(run.code()).as(run.err()).isZero();
            assertThat(run.out()).contains("Peers that can be stopped: " + follower);
        } finally {
            closed.close().block(SOON);
        }
    }

    private static Run runAt(EmbeddedEnsemble peers, PeerId peer, String command, String argument) {
        return new CommandLines(peers.addresses().get(peer.value() - 1).toString())
                .run(
                        "--token-file",
                        peers.dataDirectory(peer).resolve("operator.token").toString(),
                        command,
                        argument);
    }

    @Test
    void aPeerIsRemovedThroughItselfWithItsOwnToken() {
        EmbeddedEnsemble shrinking = EmbeddedEnsemble.start(4).block(SOON);
        try {
            shrinking.ready().block(SOON);
            CommandLines all = new CommandLines(shrinking.addresses());
            PeerId leader = shrinking.leader().orElseThrow();
            List<PeerId> order = shrinking.peers().stream()
                    .sorted(Comparator.comparing(leader::equals))
                    .skip(1)
                    .toList();
            int observer = order.get(0).value();
            all.run("ensemble", observer + "=" + row(all.run("ensemble"), observer)[1] + ":observer");
            for (PeerId peer : order) {
                Run run = runAt(shrinking, peer, "ensemble", peer + "=none");

                assertThat(run.code()).as(run.err()).isZero();
                assertThat(run.out()).contains("Peers that can be stopped: " + peer);
            }
        } finally {
            shrinking.close().block(SOON);
        }
    }
}
