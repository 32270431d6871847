package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.inspect.RecipeSurvey;
import io.fluxkeeper.client.inspect.ZnodeLister;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.operator.CommandLines;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests what {@code fluxkeeper holders} finds in a subtree in which real recipes are running. */
@Tag("slow")
class SubtreeHoldersTest {
    private static SinglePeerEnsemble ensemble;
    private static FluxkeeperClient client;
    private static CommandLines commands;

    private final Disposable.Composite running = Disposables.composite();

    @BeforeAll
    static void start() {
        ensemble = new SinglePeerEnsemble();
        client = ensemble.client();
        commands = new CommandLines(ensemble.address());
    }

    @AfterAll
    static void stop() {
        ensemble.close();
    }

    @AfterEach
    void stopRecipes() {
        running.dispose();
    }

    /** Waits for the output, in which ages, ports and session ids are replaced and columns are not aligned. */
    private static void awaitHolders(String arguments, String expected) {
        await().pollDelay(Duration.ZERO).untilAsserted(() -> {
            Run run = commands.run(("holders " + arguments).split(" "));
            assertThat(normalized(run.out())).isEqualTo(expected);
            assertThat(run.err()).isEmpty();
            assertThat(run.code()).isZero();
        });
    }

    private static String normalized(String output) {
        return output.replaceAll("127\\.0\\.0\\.1:\\d+ +session \\S+", "HOST")
                .replaceAll(" \\d+s ", " AGE ")
                .replaceAll("(?<=\\S) +", " ")
                .replace("\r", "");
    }

    private static JsonNode json(String path) throws IOException {
        return new ObjectMapper()
                .readTree(commands.run("--json", "holders", "-R", path).out());
    }

    @Test
    void locksGroupsServicesAndPartitionsAreFoundAtAnyDepth() throws IOException {
        DistributedLock.of(LockSpec.exclusive("/own/locks/a").heldBy("ada"))
                .acquire(client)
                .block(SOON);
        running.add(DistributedLock.of(LockSpec.shared("/own/locks/a").heldBy("bob"))
                .using(ensemble.client(), fence -> Mono.never())
                .subscribe());
        DistributedLock.of(LockSpec.permits("/own/locks/a/pool", 1, 3).heldBy("cy"))
                .acquire(client)
                .block(SOON);
        running.add(Election.of("/own/clock")
                .candidate("dee")
                .lead(client, term -> Mono.never())
                .subscribe());
        // Both names end in ten digits, like those of lock znodes.
        Group.of("/own/group").join(client, "started-1767204262", "up").block(SOON);
        ServiceDirectory.of("/own/services")
                .register(
                        client, ServiceInstance.of("billing", "0b1f3c52-7d1e-4b5a-9c3e-ab4455667788", "10.0.0.1", 8080))
                .block(SOON);
        running.add(Partitions.of("/own/shards", 4)
                .work(client, Worker.named("eve"), holding -> Mono.never())
                .subscribe());

        awaitHolders("/own", """
                lock /own/clock: 1 holder, 0 waiters
                  holds AGE dee HOST
                group /own/group: 1 member
                  member AGE started-1767204262 HOST
                lock /own/locks/a: 1 holder, 1 waiter
                  holds AGE ada HOST
                  waits AGE bob HOST shared
                semaphore /own/locks/a/pool: 1 holder, 0 waiters
                  holds AGE cy HOST
                service /own/services/billing: 1 instance
                  member AGE 0b1f3c52-7d1e-4b5a-9c3e-ab4455667788 HOST 10.0.0.1:8080
                partitions /own/shards: 4 partitions, 4 assigned, 1 worker
                  works AGE eve HOST has 0-3
                """);
        awaitHolders("-R -n 1 /own/locks/a", """
                lock /own/locks/a: 1 holder, 1 waiter
                  holds AGE ada HOST
                  and 1 more
                semaphore /own/locks/a/pool: 1 holder, 0 waiters
                  holds AGE cy HOST
                """);
        assertThat(commands.run("holders", "/own/locks/a").out())
                .startsWith("STATE ")
                .doesNotContain("cy");
        JsonNode clock = json("/own/clock");
        assertThat(clock.at("/counts/holders").asInt()).isEqualTo(1);
        assertThat(clock.at("/participants/0/peer").asText()).isEqualTo(ensemble.address());

        Run cut = commands.run("holders", "--limit", "2", "/own");
        assertThat(cut.out().lines().filter(line -> !line.startsWith(" "))).hasSize(2);
        assertThat(cut.err()).contains("the list is incomplete: the search stopped at --limit 2");
        assertThat(cut.code()).isEqualTo(1);
        assertThat(commands.run("holders", "--limit", "6", "/own").code()).isZero();
        assertThat(commands.run("holders", "--limit", "0", "/own").code()).isEqualTo(2);
    }

