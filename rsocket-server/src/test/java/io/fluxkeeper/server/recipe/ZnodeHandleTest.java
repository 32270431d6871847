package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.server.recipe.RecipeScene.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** Text, JSON and the present state, without replies and bytes. */
@Timeout(120)
class ZnodeHandleTest {
    record Limits(int requests) {}

    @AutoClose
    private static final RecipeScene SCENE = new RecipeScene();

    private final FluxkeeperClient client = SCENE.client();

    @Test
    void putCreatesOrReplacesAndAMissingZnodeIsEmpty() {
        ZnodeHandle limits = client.at("/config/of").child("limits");
        assertThat(limits.text().blockOptional(SOON)).isEmpty();
        Flux.range(0, 3)
                .flatMap(racing -> limits.put(ZnodeData.json(new Limits(7))))
                .blockLast(SOON);

        assertThat(limits.json(Limits.class).block(SOON)).isEqualTo(new Limits(7));
        assertThat(limits.json(new TypeReference<Map<String, Long>>() {}).block(SOON))
                .containsEntry("requests", 7L);
        assertThat(limits.get().block(SOON).version()).isEqualTo(2);
        assertThatThrownBy(() -> limits.set(null, 1).block(SOON)).isInstanceOf(BadVersionException.class);
        assertThat(limits.delete().repeat(1).toIterable()).containsExactly(true, false);
    }

    @ParameterizedTest
    @CsvSource({"'{\"requests\":\"many\"}',requests:", "null,it is null", "'',No content"})
    void wrongJsonNamesThePathAndWhatIsWrong(String data, String reason) {
        ZnodeHandle wrong = client.at("/wrong");
        assertThatThrownBy(() -> wrong.put(ZnodeData.text(data))
                        .then(wrong.json(Limits.class))
                        .block(SOON))
                .hasMessageContainingAll("/wrong: the data is no", "Limits", reason);
    }

    @Test
    void thePresentStateEnds() {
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
    void aPartOfTheStateDoesNotPassForTheWhole() {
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
                        client.get("/shown/a").block(SOON),
                        client.list(ChildrenSpec.of("/shown"), true).blockLast(SOON),
                        client.observe("/shown/a").skip(1).blockFirst(SOON),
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
}
