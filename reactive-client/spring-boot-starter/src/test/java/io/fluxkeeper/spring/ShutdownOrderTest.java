package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.spring.leader.LeaderOnly;
import io.fluxkeeper.spring.leader.Leadership;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.reactivestreams.Publisher;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Stops an application that has a lock, an election, a queue, a run of tasks and an open stream, at every stage of each. */
@Tag("slow")
class ShutdownOrderTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    private static final DistributedLock LOCK = DistributedLock.of("/lock");
    private static final DistributedLock ELECTION = DistributedLock.of("/leaders/shop/default");

    /** Makes work end later than a shutdown that does not wait for it. */
    private static final Duration LATE = Duration.ofMillis(300);

    /** What the work is doing when the shutdown begins. */
    enum Doing {
        WAITING,
        /** It ends within its grace period. */
        FINISHING,
        /** It ends only when it is cancelled, and is slow to stop. */
        OUTLASTING,
        /** Its subscriber has already cancelled it. */
        STOPPING
    }

    /** A bean that all work needs. */
    static final class Database implements AutoCloseable {
        final List<String> events = new CopyOnWriteArrayList<>();
        private final FluxkeeperClient client;
        volatile Runnable whileClosing = () -> {};

        Database(FluxkeeperClient client) {
            this.client = client;
        }

        @Override
        public void close() {
            events.add("database closes");
            whileClosing.run();
            DistributedLock.of("/farewell")
                    .using(client, fence -> client.at("/").get())
                    .blockLast(SOON);
            events.add("database has used a lock");
        }
    }

    static class Jobs {
        @LeaderOnly
        Mono<?> once(Mono<?> work) {
            return work;
        }

        @LeaderOnly
        Flux<?> stream(Mono<?> work) {
            return work.flux();
        }
    }

    @RestController
    @Import({Database.class, Jobs.class, GatewayTest.Service.class})
    static class Events {
        private final FluxkeeperClient client;

        Events(FluxkeeperClient client) {
            this.client = client;
        }

        @GetMapping(path = "/events", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
        Flux<String> events() {
            return Flux.just("first").concatWith(Mono.never()).takeUntilOther(client.closing());
        }
    }

    private final List<String> expected = new ArrayList<>();
    private ConfigurableApplicationContext application;
    private FluxkeeperClient client;
    private List<String> events;

    private void use(ConfigurableApplicationContext started) {
        application = started;
        client = started.getBean(FluxkeeperClient.class);
        events = started.getBean(Database.class).events;
    }

    private Mono<Integer> work(String name, Doing doing) {
        Mono<Long> late = client.closing().then(Mono.delay(LATE));
        if (doing != Doing.OUTLASTING && doing != Doing.STOPPING) {
            return late.doFirst(() -> events.add(name + " begins"))
                    .doOnNext(now -> events.add(name + " writes"))
                    .thenReturn(1);
        }
        return Work.blocking(() -> {
            try {
                events.add(name + " begins");
                new CountDownLatch(1).await();
            } catch (InterruptedException cancelled) {
                late.block();
                events.add(name + " writes");
            }
            return 1;
        });
    }

    private void start(String name, Doing doing, Publisher<?> recipe) {
        Disposable running = Flux.from(recipe).onErrorComplete().subscribe();
        if (doing != Doing.WAITING) {
            expected.addAll(List.of(name + " begins", name + " writes"));
            eventually(() -> assertThat(events).contains(name + " begins"));
        }
        if (doing == Doing.STOPPING) {
            running.dispose();
        }
    }

    private static Worker worker(Doing doing) {
        return Worker.named("a").grace(doing == Doing.FINISHING ? SOON : Duration.ofMillis(1));
    }

    private static void awaitLine(DistributedLock lock, int length) {
        eventually(() -> assertThat(lock.line(stage.client).blockFirst()).hasSize(length));
    }

    private CompletableFuture<Long> openStream() {
        URI uri = URI.create(
                "http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port") + "/events");
        Stream<String> lines = HttpClient.newHttpClient()
                .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofLines())
                .join()
                .body();
        return CompletableFuture.supplyAsync(lines::count, read -> new Thread(read).start());
    }

    private void close() {
        assertThat(CompletableFuture.runAsync(application::close, work -> new Thread(work).start()))
                .succeedsWithin(SOON);
    }

    @ParameterizedTest
    @CsvSource({
        "WAITING, FINISHING, OUTLASTING, STOPPING",
        "FINISHING, OUTLASTING, STOPPING, WAITING",
        "OUTLASTING, STOPPING, WAITING, FINISHING",
        "STOPPING, WAITING, FINISHING, OUTLASTING"
    })
    void allWorkHasStoppedBeforeABeanIsDestroyed(Doing lock, Doing election, Doing job, Doing task) {
        SharedQueue<Integer> queue = SharedQueue.of("/queue-" + job, Integer.class);
        Tasks<Integer, Integer> run = Tasks.of("/run-" + task, Integer.class, Integer.class);
        Mono<?> put = queue.put(stage.client, 1);
        Mono<?> submit = run.submit(stage.client, List.of(1));
        List<Mono<?>> offers = new ArrayList<>();
        for (DistributedLock held : List.of(LOCK, ELECTION)) {
            if ((held == LOCK ? lock : election) == Doing.WAITING) {
                Lease lease = held.acquire(stage.client).block(SOON);
                offers.add(lease.release());
            }
        }
        offers.add(job == Doing.WAITING ? put : Mono.justOrEmpty(put.block(SOON)));
        offers.add(task == Doing.WAITING ? submit : Mono.justOrEmpty(submit.block(SOON)));
        use(stage.start(
                Events.class,
                "spring.main.web-application-type=reactive",
                "server.shutdown=graceful",
                "spring.lifecycle.timeout-per-shutdown-phase=10m"));
        Leadership leadership = application.getBean(Leadership.class);
        Jobs jobs = application.getBean(Jobs.class);
        awaitLine(ELECTION, election == Doing.WAITING ? 2 : 1);
        eventually(() -> assertThat(leadership.isLeader()).isEqualTo(election != Doing.WAITING));

        Mono<Integer> locked = work("lock", lock);
        Mono<Integer> led = work("election", election);
        start(
                "lock",
                lock,
                lock == Doing.FINISHING ? LOCK.withLock(client, fence -> locked) : LOCK.using(client, fence -> locked));
        start("election", election, election == Doing.FINISHING ? jobs.once(led) : jobs.stream(led));
        start("job", job, queue.process(client, worker(job), taken -> work("job", job)));
        start("task", task, run.work(client, worker(task), taken -> work("task", task)));
        awaitLine(LOCK, lock == Doing.WAITING ? 2 : 1);
        CompletableFuture<Long> stream = openStream();
        // What was waiting is offered its lock or job while the beans are being destroyed.
        application.getBean(Database.class).whileClosing =
                () -> Mono.when(offers).then(Mono.delay(LATE)).block(SOON);

        close();

        assertThat(stream).succeedsWithin(SOON);
        assertThat(events).endsWith("database closes", "database has used a lock");
        assertThat(events.subList(0, events.size() - 2)).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(LOCK.line(stage.client).blockFirst()).isEmpty();
        assertThat(ELECTION.line(stage.client).blockFirst()).isEmpty();
        assertThat(queue.size(stage.client).block()).isEqualTo(job == Doing.FINISHING ? 0 : 1);
        assertThat(run.progress(stage.client).blockFirst().done()).isEqualTo(task == Doing.FINISHING ? 1 : 0);
    }

    @Test
    void theShutdownTimeoutDoesNotShortenAGracePeriod() {
        use(stage.start(Database.class, "fluxkeeper.shutdown-timeout=50ms"));
        SharedQueue<Integer> queue = SharedQueue.of("/slow", Integer.class);
        queue.put(stage.client, 1).block(SOON);
        start(
                "job",
                Doing.FINISHING,
                queue.process(client, worker(Doing.FINISHING), taken -> work("job", Doing.FINISHING)));

        close();

        assertThat(events).startsWith("job begins", "job writes", "database closes");
        assertThat(queue.size(stage.client).block()).isZero();
    }

    @Test
    void partitionsAreHandedOverWithoutWaitingForTheBeans() {
        use(stage.start(Database.class));
        Partitions partitions = Partitions.of("/partitions", 1);
        start(
                "partition",
                Doing.OUTLASTING,
                partitions.work(client, Worker.named("a"), held -> work("partition", Doing.OUTLASTING)));
        CompletableFuture<Integer> successor = partitions
                .work(stage.client, Worker.named("b"), held -> Mono.just(held.partition()))
                .next()
                .toFuture();
        application.getBean(Database.class).whileClosing = successor::join;

        close();

        assertThat(events).startsWith("partition begins", "partition writes", "database closes");
    }

    @Test
    void destroyMethodsKeepTheClientWhileWorkIsOverdueAndAnOverdueJobIsNotCommitted() {
        use(stage.start(Database.class, "fluxkeeper.shutdown-timeout=1s"));
        SharedQueue<Integer> queue = SharedQueue.of("/overdue", Integer.class);
        queue.put(stage.client, 1).block(SOON);
        CompletableFuture<Integer> mayEnd = new CompletableFuture<>();
        CompletableFuture<Integer> ended = new CompletableFuture<>();
        Mono<Boolean> deaf = Work.blocking(() -> events.add("job begins") && ended.complete(mayEnd.join()));
        start("job", Doing.OUTLASTING, queue.process(client, worker(Doing.OUTLASTING), taken -> deaf));
        application.getBean(Database.class).whileClosing = () -> {
            mayEnd.complete(1);
            ended.join();
        };

        close();

        assertThat(events).containsExactly("job begins", "database closes", "database has used a lock");
        assertThat(queue.size(stage.client).block()).isOne();
    }

    @Test
    void aRetryDoesNotRestartWorkThatTheShutdownHasStopped() {
        use(stage.start(Database.class));
        DistributedLock busy = DistributedLock.of("/busy");
        Lease lease = busy.acquire(stage.client).block(SOON);
        CompletableFuture<Void> streams = Mono.whenDelayError(
                        LOCK.using(client, fence -> work("lock", Doing.OUTLASTING))
                                .retry(2),
                        Election.of("/retried")
                                .lead(client, term -> work("election", Doing.OUTLASTING))
                                .retry(2),
                        busy.withLock(client, fence -> work("waiter", Doing.FINISHING))
                                .retry(2))
                .onErrorComplete()
                .toFuture();
        eventually(() -> assertThat(events).hasSize(2));
        awaitLine(busy, 2);
        application.getBean(Database.class).whileClosing = () -> {
            lease.close();
            streams.copy().orTimeout(SOON.toSeconds() / 4, TimeUnit.SECONDS).join();
        };

        close();

        assertThat(events).hasSize(6).endsWith("database closes", "database has used a lock");
    }

    @Test
    void aFailedStartStopsTheWorkBeforeABeanIsDestroyed() {
        SharedQueue<Integer> queue = SharedQueue.of("/failed-start", Integer.class);
        queue.put(stage.client, 1).block(SOON);
        GenericApplicationContext context = contextWithStarter();
        context.registerBean("database", Database.class, () -> {
            client = context.getBean(FluxkeeperClient.class);
            Database database = new Database(client);
            events = database.events;
            start(
                    "job",
                    Doing.FINISHING,
                    queue.process(client, worker(Doing.FINISHING), taken -> work("job", Doing.FINISHING)));
            return database;
        });
        context.registerBean("broken", Object.class, () -> {
            throw new IllegalStateException("the port is in use");
        });

        assertThatThrownBy(context::refresh).hasRootCauseMessage("the port is in use");

        assertThat(events).containsExactly("job begins", "job writes", "database closes", "database has used a lock");
    }

    @Test
    void destroyingOneBeanBeginsNoShutdown() {
        use(stage.start(Database.class));
        CompletableFuture<Void> closing = client.closing().toFuture();

        ((DefaultSingletonBeanRegistry) application.getBeanFactory())
                .destroySingleton(application.getBeanNamesForType(Database.class)[0]);

        assertThat(events).contains("database closes");
        assertThat(closing).isNotDone();
    }

    @ParameterizedTest
    @CsvSource({"'', false", "(inferred), true"})
    void onlyAClientThatTheContextClosesIsShutDown(String destroyMethod, boolean shutDown) {
        FluxkeeperClient own =
                FluxkeeperClient.builder().addresses(stage.address()).connect().block(SOON);
        CompletableFuture<Void> closing = own.closing().toFuture();
        AtomicBoolean begunBeforeTheBeans = new AtomicBoolean();
        GenericApplicationContext context = contextWithStarter();
        context.registerBean(FluxkeeperClient.class, () -> own, bean -> bean.setDestroyMethodName(destroyMethod));
        context.registerBean(DisposableBean.class, () -> () -> begunBeforeTheBeans.set(closing.isDone()));
        context.refresh();

        context.close();

        own.close().block(SOON);
        assertThat(begunBeforeTheBeans.get()).isEqualTo(shutDown);
    }

    @ParameterizedTest
    @CsvSource({"'', false, false", "(inferred), false, true", ", false, true", ", true, true"})
    void theClientOfAConnectionThatTheContextClosesIsShutDown(
            String destroyMethod, boolean startFails, boolean shutDown) {
        try (FluxkeeperConnection own =
                FluxkeeperClient.builder().addresses(stage.address()).open()) {
            client = own.client();
            events = new CopyOnWriteArrayList<>();
            SharedQueue<Integer> queue = SharedQueue.of("/connection-" + destroyMethod + startFails, Integer.class);
            queue.put(client, 1).block(SOON);
            start(
                    "job",
                    Doing.FINISHING,
                    queue.process(client, worker(Doing.FINISHING), taken -> work("job", Doing.FINISHING)));
            GenericApplicationContext context = contextWithStarter();
            context.registerBean(
                    FluxkeeperConnection.class, () -> own, bean -> bean.setDestroyMethodName(destroyMethod));
            context.registerBean(DisposableBean.class, () -> () -> events.add("bean closes"));

            if (startFails) {
                context.registerBean("broken", Object.class, () -> {
                    throw new IllegalStateException("the port is in use");
                });
                assertThatThrownBy(context::refresh).hasRootCauseMessage("the port is in use");
            } else {
                context.refresh();
                context.close();
            }

            assertThat(events).startsWith("job begins", shutDown ? "job writes" : "bean closes");
        }
    }

    private static GenericApplicationContext contextWithStarter() {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("fluxkeeper.addresses=" + stage.address(), "fluxkeeper.shutdown-timeout=" + SOON)
                .applyTo(context);
        context.register(ClientOnly.class);
        return context;
    }

    @ImportAutoConfiguration(FluxkeeperAutoConfiguration.class)
    static class ClientOnly {}
}