    @Test
    void queueShowsDepthFailuresAndConsumers() {
        SharedQueue<String> queue = SharedQueue.of("/mail/out", String.class).attempts(1);
        Flux.just("bad", "slow", "next")
                .concatMap(mail -> queue.put(client, mail))
                .blockLast(SOON);
        awaitHolders("/mail", """
                queue /mail/out: 3 ready, 0 consumers; the oldest element is AGE old
                  ! no consumer is registered
                """);

        running.add(queue.process(
                        client,
                        1,
                        mail -> mail.value().equals("bad")
                                ? Mono.error(new IllegalStateException("no\u001b[2J address"))
                                : Mono.never())
                .subscribe());
        await().untilAsserted(() -> assertThat(
                        normalized(commands.run("holders", "/mail").out()))
                .contains("queue /mail/out: 1 ready, 1 running, 1 failed, 1 consumer;")
                .containsPattern("! element 500-0000000000\\S* has failed permanently: .*no\\\\u001b\\[2J address")
                .contains("works AGE - HOST element 500-0000000001"));
    }

    @Test
    void stuckRunShowsWhy() {
        Tasks<String, Integer> run =
                Tasks.of("/runs/a", String.class, Integer.class).retryDelay(Duration.ofMinutes(1));
        run.submit(client, List.of("1", "fails", "hangs", "4")).block(SOON);
        awaitHolders("/runs", """
                run /runs/a: 4 tasks, 0 done, 0 workers
                  ! no worker is running
                """);

        FluxkeeperClient worker = ensemble.client();
        run.work(
                        worker,
                        Worker.named("host-7"),
                        task -> task.input().equals("hangs")
                                ? Mono.never()
                                : Mono.fromCallable(() -> Integer.valueOf(task.input())))
                .onErrorComplete()
                .subscribe();
        awaitHolders("/runs/a", """
                run /runs/a: 4 tasks, 2 done, 1 running, 1 worker
                  ! task 1 waits for a retry after 1 failure
                  works AGE host-7 HOST task 2
                """);
        worker.close().block(SOON);
        awaitHolders("/runs", """
                run /runs/a: 4 tasks, 2 done, 0 workers
                  ! no worker is running
                  ! task 1 waits for a retry after 1 failure
                """);
    }

    @Test
    void finishedRunShowsItsFailures() {
        Tasks<String, Integer> run =
                Tasks.of("/over/a", String.class, Integer.class).attempts(1);
        run.submit(client, List.of("1", "two"))
                .then(run.work(
                        client, Worker.named("w"), task -> Mono.fromCallable(() -> Integer.valueOf(task.input()))))
                .block(SOON);

        assertThat(commands.run("holders", "/over").out())
                .startsWith("run /over/a: 2 tasks, 1 done, 1 failed")
                .containsPattern("! task 1 has failed permanently: .*\"two\"")
                .doesNotContain("no worker");
    }

