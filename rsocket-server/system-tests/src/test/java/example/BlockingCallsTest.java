package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Member;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Mono;

/** The blocking form of each recipe, as the manual shows it. */
@Tag("slow")
class BlockingCallsTest {
    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

    private final DistributedLock lock = DistributedLock.of("/lock");
    private final Election election = Election.of("/office");
    private final Group group = Group.of("/group");
    private final ServiceDirectory services = ServiceDirectory.of("/services");
    private final Partitions parts = Partitions.of("/parts", 1);
    private final Tasks<String, String> tasks = Tasks.of("/tasks", String.class, String.class);
    private final Setting<String> setting = Setting.of("/setting", String.class);
    private final Counter counter = Counter.of("/counter");
    private final Barrier barrier = Barrier.of("/barrier", 1);
    private final Latch latch = Latch.of("/latch", 1);
    private final SharedQueue<String> queue = SharedQueue.of("/queue", String.class);
    private final Worker worker = Worker.named("host-7");
    private final List<Object> done = new CopyOnWriteArrayList<>();

    /** Would fail on an event loop. */
    private String run(Object input) {
        Mono.delay(Duration.ofMillis(1)).block();
        done.add(input);
        return "done";
    }

    @Test
    void eachRecipeTakesOneLine() {
        FluxkeeperClient client = fluxkeeper.client();
        services.register(client, ServiceInstance.of("billing", "one", "127.0.0.1", 8080))
                .block();
        tasks.submit(client, List.of("a task")).block();
        setting.set(client, "on").block();
        latch.countDown(client).block();
        queue.put(client, "a mail").block();

        lock.using(client, fence -> Work.blocking(() -> run(fence))).blockLast();
        election.lead(client, term -> Work.blocking(() -> run(term))).blockLast();
        Membership membership = group.join(client, "host-7", null).block();
        var instances = services.instances(client, "billing").blockFirst();
        parts.work(client, worker, held -> Work.blocking(() -> run(held))).blockFirst();
        tasks.work(client, worker, task -> Work.blocking(() -> run(task.input())))
                .block();
        String value = setting.get(client).block();
        long count = counter.add(client, 1).block();
        barrier.pass(client).block();
        latch.opened(client).block();
        queue.consume(client, 1, mail -> Work.blocking(() -> run(mail))).blockFirst();

        assertThat(done).hasSize(5).endsWith("a task", "a mail");
        assertThat(value).isEqualTo("on");
        assertThat(count).isEqualTo(1);
        assertThat(instances).extracting(ServiceInstance::id).containsExactly("one");
        assertThat(group.members(client).blockFirst()).extracting(Member::name).containsExactly("host-7");
        membership.leave().block();
    }
}
