package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.spring.leader.LeaderOnly;
import io.fluxkeeper.spring.leader.LeadershipChangedEvent;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests which instance runs a leader-only method, and when the method is stopped. */
class LeaderOnlyTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    static class Jobs {
        private final List<Boolean> changes = new CopyOnWriteArrayList<>();

        @LeaderOnly
        void run(Runnable work) {
            work.run();
        }

        @LeaderOnly
        Mono<String> subscribe(Mono<String> work) {
            return work;
        }

        @EventListener
        void onChange(LeadershipChangedEvent event) {
            changes.add(event.leading());
        }

        List<Boolean> changes() {
            return changes;
        }
    }

    @EnableScheduling
    static class Clock {
        private final AtomicInteger ticks = new AtomicInteger();

        @LeaderOnly("${office}")
        @Scheduled(fixedDelay = 10)
        Flux<Integer> tick() {
            return Flux.just(ticks.incrementAndGet());
        }

        int ticks() {
            return ticks.get();
        }
    }

    static class CallsItself {
        @Autowired
        private ObjectProvider<CallsItself> proxy;

        @LeaderOnly
        void run() {}

        void directly() {
            run();
        }

        void throughALambdaAndAHelper() {
            Mono.fromRunnable(() -> helper()).subscribe();
        }

        private void helper() {
            run();
        }

        @LeaderOnly
        void guardedCaller() {
            helper();
        }

        void throughTheProxy() {
            proxy.getObject().run();
        }
    }

    static class FinalMethod {
        @LeaderOnly
        final void run() {}
    }

    static class WithResult {
        @LeaderOnly
        int run() {
            return 1;
        }
    }

    private static boolean runs(ApplicationContext instance) {
        AtomicBoolean ran = new AtomicBoolean();
        instance.getBean(Jobs.class).run(() -> ran.set(true));
        return ran.get();
    }

    private static ConfigurableApplicationContext leader() {
        ConfigurableApplicationContext instance = stage.start(Jobs.class);
        eventually(() -> assertThat(runs(instance)).isTrue());
        return instance;
    }

    private static List<String> candidates(String office) {
        return Election.of("/leaders/shop/" + office).candidates(stage.client).blockFirst().stream()
                .map(Contender::name)
                .toList();
    }

    /** Returns once the work has started. The future reports whether its thread was left interrupted. */
    private static CompletableFuture<Boolean> workUntilInterrupted(Jobs jobs, Runnable afterwards) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        Runnable work = () -> {
            begun.complete(null);
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            afterwards.run();
        };
        CompletableFuture<Boolean> over = Mono.fromRunnable(() -> jobs.run(work))
                .then(Mono.fromSupplier(Thread::interrupted))
                .subscribeOn(Schedulers.boundedElastic())
                .toFuture();
        assertThat(begun).succeedsWithin(SOON);
        return over;
    }

    @Test
    void stoppingLeaderReleasesLeadershipAfterItsTaskReturns() {
        ConfigurableApplicationContext first = leader();
        ApplicationContext second = stage.start(Jobs.class);
        Mono<String> askedEarly = second.getBean(Jobs.class).subscribe(Mono.just("done"));
        eventually(() -> assertThat(candidates("default")).hasSize(2));
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        CompletableFuture<Void> tidied = new CompletableFuture<>();
        CompletableFuture<Boolean> work = workUntilInterrupted(first.getBean(Jobs.class), () -> {
            interrupted.complete(null);
            tidied.join();
        });

        CompletableFuture<Void> closed = CompletableFuture.runAsync(first::close);
        assertThat(interrupted).succeedsWithin(SOON);
        stage.put("/meanwhile", "");
        assertThat(candidates("default")).hasSize(2);
        assertThat(runs(second)).isFalse();
        assertThat(askedEarly.block()).isNull();
        tidied.complete(null);

        assertThat(CompletableFuture.allOf(work, closed)).succeedsWithin(SOON);
        eventually(() -> assertThat(askedEarly.block()).isEqualTo("done"));
    }

    @Test
    void losingLeadershipCancelsTheTaskAndTheNextTermRestartsIt() {
        ApplicationContext instance = leader();
        Jobs jobs = instance.getBean(Jobs.class);
        AtomicBoolean cancelled = new AtomicBoolean();
        CompletableFuture<Boolean> blocking = workUntilInterrupted(jobs, () -> {});
        CompletableFuture<String> reactive = jobs.subscribe(Mono.<String>never().doOnCancel(() -> cancelled.set(true)))
                .onErrorReturn(CancellationException.class, "deposed")
                .toFuture();

        stage.client.raw().deleteSubtree("/leaders/shop/default").blockLast();

        assertThat(blocking).succeedsWithin(SOON).isEqualTo(false);
        assertThat(reactive).succeedsWithin(SOON).isEqualTo("deposed");
        assertThat(cancelled).isTrue();
        eventually(() -> assertThat(jobs.changes()).containsExactly(true, false, true));
        assertThat(runs(instance)).isTrue();
    }

    @Test
    void theLossOfLeadershipIsAnnouncedWhileTheApplicationsBlockingCallsFillThePool() {
        Jobs jobs = leader().getBean(Jobs.class);
        eventually(() -> assertThat(jobs.changes()).containsExactly(true));
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        for (int i = 0; i < 3 * Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE; i++) {
            Schedulers.boundedElastic().schedule(mayReturn::join);
        }
        try {
            stage.client.raw().deleteSubtree("/leaders/shop/default").blockLast();

            eventually(() -> assertThat(jobs.changes()).startsWith(true, false));
        } finally {
            mayReturn.complete(null);
        }
    }

    @Test
    void scheduledMethodRunsOnlyOnTheElectionLeader() {
        ConfigurableApplicationContext first = stage.start(Clock.class, "office=clock");
        Clock leading = first.getBean(Clock.class);
        eventually(() -> assertThat(leading.ticks()).isPositive());
        Clock waiting = stage.start(Clock.class, "office=clock").getBean(Clock.class);
        eventually(() -> assertThat(candidates("clock")).hasSize(2));
        int before = leading.ticks();
        eventually(() -> assertThat(leading.ticks()).isGreaterThan(before + 3));
        assertThat(waiting.ticks()).isZero();

        first.close();

        eventually(() -> assertThat(waiting.ticks()).isPositive());
    }

    @Test
    void aPausedApplicationLeadsAgainWhenItResumes() {
        ConfigurableApplicationContext instance = leader();

        instance.stop();
        assertThat(runs(instance)).isFalse();
        instance.start();

        eventually(() -> assertThat(runs(instance)).isTrue());
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void startupNamesTheMethodsThatBypassTheGuard(CapturedOutput output) {
        stage.start(CallsItself.class, "logging.level.io.fluxkeeper.spring=warn");

        assertThat(output.getAll().lines().filter(line -> line.contains("runs on every instance")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("CallsItself.directly calls"),
                        line -> assertThat(line).contains("CallsItself.throughALambdaAndAHelper calls"));
    }

    @Test
    void methodDoesNotRunWhenFluxkeeperIsDisabled() {
        assertThat(runs(stage.start(Jobs.class, "fluxkeeper.enabled=false"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(classes = {FinalMethod.class, WithResult.class})
    void methodThatCannotBeGuardedFailsStartup(Class<?> bean) {
        assertThatThrownBy(() -> stage.start(bean))
                .rootCause()
                .hasMessageContaining("cannot be applied to " + bean.getName() + ".run");
    }
}