    @Test
    void runWithoutAQueueIsReadFromItsPages() {
        Tasks.of("/older/a", String.class, Integer.class)
                .submit(client, List.of("1", "2"))
                .block(SOON);
        client.raw()
                .set("/older/a/states/0", "{\"done\":[],\"failed\":{\"0\":\"no disk\"}}".getBytes(UTF_8))
                .block(SOON);
        awaitHolders("/older", """
                run /older/a: 2 tasks, 0 done, 1 failed, 0 workers
                  ! no worker is running
                  ! task 0 has failed permanently: no disk
                """);
    }

    @Test
    void curatorsRecipesAreRecognized() throws Exception {
        try (CuratorFramework curator = CuratorFrameworkFactory.builder()
                .connectString(ensemble.zooKeeperAddress())
                .retryPolicy(new RetryOneTime(100))
                .defaultData("me".getBytes(UTF_8))
                .build()) {
            curator.start();
            new InterProcessMutex(curator, "/cur/mutex").acquire();
            new InterProcessReadWriteLock(curator, "/cur/rw").readLock().acquire();
            new InterProcessReadWriteLock(curator, "/cur/rw").readLock().acquire();
            running.add(DistributedLock.of(LockSpec.exclusive("/cur/rw").heldBy("ours"))
                    .using(client, fence -> Mono.never())
                    .subscribe());
            new InterProcessSemaphoreV2(curator, "/cur/semaphore", 2).acquire(2);
            new SimpleDistributedQueue(curator, "/cur/simple").offer(new byte[1]);
            QueueBuilder<String> queues = QueueBuilder.builder(curator, null, new TextSerializer(), "/cur/queue");
            try (LeaderLatch latch = new LeaderLatch(curator, "/cur/latch", "ann");
                    LeaderSelector selector = new LeaderSelector(curator, "/cur/selector", new LeadUntilClosed());
                    GroupMember member = new GroupMember(curator, "/cur/group", "m1");
                    var plain = queues.buildQueue();
                    var withId = queues.buildIdQueue();
                    var priority = queues.buildPriorityQueue(0);
                    var delay = queues.buildDelayQueue();
                    var discovery = ServiceDiscoveryBuilder.builder(Void.class)
                            .client(curator)
                            .basePath("/cur/services")
                            .build()) {
                latch.start();
                selector.setId("sam");
                selector.start();
                member.start();
                plain.start();
                plain.put("a");
                withId.start();
                withId.put("b", "id");
                priority.start();
                priority.put("c", 7);
                delay.start();
                delay.put("d", Long.MAX_VALUE / 2);
                discovery.start();
                discovery.registerService(org.apache.curator.x.discovery.ServiceInstance.<Void>builder()
                        .name("web")
                        .id("w1")
                        .address("10.0.0.2")
                        .port(80)
                        .build());
                discovery.registerService(org.apache.curator.x.discovery.ServiceInstance.<Void>builder()
                        .name("db")
                        .id("0b1f3c52-7d1e-4b5a-9c3e-abcdef667788")
                        .address("10.0.0.3")
                        .sslPort(5432)
                        .serviceType(ServiceType.PERMANENT)
                        .build());

                awaitHolders("/cur", """
                        group /cur/group: 1 member
                          member AGE m1 HOST
                        election /cur/latch: 1 holder, 0 waiters
                          holds AGE ann HOST
                        lock /cur/mutex: 1 holder, 0 waiters
                          holds AGE me HOST
                        queue /cur/queue: 4 ready; the oldest element is AGE old
                        lock /cur/rw: 2 holders, 1 waiter
                          holds AGE me HOST shared
                          holds AGE me HOST shared
                          waits AGE ours HOST
                        lock /cur/selector: 1 holder, 0 waiters
                          holds AGE sam HOST
                        semaphore /cur/semaphore: 2 holders, 0 waiters
                          holds AGE me HOST
                          holds AGE me HOST
                        service /cur/services/db: 1 instance
                          member AGE 0b1f3c52-7d1e-4b5a-9c3e-abcdef667788 - no session 10.0.0.3:5432
                        service /cur/services/web: 1 instance
                          member AGE w1 HOST 10.0.0.2:80
                        queue /cur/simple: 1 ready; the oldest element is AGE old
                        """);
            }
        }
    }

