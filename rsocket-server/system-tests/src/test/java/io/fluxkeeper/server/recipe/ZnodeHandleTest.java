package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.Outcome;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.ZnodeAcl;
import io.fluxkeeper.client.ZnodeCache;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** Tests the znode handle, which offers text, JSON and current state instead of raw replies and bytes. */
class ZnodeHandleTest {
    record Limits(int requests) {}

    @AutoClose
    private static final SinglePeerEnsemble SCENE = new SinglePeerEnsemble();

    private final FluxkeeperClient client = SCENE.lastingClient();

    @Test
    void putCreatesOrReplacesAndAMissingZnodeIsEmpty() {
        ZnodeHandle limits = client.at("/config/of").child("limits");
        assertThat(limits.text().blockOptional(SOON)).isEmpty();
        Flux.range(0, 3)
                .flatMap(racing -> limits.put(ZnodeData.json(new Limits(7))))
                .blockLast(SOON);

        assertThat(limits.value(Limits.class).block(SOON)).isEqualTo(new Limits(7));
        assertThat(limits.value(new TypeReference<Map<String, Long>>() {}).block(SOON))
                .containsEntry("requests", 7L);
        assertThat(limits.get().block(SOON).version()).isEqualTo(2);
        assertThatThrownBy(() -> limits.set(null, 1).block(SOON)).isInstanceOf(BadVersionException.class);
        assertThat(limits.delete().repeat(1).toIterable()).containsExactly(true, false);
    }

    @Test
    void anAclIsReadAndReplacedByItsOwnVersion() {
        ZnodeHandle guarded = client.at("/guarded");
        List<Acl> readOnly = List.of(new Acl(Acl.READ | Acl.ADMIN, Identity.ANYONE));
        assertThat(guarded.acl().blockOptional(SOON)).isEmpty();
        guarded.create(null).then(guarded.set(null)).block(SOON);
        assertThat(guarded.acl().block(SOON)).isEqualTo(new ZnodeAcl(List.of(Acl.OPEN), 0));

        assertThat(guarded.setAcl(readOnly, 0).block(SOON).aversion()).isEqualTo(1);
        assertThatThrownBy(() -> guarded.setAcl(List.of(Acl.OPEN), 0).block(SOON))
                .isInstanceOf(BadVersionException.class);
        assertThat(guarded.acl().block(SOON)).isEqualTo(new ZnodeAcl(readOnly, 1));
        assertThat(guarded.setAcl(List.of(Acl.OPEN)).then(guarded.acl()).block(SOON))
                .isEqualTo(new ZnodeAcl(List.of(Acl.OPEN), 2));
    }

