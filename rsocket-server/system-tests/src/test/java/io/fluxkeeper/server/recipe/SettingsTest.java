package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.config.InvalidSettingException;
import io.fluxkeeper.client.recipe.config.LiveValue;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

class SettingsTest {
    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

    record Limits(int requests, String mode) {}

    record Database(String host, int port, List<String> replicas) {}

    record Application(Database db, boolean debug) {}

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    @Test
    void lastValidValueIsKeptAndTheErrorIsReported() {
        FluxkeeperClient client = fluxkeeper.client();
        List<String> failures = new CopyOnWriteArrayList<>();
        Setting<Limits> setting =
                Setting.of("/config/limits", Limits.class).whenInvalid(invalid -> failures.add(invalid.getMessage()));
        List<Limits> seen = new CopyOnWriteArrayList<>();
        Disposable following = setting.values(client).subscribe(seen::add);
        setting.set(client, new Limits(1, "fast")).block(SOON);
        await().until(() -> seen.size() == 1);
        client.raw().set("/config/limits", bytes("{\"requests\": \"many\"}")).block(SOON);
        await().until(() -> failures.size() == 1);
        client.raw().delete("/config/limits").block(SOON);
        setting.set(client, new Limits(2, "slow")).block(SOON);
        client.raw()
                .set("/config/limits", bytes("{\"requests\": 3, \"mode\": \"new\", \"added\": \"later\"}"))
                .block(SOON);
        await().until(() -> seen.contains(new Limits(3, "new")));

        assertThat(seen).startsWith(new Limits(1, "fast")).endsWith(new Limits(3, "new"));
        assertThat(failures)
                .singleElement()
                .asString()
                .startsWith("/config/limits is not a valid ")
                .contains("requests: ", "many");
        following.dispose();
    }

    @Test
    void theSubscriberOfALargeSubtreeIsNotInterruptedByItsOwnCancellation() {
        FluxkeeperClient client = fluxkeeper.client();
        Flux.range(0, 150).flatMap(n -> client.at("/large/" + n).put(n)).blockLast(SOON);

        Boolean interrupted = client.at("/large")
                .as(Integer.class)
                .childValues()
                .next()
                .map(_ -> Thread.currentThread().isInterrupted())
                .block(SOON);

        assertThat(interrupted).isFalse();
    }

    @Test
    void liveValueTracksChangesUntilItIsClosed() {
        FluxkeeperClient client = fluxkeeper.client();
        Setting<Integer> setting = Setting.of("/live/pace", Integer.class);

        LiveValue<Integer> pace = setting.live(client, 7).ready().block(SOON);
        assertThat(pace.get()).isEqualTo(7);
        setting.set(client, 8).block(SOON);
        await().until(() -> pace.get() == 8);
        client.raw().delete("/live/pace").block(SOON);
        setting.set(client, 9).block(SOON);
        await().until(() -> pace.get() == 9);
        pace.close();
        setting.set(client, 10).block(SOON);

        assertThatThrownBy(pace::get).hasMessageContaining("/live/pace is closed");
    }

    @Test
    void sameValueIsEmittedAgainAfterInvalidDataIsFixed() {
        FluxkeeperClient client = fluxkeeper.client();
        client.raw().create("/mended", null).block(SOON);
        client.raw().create("/mended/requests", bytes("1")).block(SOON);
        List<String> told = new CopyOnWriteArrayList<>();
        Disposable following = Setting.of("/mended", Limits.class)
                .whenInvalid(invalid -> told.add("invalid"))
                .treeValues(client)
                .subscribe(limits -> told.add("good"));
        List<String> expected = List.of("good", "invalid", "good");
        List<String> values = List.of("1", "many", "1");
        for (int i = 0; i < values.size(); i++) {
            client.raw().set("/mended/requests", bytes(values.get(i))).block(SOON);
            int changes = i + 1;
            await().until(() -> told.equals(expected.subList(0, changes)));
        }
        following.dispose();
    }

    @Test
    void subtreeMapsToAnObjectAndATransactionToOneUpdate() {
        FluxkeeperClient client = fluxkeeper.client();
        client.raw().create("/app", null).block(SOON);
        client.raw().create("/app/debug", bytes("true")).block(SOON);
        client.raw().create("/app/db", null).block(SOON);
        client.raw().create("/app/db/host", bytes("10.0.0.1")).block(SOON);
        client.raw().create("/app/db/port", bytes("5432")).block(SOON);
        client.raw().create("/app/db/replicas", bytes("[\"a\", \"b\"]")).block(SOON);
        List<Application> seen = new CopyOnWriteArrayList<>();
        Disposable following =
                Setting.of("/app", Application.class).treeValues(client).subscribe(seen::add);
        await().until(() -> seen.size() == 1);
        client.multi()
                .set("/app/db/host", bytes("10.0.0.2"), -1)
                .set("/app/db/port", bytes("5433"), -1)
                .run()
                .block(SOON);
        await().until(() -> seen.size() == 2);

        assertThat(seen)
                .containsExactly(
                        new Application(new Database("10.0.0.1", 5432, List.of("a", "b")), true),
                        new Application(new Database("10.0.0.2", 5433, List.of("a", "b")), true));
        following.dispose();
    }

    @Test
    void concurrentUpdatesAreNotLost() {
        FluxkeeperClient client = fluxkeeper.client();
        FluxkeeperClient other = fluxkeeper.client();
        Counter counter = Counter.of("/counters/visits");
        assertThat(counter.get(client).block(SOON)).isZero();
        Flux.range(1, 60)
                .flatMap(i -> counter.add(i % 2 == 0 ? client : other, i), 12)
                .blockLast(SOON);
        assertThat(counter.values(client).blockFirst(SOON)).isEqualTo(1_830);
        assertThat(counter.add(client, -1_830).block(SOON)).isZero();
    }

    @Test
    void misuseFailsWithAClearMessage() {
        FluxkeeperClient client = fluxkeeper.client();
        Setting<List<Integer>> numbers = Setting.of("/wrong/numbers", new TypeReference<>() {});
        assertThat(numbers.get(client).block(SOON)).isNull();
        numbers.set(client, List.of(1, 2)).block(SOON);
        assertThat(numbers.get(client).block(SOON)).containsExactly(1, 2);
        client.raw().set("/wrong/numbers", bytes("null")).block(SOON);
        assertThatThrownBy(() -> numbers.get(client).block(SOON))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessage("/wrong/numbers is null");
        assertThatThrownBy(() -> Setting.of("numbers", String.class)).hasMessageContaining("a path must start with /");
    }
}