    @Test
    void readerSeesOnlyWhatTheAclsAllow(@TempDir Path data) throws IOException {
        try (SinglePeerEnsemble secured = new SinglePeerEnsemble(data)) {
            FluxkeeperClient operator = secured.operator();
            CommandLines stranger = new CommandLines(secured.address());
            String token = data.resolve("operator.token").toString();
            assertThat(stranger.run("--token-file", token, "users", "add", "--no-password", "anna")
                            .code())
                    .isZero();
            List<Acl> closed = List.of(new Acl(Acl.ALL, new Identity("user", "anna")));
            for (String lock : List.of("/t/open", "/t/closed/secret", "/t/mixed")) {
                DistributedLock.of(LockSpec.exclusive(lock).heldBy("in" + lock))
                        .acquire(operator)
                        .block(SOON);
            }
            operator.raw().setAcl("/t/closed", closed, -1).block(SOON);
            operator.raw()
                    .setAcl("/t/mixed/" + secured.children("/t/mixed").get(0), closed, -1)
                    .block(SOON);
            operator.raw()
                    .create("/t/mixed/lock-", "second".getBytes(UTF_8), CreateMode.EPHEMERAL_SEQUENTIAL)
                    .block(SOON);

            Run run = stranger.run("holders", "/");
            assertThat(normalized(run.out()).replaceAll("session \\S+", "SESSION"))
                    .isEqualTo("""
                    lock /t/mixed: 2 contenders
                      ! the holder is unknown, because you may not read all contenders
                      queued AGE second unknown SESSION
                      and 1 more
                    lock /t/open: 1 holder, 0 waiters
                      holds AGE in/t/open unknown SESSION
                    """);
            assertThat(run.err()).contains("skipped 2 znodes that you may not read", "the addresses of the clients");
            assertThat(run.code()).isZero();
            assertThat(stranger.run("holders", "-R", "/t/closed").err()).startsWith("fluxkeeper: NO_AUTH");
            assertThat(normalized(
                            stranger.run("--token-file", token, "holders", "/").out()))
                    .contains(
                            "holds AGE in/t/closed/secret HOST", "holds AGE in/t/mixed HOST", "waits AGE second HOST");
        }
    }

    @Test
    void znodesThatOnlyResembleARecipeAreSearchedLikeOthers() {
        for (String path : List.of("/like/run/states", "/like/run/results", "/like/set/workers/x")) {
            client.raw().create(CreateSpec.of(path).withParents()).block(SOON);
        }
        client.raw()
                .create("/like/run/plan", "{\"tasks\":1,\"queue\":\"a//b\"}".getBytes(UTF_8))
                .block(SOON);
        client.raw().set("/like/set/workers", "{broken".getBytes(UTF_8)).block(SOON);
        for (String lock : List.of("/like/leases", "/like/run/results/l", "/like/set/leader")) {
            DistributedLock.of(lock).acquire(client).block(SOON);
        }

        assertThat(commands.run("holders", "/like").out().lines().filter(line -> !line.startsWith(" ")))
                .containsExactly(
                        "lock /like/leases: 1 holder, 0 waiters",
                        "lock /like/run/results/l: 1 holder, 0 waiters",
                        "lock /like/set/leader: 1 holder, 0 waiters");
    }

    @Test
    void longQueuesAreCountedWithoutReadingTheirElements() {
        for (String path :
                List.of("/long/ours/ready/900-0000000000", "/long/ours/later", "/long/ours/claims", "/long/theirs")) {
            client.raw().create(CreateSpec.of(path).withParents()).block(SOON);
        }
        long oldest = client.raw()
                .exists("/long/ours/ready/900-0000000000")
                .block(SOON)
                .ctime();
        await().until(() -> System.currentTimeMillis() > oldest);
        fill("/long/ours/ready/500-", CreateMode.PERSISTENT_SEQUENTIAL, 3_000);
        fill("/long/theirs/queue-", CreateMode.PERSISTENT_SEQUENTIAL, 3_000);
        CountingLister lister = new CountingLister(Integer.MAX_VALUE);

        RecipeSurvey.Report report = survey(lister, "/long", 1 << 20, SOON);

        assertThat(report.recipes())
                .extracting(recipe -> recipe.counts().get("ready"))
                .containsExactly(3_001L, 3_000L);
        assertThat(report.recipes().get(0).oldest()).isEqualTo(oldest);
        assertThat(lister.children).hasValueLessThan(1_100);
    }

