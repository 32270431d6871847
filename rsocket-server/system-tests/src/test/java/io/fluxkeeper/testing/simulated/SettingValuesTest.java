package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.core.znode.ZnodeData;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A setting neither alters nor loses what is stored. */
class SettingValuesTest {
    record Release(String name, Map<String, String> labels, BigDecimal price) {}

    record Build(String buildTag) {}

    record Host(String name, int weight) {}

    record Pool(@JsonAlias("max") int size, Map<String, Host> named, List<Host> hosts) {}

    record Schedule(Instant start, Duration interval) {}

    @ParameterizedTest
    @ValueSource(strings = {"1.10", "1234e56", "007", "-0", "null", "", " 1 ", "[1]"})
    void treeValuesKeepsText(String text) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.at("/r/name").put(ZnodeData.text(text)));
            ensemble.await(client.at("/r/labels/a").put(ZnodeData.text(text)));
            ensemble.await(client.at("/r/price").put(ZnodeData.text("0.10000000000000000010")));
            assertThat(ensemble.await(
                            Setting.of("/r", Release.class).treeValues(client).next()))
                    .isEqualTo(new Release(text, Map.of("a", text), new BigDecimal("0.10000000000000000010")));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "", " 1 "})
    void treeValuesKeepsTextOfAFieldThatTheCodecRenames(String text) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client()
                    .withCodec(Codec.jackson(
                            new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)));
            ensemble.await(client.at("/b/build_tag").put(text));

            assertThat(ensemble.await(
                            Setting.of("/b", Build.class).treeValues(client).next()))
                    .isEqualTo(new Build(text));
        });
    }

    @Test
    void updateKeepsUnknownFieldsAtEveryLevel() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            String stored = "{'max':1,'new':1.10,'named':{'gone':{'name':'g'},'kept':{'name':'k','weight':1,'zone':1}},"
                    + "'hosts':[{'name':'a','weight':1,'zone':2},{'name':'b','weight':1,'zone':3},"
                    + "{'name':'c','weight':1,'zone':4}]}";
            ensemble.await(client.at("/p").put(ZnodeData.text(stored.replace('\'', '"'))));
            Setting<Pool> setting = Setting.of("/p", Pool.class);
            Pool changed = new Pool(2, Map.of("kept", new Host("k", 2)), List.of(new Host("a", 2), new Host("c", 1)));

            ensemble.await(setting.update(client, changed, now -> changed));

            assertThat(ensemble.await(setting.get(client))).isEqualTo(changed);
            assertThat(ensemble.await(client.at("/p").text()).replace('"', '\''))
                    .contains(
                            "'new':1.10",
                            "'k','weight':2,'zone':1",
                            "'a','weight':2,'zone':2",
                            "'c','weight':1,'zone':4")
                    .doesNotContain("gone", "'zone':3");
        });
    }

    /** Decoding the tree once per write would keep the event loop from sending heartbeats. */
    @Test
    void aBurstOfWritesToALargeTreeIsNotDecodedOneByOne() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            int leaves = 300;
            Flux<ZnodeHandle> all = Flux.range(0, leaves).map(i -> client.at("/t/" + i));
            ensemble.await(all.concatMap(leaf -> leaf.put("0")).then());
            List<Map<String, Integer>> seen = new ArrayList<>();
            Setting.of("/t", new TypeReference<Map<String, Integer>>() {})
                    .treeValues(client)
                    .subscribe(seen::add);
            ensemble.runUntil(() -> !seen.isEmpty());

            ensemble.await(all.flatMap(leaf -> leaf.set("1")).then());

            ensemble.runUntil(() -> !seen.get(seen.size() - 1).containsValue(0));
            assertThat(seen.size()).isLessThan(leaves / 2);
        });
    }

    @Test
    void timesNeedNoJacksonModule() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Setting<Schedule> setting = Setting.of("/s", Schedule.class);
            Schedule schedule = new Schedule(Instant.EPOCH, Duration.ofMinutes(5));
            assertThat(ensemble.await(setting.set(client, schedule).then(setting.get(client))))
                    .isEqualTo(schedule);
        });
    }
}
