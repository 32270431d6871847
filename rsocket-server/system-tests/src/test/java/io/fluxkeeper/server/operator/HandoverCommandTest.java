package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests leader transfer while clients write. */
@Tag("slow")
class HandoverCommandTest {

    private EmbeddedEnsemble ensemble;
    private CommandLines commands;

    private void start(String consensus) {
        ensemble = EmbeddedEnsemble.start(3, builder -> builder.set(ConfigKey.CONSENSUS, consensus))
                .block(SOON);
        ensemble.ready().block(SOON);
        commands = new CommandLines(ensemble.addresses());
    }

    @AfterEach
    void stop() {
        ensemble.close().block(SOON);
    }

    private PeerId leader() {
        await().until(() -> ensemble.leader().isPresent());
        return ensemble.leader().orElseThrow();
    }

    private PeerId otherThan(PeerId... known) {
        return Stream.of(1, 2, 3)
                .map(PeerId::new)
                .filter(peer -> !List.of(known).contains(peer))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void leaderTransferLosesNoWrites(String consensus) throws Exception {
        start(consensus);
        FluxkeeperClient client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(ensemble.addresses().stream().map(Object::toString).toArray(String[]::new))
                .connect()
                .block(SOON);
        client.raw().create("/count", null).block(SOON);
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Integer> writer = CompletableFuture.supplyAsync(() -> {
            int writes = 0;
            while (!over.get()) {
                client.raw().set("/count", null).block(SOON);
                writes++;
            }
            return writes;
        });

        PeerId successor = otherThan(leader());
        Run named = commands.run("handover", "--to", successor.toString());
        Run any = commands.run("--json", "handover");
        over.set(true);

        assertThat(named).isEqualTo(new Run(0, "peer " + successor + " leads\n", ""));
        assertThat(any.out()).matches("\\{\"from\":" + successor + ",\"to\":[123],\"millis\":[0-9]+}\n");
        assertThat(client.raw().get("/count").block(SOON).stat().version()).isEqualTo(writer.get());
        client.close().block(SOON);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void invalidTransferTargetIsReported(String consensus) {
        start(consensus);
        PeerId leader = leader();
        PeerId gone = otherThan(leader);
        ensemble.kill(gone).block(SOON);

        assertThat(commands.run("handover", "--to", leader.toString()).err())
                .isEqualTo("fluxkeeper: BAD_ARGUMENTS: peer " + leader + " leads already\n");
        assertThat(commands.run("handover", "--to", "9").err())
                .contains("there is no peer 9 in the ensemble; the other peers are ");
        await().untilAsserted(() -> assertThat(commands.run("handover", "--to", gone.toString()))
                .isEqualTo(new Run(
                        1,
                        "",
                        "fluxkeeper: BAD_ARGUMENTS: peer " + gone
                                + " is not connected to the leader, or is not following it\n")));
        assertThat(commands.run("handover", "--to", "0").err()).contains("--to: a peer id must be 1 to 255, not '0'");
        assertThat(leader()).isEqualTo(leader);
        String follower =
                ensemble.addresses().get(otherThan(leader, gone).value() - 1).toString();
        assertThat(new CommandLines(follower).run("handover"))
                .isEqualTo(new Run(0, "peer " + otherThan(leader, gone) + " leads\n", ""));
    }
}
