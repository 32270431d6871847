package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.spring.shedlock.FluxkeeperLockProvider;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.zookeeper.curator.ZookeeperCuratorLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests ShedLock's contract, and interoperability with its ZooKeeper provider. The tests advance ShedLock's clock. */
class ShedLockTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    private final LockProvider provider = new FluxkeeperLockProvider(stage.client, "/shedlock");

    @EnableSchedulerLock(defaultLockAtMostFor = "1h")
    static class Report {
        @SchedulerLock(name = "report", lockAtLeastFor = "10m")
        public void write(AtomicInteger reports) {
            reports.incrementAndGet();
        }
    }

    @AfterEach
    void resetTheClock() {
        minutesLater(0);
    }

    private static void minutesLater(int minutes) {
        ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofMinutes(minutes)));
    }

    private static LockConfiguration forAnHour(String name) {
        return new LockConfiguration(ClockProvider.now(), name, Duration.ofHours(1), Duration.ZERO);
    }

    @Test
    void annotatedMethodUsesTheDefaultProviderAndHonorsLockAtLeastFor() {
        Report report = stage.start(Report.class).getBean(Report.class);
        AtomicInteger reports = new AtomicInteger();

        report.write(reports);
        report.write(reports);
        assertThat(reports).hasValue(1);
        minutesLater(15);
        report.write(reports);
        assertThat(reports).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aJobOnAVirtualThreadUnlocksAtShutdown(boolean endsByItself) {
        String name = "shutdown-" + endsByItself;
        ConfigurableApplicationContext application =
                stage.start(Report.class, "fluxkeeper.shutdown-timeout=" + (endsByItself ? "1m" : "500ms"));
        LockProvider own = application.getBean(LockProvider.class);
        Mono<Void> closing = application.getBean(FluxkeeperClient.class).closing();
        CompletableFuture<Void> locked = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> {
            SimpleLock lock = own.lock(forAnHour(name)).orElseThrow();
            locked.complete(null);
            try {
                (endsByItself ? closing.then(Mono.delay(Duration.ofMillis(500))) : Mono.never()).block();
            } finally {
                lock.unlock();
            }
        });
        assertThat(locked).succeedsWithin(SOON);

        application.close();

        eventually(() -> provider.lock(forAnHour(name))
                .orElseGet(() -> fail("the lock has stayed"))
                .unlock());
    }

    @Test
    void interruptedJobUnlocks() {
        SimpleLock held = provider.lock(forAnHour("interrupted")).orElseThrow();

        Thread.currentThread().interrupt();
        held.unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(provider.lock(forAnHour("interrupted"))).isPresent();
    }

    @Test
    void oneOfManyGetsTheLock() {
        for (int round = 0; round < 10; round++) {
            List<SimpleLock> holders = Flux.range(0, 8)
                    .flatMap(each -> Mono.fromCallable(
                                    () -> provider.lock(forAnHour("race")).orElse(null))
                            .subscribeOn(Schedulers.boundedElastic()))
                    .collectList()
                    .block();
            assertThat(holders).hasSize(1);
            holders.get(0).unlock();
        }
    }

    @Test
    void expiredHolderDoesNotReleaseItsSuccessorsLock() {
        SimpleLock late = provider.lock(forAnHour("late")).orElseThrow();
        minutesLater(65);
        assertThat(provider.lock(forAnHour("late"))).isPresent();

        late.unlock();

        assertThat(provider.lock(forAnHour("late"))).isEmpty();
    }

    @Test
    void aLockIsExtendedOnlyWhileItIsHeld() {
        SimpleLock longer = provider.lock(forAnHour("long"))
                .orElseThrow()
                .extend(Duration.ofHours(2), Duration.ZERO)
                .orElseThrow();

        minutesLater(65);
        assertThat(provider.lock(forAnHour("long"))).isEmpty();
        minutesLater(125);
        assertThat(longer.extend(Duration.ofHours(1), Duration.ZERO)).isEmpty();
    }

    /** Both providers use their default path. */
    @Test
    void locksAreMutuallyExclusiveWithShedLocksZooKeeperProvider() {
        LockProvider ours = stage.start().getBean(LockProvider.class);
        try (CuratorFramework curator = stage.curator()) {
            LockProvider theirs = new ZookeeperCuratorLockProvider(curator);

            takeTurns("ours-first", ours, theirs);
            takeTurns("theirs-first", theirs, ours);
        }
    }

    private static void takeTurns(String name, LockProvider first, LockProvider second) {
        minutesLater(0);
        SimpleLock held = first.lock(forAnHour(name)).orElseThrow();
        assertThat(second.lock(forAnHour(name))).as("while it is held").isEmpty();
        held.unlock();
        minutesLater(1);
        assertThat(second.lock(forAnHour(name))).as("once it is given back").isPresent();
        minutesLater(55);
        assertThat(first.lock(forAnHour(name))).as("before its time is over").isEmpty();
        minutesLater(65);
        assertThat(first.lock(forAnHour(name))).as("after its time").isPresent();
    }

    @Test
    void lockIsAZnodeHoldingItsExpiryTime() {
        stage.put("/shedlock/shared", "2999-01-01T00:00:00.000Z");
        assertThat(provider.lock(forAnHour("shared"))).isEmpty();

        stage.put("/shedlock/shared", "2001-01-01T00:00:00.000Z");
        LockConfiguration wanted = forAnHour("shared");
        assertThat(provider.lock(wanted)).isPresent();
        assertThat(Instant.parse(
                        stage.client.raw().get("/shedlock/shared").block().text()))
                .isEqualTo(wanted.getLockAtMostUntil());

        stage.put("/shedlock/shared", "soon");
        assertThatThrownBy(() -> provider.lock(wanted)).hasMessageContaining("/shedlock/shared is not a ShedLock lock");
    }

    @Test
    void aNameWithASlashKeepsItsPathAndBlocksNoOtherName() {
        assertThat(provider.lock(forAnHour("acme/report"))).isPresent();
        assertThat(stage.client.at("/shedlock/acme/report").exists().block()).isTrue();

        SimpleLock outer = provider.lock(forAnHour("acme")).orElseThrow();
        assertThat(provider.lock(forAnHour("acme"))).isEmpty();
        outer.unlock();
        assertThat(provider.lock(forAnHour("acme/report"))).isEmpty();
    }

    @Test
    void readAndCreateOnTheParentSuffice() {
        List<Acl> acl = List.of(new Acl(Acl.READ | Acl.CREATE, Acl.OPEN.identity()));
        stage.client.at("/restricted").create("", spec -> spec.acl(acl)).block();
        LockProvider restricted = new FluxkeeperLockProvider(stage.client, "/restricted");
        restricted.lock(forAnHour("job")).orElseThrow().unlock();
        assertThat(restricted.lock(forAnHour("job"))).isPresent();
    }
}
