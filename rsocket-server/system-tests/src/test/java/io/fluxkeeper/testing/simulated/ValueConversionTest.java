package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodeData;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/** All calls agree on how a value is stored, and none stores an argument that was not meant as a value. */
class ValueConversionTest {
    private static void withClient(BiConsumer<SimulatedEnsemble, FluxkeeperClient> scenario) {
        Simulation.peers(1).seed(1).run(ensemble -> scenario.accept(ensemble, ensemble.client()));
    }

    static Stream<Object> values() {
        return Stream.of(
                "hello", "", "null", " 1 ", "{\"a\":1}", "say \"grün\"\n", new byte[] {-1, 0}, 7, DayOfWeek.MONDAY);
    }

    @ParameterizedTest
    @MethodSource("values")
    @SuppressWarnings("unchecked")
    <T> void handlesAndSettingsAgree(T value) {
        withClient((ensemble, client) -> {
            Class<T> type = (Class<T>) value.getClass();
            Setting<T> setting = Setting.of("/a", type);
            ZnodeHandle znode = client.at("/a");
            assertThat(ensemble.await(znode.put(value).then(znode.value(type)))).isEqualTo(value);
            for (Mono<?> write :
                    List.of(znode.put(value), setting.set(client, value), setting.update(client, value, now -> now))) {
                ensemble.await(write);
                for (Publisher<T> read :
                        List.of(setting.get(client), setting.values(client), setting.treeValues(client))) {
                    assertThat(ensemble.await(Mono.from(read))).isEqualTo(value);
                }
            }
        });
    }

    @Test
    void valuesOfEarlierReleasesReadAsBefore() {
        withClient((ensemble, client) -> {
            Setting<String> text = Setting.of("/a", String.class);
            ZnodeHandle znode = client.at("/a");
            ensemble.await(znode.create(null));
            assertThat(ensemble.await(text.live(client, "default").ready()).get())
                    .isEqualTo("default");
            ensemble.await(znode.put("\"AQI=\""));
            assertThat(ensemble.await(text.get(client))).isEqualTo("AQI=");
            assertThat(ensemble.await(znode.value(String.class))).isEqualTo("\"AQI=\"");
            assertThat(ensemble.await(Setting.of("/a", byte[].class).get(client)))
                    .containsExactly(1, 2);
            assertThat(ensemble.await(znode.value(ByteBuffer.class))).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2}));
            assertThat(ensemble.await(text.set(client, "\"quoted\"").then(text.get(client))))
                    .isEqualTo("\"quoted\"");
            assertThat(ensemble.await(text.set(client, "hello").then(znode.text())))
                    .as("the form that released settings read")
                    .isEqualTo("\"hello\"");
        });
    }

    @Test
    void textIsReadAsAScalar() {
        withClient((ensemble, client) -> {
            ZnodeHandle znode = client.at("/a");
            assertThat(ensemble.await(znode.put("MONDAY").then(znode.value(DayOfWeek.class))))
                    .isEqualTo(DayOfWeek.MONDAY);
            assertThat(ensemble.await(znode.put("PT5M")
                            .then(Setting.of("/a", Duration.class).get(client))))
                    .hasMinutes(5);
            assertThatThrownBy(() -> ensemble.await(znode.value(JsonNode.class)))
                    .hasMessageContaining("is not a valid");
        });
    }

    @Test
    void aModeCreatesAZnodeOfThatMode() {
        withClient((ensemble, client) -> {
            assertThat(ensemble.await(client.at("/a").create(CreateMode.EPHEMERAL))
                            .data())
                    .isNull();
            assertThat(ensemble.await(client.ephemerals().count())).isOne();
        });
    }

    @Test
    void wrappersStoreTheirContent() {
        withClient((ensemble, client) -> {
            ZnodeHandle znode = client.at("/a");
            Znode withoutData = ensemble.await(znode.create(null));
            Znode old = ensemble.await(znode.put("old").map(Stat::mzxid).flatMap(znode::getAt));
            for (Object value : List.of(old, Optional.of("old"), ByteBuffer.wrap(ZnodeData.text("bold"), 1, 3))) {
                assertThat(ensemble.await(znode.put(value).then(znode.text()))).isEqualTo("old");
                assertThat(ensemble.await(client.multi().set("/a", value).run().then(znode.text())))
                        .isEqualTo("old");
            }
            assertThat(ensemble.await(znode.put(withoutData).then(znode.get())).data())
                    .isNull();
            ChangePosition position = ChangePosition.after(client.lastSeen());
            assertThat(ensemble.await(znode.put(position).then(znode.value(ChangePosition.class))))
                    .isEqualTo(position);
        });
    }

    @Test
    void otherArgumentsAreRejected() {
        withClient((ensemble, client) -> {
            ZnodeHandle znode = client.at("/a");
            ensemble.await(znode.put("x"));
            TreeEvent withoutData =
                    ensemble.await(client.observe(ObserveSpec.znode("/a")).elementAt(1));
            for (Object value : List.of(
                    CreateMode.EPHEMERAL,
                    CreateSpec.of("/a"),
                    List.of(Acl.OPEN),
                    new Acl[] {Acl.OPEN},
                    znode,
                    withoutData,
                    Optional.empty(),
                    Mono.just(1),
                    Map.of("a", Mono.just(1)),
                    new CompletableFuture<>(),
                    Stream.of(1),
                    InputStream.nullInputStream(),
                    UnaryOperator.identity())) {
                for (Mono<?> write : List.of(
                        znode.put(value),
                        znode.set(value),
                        client.multi().set("/a", value).run(),
                        Group.of("/g").join(client, "a", value))) {
                    assertThatThrownBy(() -> ensemble.await(write), "%s", value)
                            .isInstanceOf(BadRequestException.class)
                            .hasMessageContaining("must be bytes, text or a plain object");
                }
            }
        });
    }

    @Test
    void theDataTypesOfTheApiAreValues() {
        withClient((ensemble, client) -> {
            ZnodeHandle znode = client.at("/a");
            Stat stat = ensemble.await(znode.put("x"));
            TreeEvent event =
                    ensemble.await(client.observe(ObserveSpec.znode("/a")).elementAt(1));
            for (Object value : List.of(
                    Map.of("type", EventType.CREATED, "stat", stat),
                    Map.of("mode", CreateMode.EPHEMERAL, "acl", Acl.OPEN),
                    List.of(EventType.DELETED),
                    List.of(event),
                    new Stat[] {stat},
                    ErrorCode.NO_NODE,
                    stat)) {
                assertThat(ensemble.await(znode.put(value).then(znode.get())).data())
                        .isEqualTo(ZnodeData.json(value));
            }
            assertThat(ensemble.await(znode.value(Stat.class))).isEqualTo(stat);
        });
    }
}
