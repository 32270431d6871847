package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.spring.leader.LeaderOnly;
import io.fluxkeeper.spring.leader.Leadership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Work that Spring waits for at shutdown keeps its lock or leadership. */
@Tag("slow")
class WorkAtShutdownTest {
    /** How long a test watches for something that must not happen. */
    private static final Duration BRIEF_WAIT = Duration.ofSeconds(1);

    @RegisterExtension
    static final Stage stage = new Stage();

    private static final String LOCK = "/SpringIntegration-LockRegistry/job";
    private static final String AWAIT = "spring.task.execution.shutdown.await-termination";

    /** The executor is created before the client, so Spring would destroy it afterwards. */
    @ImportAutoConfiguration(TaskExecutionAutoConfiguration.class)
    record Application(ThreadPoolTaskExecutor executor) {}

    private static void assertKeptDuringShutdown(
            ConfigurableApplicationContext application, Executor executor, String path, Consumer<Runnable> guarded) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        CompletableFuture<Void> job = CompletableFuture.runAsync(
                () -> guarded.accept(() -> {
                    begun.complete(null);
                    mayEnd.join();
                }),
                executor);
        assertThat(begun).succeedsWithin(SOON);
        CompletableFuture<Void> successor = DistributedLock.of(path)
                .using(stage.client, fence -> Mono.empty())
                .then()
                .toFuture();