    @Test
    void anOutcomeSaysWhatEachOperationDid() {
        Outcome outcome = client.multi()
                .create("/jobs", ZnodeData.text("first"), CreateMode.PERSISTENT)
                .create("/jobs/job-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .getAndSet("/jobs", ZnodeData.text("second"), 0)
                .setAcl("/jobs", null, 0)
                .deleteSubtree("/jobs/job-0000000000", false)
                .getAndDelete("/jobs", 1)
                .run()
                .block(SOON);

        assertThat(outcome.held()).isTrue();
        assertThat(outcome.stat(0).czxid()).isEqualTo(outcome.zxid());
        assertThat(outcome.path(1)).isEqualTo(ZnodePath.of("/jobs/job-0000000000"));
        assertThat(outcome.stat(2).version()).isEqualTo(1);
        assertThat(outcome.previous(2).text()).isEqualTo("first");
        assertThat(outcome.stat(3).aversion()).isEqualTo(1);
        assertThat(outcome.more(4)).isFalse();
        assertThat(outcome.previous(5).text()).isEqualTo("second");
        assertThatThrownBy(() -> outcome.stat(5))
                .hasMessage("operation 5 of the transaction is not a create, set or setAcl");
        assertThatThrownBy(() -> outcome.path(6))
                .hasMessage("operation index 6 is out of range: the transaction applied 6 operations, numbered from 0");
    }

    @Test
    void outcomeReflectsTheBranchTaken() {
        List<Outcome> outcomes = client.when(Condition.absent("/once"))
                .then(multi -> multi.create("/once", null, CreateMode.PERSISTENT))
                .otherwise(multi -> multi.set("/once", null, -1))
                .run()
                .repeat(1)
                .collectList()
                .block(SOON);

        assertThat(outcomes).extracting(Outcome::held).containsExactly(true, false);
        assertThat(outcomes).extracting(outcome -> outcome.stat(0).version()).containsExactly(0, 1);
    }

    @ParameterizedTest
    @CsvSource({"'{\"requests\":\"many\"}',requests:", "null,it is null", "'',No content"})
    void invalidJsonErrorNamesThePathAndTheReason(String data, String reason) {
        ZnodeHandle wrong = client.at("/wrong");
        assertThatThrownBy(() -> wrong.put(ZnodeData.text(data))
                        .then(wrong.value(Limits.class))
                        .block(SOON))
                .hasMessageContainingAll("/wrong: the data is not a valid", "Limits", reason);
    }

    @Test
    void currentStateStreamsComplete() {
        client.at("/state/a/b").put(ZnodeData.text("deep")).block(SOON);

        assertThat(client.observe(ObserveSpec.subtree("/state")
                                .untilExact()
                                .downTo(1)
                                .includingData())
                        .map(TreeEvent::item)
                        .collectList()
                        .block(SOON))
                .containsExactly("reset", "present", "present", "exact");
        assertThat(client.at("/state").subtree().map(Znode::text).toIterable()).containsExactly("", "", "deep");
        assertThat(client.at("/state").children().map(Znode::path).toIterable())
                .containsExactly(ZnodePath.of("/state/a"));
        assertThat(client.at("/nothing").subtree().toIterable()).isEmpty();
    }

    @Test
    void incompleteStateFailsInsteadOfCompleting() {
        StepVerifier.create(client.observe(ObserveSpec.subtree("/").untilExact()), 1)
                .expectNextCount(1)
                .then(() -> client.close().block(SOON))
                .expectError(ClientClosedException.class)
                .verify(SOON);
    }

    @Test
    void resultsShowTheirData() {
        Group group = Group.of("/shown");
        group.join(client, "a", ZnodeData.text("grün\n")).block(SOON);

        assertThat(List.of(
                        client.at("/shown/a").get().block(SOON),
                        client.raw().get("/shown/a").block(SOON),
                        client.raw().list(ChildrenSpec.of("/shown"), true).blockLast(SOON),
                        client.observe(ObserveSpec.subtree("/shown/a").includingData())
                                .skip(1)
                                .blockFirst(SOON),
                        group.members(client).blockFirst(SOON)))
                .allSatisfy(result -> assertThat(result.toString()).contains("data=\"grün\\n\""));
    }

    @Test
    void longAndBinaryDataStayOneShortLine() {
        assertThat(ZnodeData.describe(ZnodeData.text("€".repeat(100))))
                .isEqualTo('"' + "€".repeat(66) + "\"... (300 bytes)");
        assertThat(ZnodeData.describe(new byte[] {'a', (byte) 0xe2})).isEqualTo("0x61e2");
        assertThat(ZnodeData.describe(new byte[17])).isEqualTo("0x" + "00".repeat(16) + "... (17 bytes)");
    }

    @Test
    void resourcesAreReleasedAtTheEndOfTry() {
        try (FluxkeeperConnection connection = FluxkeeperClient.builder()
                .addresses(SCENE.server().clientAddress().toString())
                .open()) {
            FluxkeeperClient own = connection.client();
            own.at("/try/own")
                    .create("", spec -> spec.mode(CreateMode.EPHEMERAL).withParents())
                    .block(SOON);
            try (Lease lease = DistributedLock.of("/try").acquire(own).block(SOON);
                    Membership member =
                            Group.of("/try").join(own, "member", "up").block(SOON);
                    ZnodeCache cache =
                            own.cache(ObserveSpec.subtree("/try")).ready().block(SOON)) {
                assertThat(cache.znodes()).hasSize(4);
            }
            assertThat(SCENE.children("/try")).containsExactly("own");
        }
        assertThat(SCENE.children("/try")).isEmpty();
    }

    @Test
    void clientThatConnectsInTheBackgroundReportsAWrongUser() {
        FluxkeeperClient refused = FluxkeeperClient.builder()
                .addresses(SCENE.server().clientAddress().toString())
                .authenticate("user", "nobody:secret")
                .start();
        try {
            assertThatThrownBy(() -> refused.at("/a").get().block(SOON))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("wrong user name");
        } finally {
            refused.close().block(SOON);
        }
    }
}