    @Test
    void lockMaySpanSeveralPages() throws IOException {
        client.raw().create(CreateSpec.of("/wide/lock").withParents()).block(SOON);
        client.raw()
                .create("/wide/lock/z-lock-", "first".getBytes(UTF_8), CreateMode.EPHEMERAL_SEQUENTIAL)
                .block(SOON);
        fill("/wide/lock/a-lock-", CreateMode.EPHEMERAL_SEQUENTIAL, 1_100);

        JsonNode lock = json("/wide");
        assertThat(lock.get("summary").asText()).isEqualTo("1 holder, 1100 waiters");
        assertThat(lock.at("/participants/0/name").asText()).isEqualTo("first");
        assertThat(lock.get("more").asInt()).isEqualTo(1_081);
    }

    @Test
    void surveyThatReachesALimitKeepsWhatItHasFound() {
        for (String lock : List.of("/cut/a", "/cut/b", "/cut/c")) {
            DistributedLock.of(LockSpec.exclusive(lock).heldBy("x".repeat(100)))
                    .acquire(client)
                    .block(SOON);
        }

        RecipeSurvey.Report full = survey(new CountingLister(Integer.MAX_VALUE), "/cut", 50, SOON);
        assertThat(full.cut()).isEqualTo(RecipeSurvey.Cut.MEMORY);
        assertThat(full.recipes()).hasSize(1);
        RecipeSurvey.Report late = survey(new CountingLister(3), "/cut", 1 << 20, Duration.ofSeconds(2));
        assertThat(late.cut()).isEqualTo(RecipeSurvey.Cut.TIME);
        assertThat(late.recipes()).hasSize(1);
    }

    private static void fill(String prefix, CreateMode mode, int count) {
        Flux.range(0, count)
                .flatMap(i -> client.raw().create(prefix, null, mode))
                .blockLast(SOON);
    }

    private static RecipeSurvey.Report survey(ZnodeLister lister, String path, int characters, Duration time) {
        return new RecipeSurvey(lister, new RecipeSurvey.Limits(100, 10, characters, time, 1), znode -> false)
                .run(ZnodePath.of(path))
                .block(SOON);
    }

    /** Counts the listed children, and stops answering after a number of listings. */
    private static final class CountingLister implements ZnodeLister {
        private final AtomicInteger children = new AtomicInteger();
        private final AtomicInteger answersLeft;

        CountingLister(int answers) {
            answersLeft = new AtomicInteger(answers);
        }

        @Override
        public Mono<ServerReply.Listed> list(ZnodePath parent, String after, int limit, boolean data) {
            return answersLeft.getAndDecrement() <= 0
                    ? Mono.never()
                    : client.raw()
                            .listPage(
                                    ChildrenSpec.of(parent.value()).after(after).pageSize(limit), data)
                            .doOnNext(page -> children.addAndGet(page.children().size()));
        }

        @Override
        public boolean isMissing(Throwable failure) {
            return false;
        }

        @Override
        public boolean isDenied(Throwable failure) {
            return false;
        }
    }

    private static final class TextSerializer implements QueueSerializer<String> {
        @Override
        public byte[] serialize(String item) {
            return item.getBytes(UTF_8);
        }

        @Override
        public String deserialize(byte[] bytes) {
            return new String(bytes, UTF_8);
        }
    }

    private static final class LeadUntilClosed extends LeaderSelectorListenerAdapter {
        @Override
        public void takeLeadership(CuratorFramework curator) throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
