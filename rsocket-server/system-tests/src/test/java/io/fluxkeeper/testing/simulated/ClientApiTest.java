package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodeData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Typed values, start signals and closing. */
class ClientApiTest {
    record Limit(int perSecond) {}

    @Test
    void everyWriteUsesTheClientsCodec() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            FluxkeeperClient snake = client.withCodec(
                    Codec.jackson(new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)));
            Limit limit = new Limit(7);
            Tasks<Limit, Limit> tasks = Tasks.of("/a/tasks", Limit.class, Limit.class);
            ensemble.await(snake.at("/a/put")
                    .put(limit)
                    .then(snake.at("/a/b/create").create(limit, CreateSpec::withParents))
                    .then(snake.multi()
                            .create("/a/multi", "text", CreateMode.PERSISTENT)
                            .set("/a/multi", limit)
                            .run())
                    .then(Group.of("/a/group").join(snake, "one", limit))
                    .then(Setting.of("/a/setting", Limit.class).set(snake, limit))
                    .then(SharedQueue.of("/a/queue", Limit.class).put(snake, limit))
                    .then(tasks.submit(snake, List.of(limit)))
                    .then(tasks.work(snake, Worker.named("w"), task -> Mono.just(task.input()))));

            assertThat(ensemble.await(client.at("/a").subtree().map(Znode::text).collectList()))
                    .filteredOn(text -> text.contains("per_second"))
                    .hasSize(8);
            assertThat(ensemble.await(snake.at("/a/put").value(Limit.class))).isEqualTo(limit);
            assertThat(ensemble.await(tasks.results(snake).single())).isEqualTo(limit);
            assertThatThrownBy(() -> ensemble.await(snake.at("/a").set(new Object())))
                    .isInstanceOf(BadRequestException.class);
        });
    }

    @Test
    void handleListsAndDeletes() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ZnodeHandle top = client.at("/a").freshness(Freshness.linearizable());
            ensemble.await(top.child("b").put("first"));
            assertThat(ensemble.await(top.child("b").create("second", CreateSpec::orGet))
                            .text())
                    .isEqualTo("first");
            assertThat(ensemble.await(top.child("b").getInParts(2).count())).isEqualTo(3);
            assertThat(ensemble.await(top.childNames().collectList())).containsExactly("b");
            assertThatThrownBy(() -> ensemble.await(top.child("b").delete(1))).isInstanceOf(BadVersionException.class);
            assertThat(ensemble.await(top.deleteSubtree())).isEqualTo(2);
            assertThat(ensemble.await(top.exists())).isFalse();
        });
    }

    @Test
    void watchSignalsItsStartOnce() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            AtomicInteger starts = new AtomicInteger();
            List<TreeEvent> events = new ArrayList<>();
            client.watch(WatchSpec.znode("/a"), starts::incrementAndGet).subscribe(events::add);
            ensemble.runUntil(() -> starts.get() > 0, Duration.ofSeconds(1));
            ensemble.restart(ensemble.killLeader());
            ensemble.await(ensemble.client().at("/a").put("text"));
            ensemble.runUntil(() -> !events.isEmpty());
            assertThat(starts).hasValue(1);
        });
    }

    @Test
    void textOfAnEventWithoutDataFails() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.at("/a").put(ZnodeData.text("text")));
            TreeEvent.Present event = ensemble.await(client.observe(ObserveSpec.znode("/a"))
                    .ofType(TreeEvent.Present.class)
                    .next());
            assertThatThrownBy(event::text).hasMessageContaining("includingData()");
        });
    }

    /** Released programs map every event of an observation to its text, and expect "" after a deletion. */
    @Test
    void textOfADeletionIsEmpty() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.at("/a").put("text"));

            assertThat(ensemble.await(client.observe(ObserveSpec.subtree("/a").includingData())
                            .ofType(TreeEvent.OfZnode.class)
                            .map(TreeEvent.OfZnode::text)
                            .delayUntil(text -> client.at("/a").delete())
                            .take(2)
                            .collectList()))
                    .containsExactly("text", "");
        });
    }

    @Test
    void liveValueIsReadyWithOrWithoutAStoredValue() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Setting<Integer> setting = Setting.of("/a", Integer.class);
            assertThat(ensemble.await(setting.live(client, 1).ready()).get()).isEqualTo(1);
            ensemble.await(setting.set(client, 2));
            assertThat(ensemble.await(setting.live(client, 1).ready()).get()).isEqualTo(2);
        });
    }

    @Test
    void closeDoesNotWaitOutAnOutage() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.killLeader();
            ensemble.await(client.close(), Duration.ofSeconds(4));
        });
    }
}