        CompletableFuture<Void> closed =
                CompletableFuture.runAsync(application::close, work -> new Thread(work).start());
        try {
            assertThat(successor).failsWithin(BRIEF_WAIT).withThrowableOfType(TimeoutException.class);
        } finally {
            mayEnd.complete(null);
        }
        assertThat(CompletableFuture.allOf(job, successor, closed)).succeedsWithin(SOON);
    }

    private static Consumer<Runnable> underLock(ConfigurableApplicationContext application) {
        Lock lock = application.getBean(LockRegistry.class).obtain("job");
        FluxkeeperClient client = application.getBean(FluxkeeperClient.class);
        return work -> {
            lock.lock();
            try {
                work.run();
                client.at("/result").put(1).block();
            } finally {
                lock.unlock();
            }
        };
    }

    @Test
    void anAwaitedJobKeepsItsLease() {
        ConfigurableApplicationContext application =
                stage.start(Application.class, AWAIT + "=true", AWAIT + "-period=1m");
        FluxkeeperClient client = application.getBean(FluxkeeperClient.class);

        assertKeptDuringShutdown(
                application, application.getBean(Application.class).executor(), LOCK, work -> {
                    try (Lease lease = DistributedLock.of(LOCK).acquire(client).block()) {
                        work.run();
                    }
                });
    }

    @Test
    void theWorkOfAnAwaitedJobIsNotCancelled() {
        ConfigurableApplicationContext application =
                stage.start(Application.class, AWAIT + "=true", AWAIT + "-period=1m");
        FluxkeeperClient client = application.getBean(FluxkeeperClient.class);

        assertKeptDuringShutdown(
                application,
                application.getBean(Application.class).executor(),
                LOCK,
                work -> DistributedLock.of(LOCK)
                        .using(client, fence -> Work.blocking(() -> work.run()))
                        .blockLast());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anyThreadKeepsItsRegistryLock(boolean managed) {
        ConfigurableApplicationContext application =
                stage.start(Application.class, AWAIT + "=true", AWAIT + "-period=1m");
        Executor executor =
                managed ? application.getBean(Application.class).executor() : work -> new Thread(work).start();

        assertKeptDuringShutdown(application, executor, LOCK, underLock(application));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aJobThatHasCheckedItsLeadershipKeepsIt(boolean awaitTermination) {
        ConfigurableApplicationContext application =
                stage.start(Application.class, AWAIT + "=" + awaitTermination, AWAIT + "-period=1m");
        Leadership leadership = application.getBean(Leadership.class);
        leadership.standFor("default");
        eventually(() -> assertThat(leadership.isLeader()).isTrue());

        assertKeptDuringShutdown(
                application, application.getBean(Application.class).executor(), "/leaders/shop/default", Runnable::run);
    }

    static class Guarded {
        @LeaderOnly
        void run() {
            // only joins the election
        }

        @LeaderOnly
        Flux<Integer> stream(Flux<Integer> work) {
            return work;
        }
    }

    @ImportAutoConfiguration(TaskExecutionAutoConfiguration.class)
    @Import(Guarded.class)
    record Candidate(ThreadPoolTaskExecutor executor) {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void checkingTheLeadershipOutsideAGuardedMethodKeepsItWithoutStandFor(boolean byTerm) {
        ConfigurableApplicationContext application = stage.start(Candidate.class);
        Leadership leadership = application.getBean(Leadership.class);
        eventually(() -> assertThat(byTerm ? leadership.term("default").isPresent() : leadership.isLeader())
                .isTrue());

        assertKeptDuringShutdown(
                application, application.getBean(Candidate.class).executor(), "/leaders/shop/default", Runnable::run);
    }

    private static ConfigurableApplicationContext startLeader() {
        ConfigurableApplicationContext application = stage.start(Candidate.class);
        eventually(() ->
                assertThat(application.getBean(Leadership.class).officesLed()).isNotEmpty());
        return application;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readingTheTermBesideAGuardedStreamKeepsTheLeadership(boolean inItsSubscriber) {
        ConfigurableApplicationContext application = startLeader();
        Leadership leadership = application.getBean(Leadership.class);
        application.getBean(Guarded.class).stream(Flux.just(1).concatWith(Mono.never()))
                .filter(first -> inItsSubscriber)
                .onErrorComplete()
                .subscribe(first -> leadership.term("default"));
        if (!inItsSubscriber) {
            assertThat(leadership.term("default")).isPresent();
        }

        assertKeptDuringShutdown(
                application, application.getBean(Candidate.class).executor(), "/leaders/shop/default", Runnable::run);
    }

    @Test
    void aGuardedStreamKeepsTheLeadershipUntilItsBlockingCallHasReturned() {
        ConfigurableApplicationContext application = startLeader();
        Guarded guarded = application.getBean(Guarded.class);
        Executor afterPublishOn = job -> guarded.stream(Flux.just(1)
                        .hide()
                        .publishOn(Schedulers.boundedElastic())
                        .doOnNext(_ -> job.run()))
                .onErrorComplete()
                .subscribe();

        assertKeptDuringShutdown(application, afterPublishOn, "/leaders/shop/default", Runnable::run);
    }

    @Test
    void aThreadKeepsItsRegistryLockBeyondTheShutdownTimeout() {
        ConfigurableApplicationContext application =
                stage.start(Application.class, "fluxkeeper.shutdown-timeout=100ms");

        assertKeptDuringShutdown(application, work -> new Thread(work).start(), LOCK, underLock(application));
    }

    @Test
    void onErrorContinueDoesNotReachAGuardedMethod() {
        Flux<Integer> guarded =
                startLeader().getBean(Guarded.class).stream(Flux.just(0, 1).map(n -> 1 / n));

        assertThat(guarded.onErrorContinue((failure, value) -> {}).then().toFuture())
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(ArithmeticException.class);
    }

    @Test
    void aJobThatOutlastsTheDrainIsStillCleanedUpAndGivenBack() {
        ConfigurableApplicationContext application = stage.start(Application.class, "fluxkeeper.shutdown-timeout=2s");
        FluxkeeperClient client = application.getBean(FluxkeeperClient.class);
        SharedQueue<Integer> queue = SharedQueue.of("/long-jobs", Integer.class);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> cleaned = new CompletableFuture<>();
        Mono<Object> job = Work.withCleanup(
                Mono.never().doFirst(() -> begun.complete(null)), Mono.fromRunnable(() -> cleaned.complete(null)));
        queue.put(client, 1)
                .thenMany(queue.process(client, Worker.named("a").grace(Duration.ofSeconds(1)), taken -> job))
                .onErrorComplete()
                .subscribe();
        assertThat(begun).succeedsWithin(SOON);

        application.close();

        assertThat(cleaned).isDone();
        assertThat(queue.consume(stage.client, 1, Mono::just).blockFirst(SOON)).isOne();
    }

    /** A bean that jobs need, and that takes a while to close. */
    static final class Database implements AutoCloseable {
        volatile boolean closed;

        Database(FluxkeeperClient closedLater) {}

        @Override
        public void close() {
            closed = true;
            Mono.delay(Duration.ofSeconds(1)).block();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void consumersPauseBeforeTheirBeansCloseAndLoseNoAttempts(boolean failingFromTheStartOfShutdown) {
        ConfigurableApplicationContext application = stage.start(Database.class);
        Database database = application.getBean(Database.class);
        AtomicBoolean failing = new AtomicBoolean();
        application.addApplicationListener(event -> {
            if (event instanceof ContextClosedEvent) {
                failing.set(failingFromTheStartOfShutdown); // as Spring's executors do
            }
        });
        SharedQueue<Integer> queue = SharedQueue.of("/jobs-" + failingFromTheStartOfShutdown, Integer.class)
                .attempts(1);
        AtomicInteger late = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        Mono<Long> job = Mono.delay(Duration.ofMillis(200)).doOnNext(now -> {
            late.addAndGet(database.closed ? 1 : 0);
            if (database.closed || failing.get()) {
                throw new IllegalStateException("closed");
            }
        });
        Flux.range(0, 100).flatMap(n -> queue.put(stage.client, n)).blockLast();
        queue.process(application.getBean(FluxkeeperClient.class), 4, taken -> job)
                .onErrorComplete()
                .subscribe(result -> done.incrementAndGet());
        eventually(() -> assertThat(done).hasPositiveValue());
        application.close();
        assertThat(queue.failed(stage.client).count().block()).isZero();
        assertThat(late).hasValue(0);
        assertThat(queue.size(stage.client).block()).isEqualTo(100 - done.get());
    }
}
