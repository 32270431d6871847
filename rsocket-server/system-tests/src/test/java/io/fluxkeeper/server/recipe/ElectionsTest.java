package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.leader.Term;
import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.client.recipe.support.OverrunDetector;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Tag("slow")
class ElectionsTest {
    private static SinglePeerEnsemble scene;

    @BeforeAll
    static void start() {
        scene = new SinglePeerEnsemble();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Map<String, Term> terms = new ConcurrentHashMap<>();

    private Disposable lead(FluxkeeperClient client, String name) {
        Disposable candidate = Election.of("/office")
                .candidate(name)
                .lead(client, term -> {
                    terms.put(name, term);
                    return Flux.never()
                            .doOnSubscribe(begins -> log.add(name + " leads"))
                            .doOnCancel(() -> log.add(name + " stops"));
                })
                .subscribe(nothing -> {}, over -> log.add(name + " is out"));
        await().until(() -> names(client).contains(name));
        return candidate;
    }

    private static List<String> names(FluxkeeperClient client) {
        return Election.of("/office").candidates(client).blockFirst(SOON).stream()
                .map(Contender::name)
                .toList();
    }

    @Test
    void candidatesLeadInArrivalOrder() {
        FluxkeeperClient client = scene.lastingClient();
        List<Optional<Contender>> leaders = new CopyOnWriteArrayList<>();
        Disposable watching = Election.of("/office").leader(client).subscribe(leaders::add);
        Disposable a = lead(client, "a");
        FluxkeeperClient other = scene.lastingClient();
        lead(other, "b");
        Disposable c = lead(client, "c");
        assertThat(names(client)).containsExactly("a", "b", "c");
        await().until(() -> log.contains("a leads"));

        terms.get("a").resign().block(SOON);
        await().until(() -> names(client).equals(List.of("b", "c", "a")));
        await().until(() -> log.contains("b leads"));
        other.close().block(SOON);
        await().until(() -> log.contains("c leads"));
        c.dispose();
        await().until(() -> log.size() == 8);
        a.dispose();

        assertThat(log)
                .containsExactlyInAnyOrder(
                        "a leads",
                        "a stops",
                        "b leads",
                        "b stops",
                        "b is out",
                        "c leads",
                        "c stops",
                        "a leads",
                        "a stops");
        await().until(() -> leaders.size() == 6);
        assertThat(leaders.stream().map(leader -> leader.map(Contender::name).orElse("nobody")))
                .containsExactly("nobody", "a", "b", "c", "a", "nobody");
        assertThat(leaders.subList(1, 5).stream()
                        .map(leader -> leader.orElseThrow().number()))
                .isSorted();
        watching.dispose();
    }

    @Test
    void leaderThatLosesItsZnodeStopsAndRejoinsTheElection() {
        FluxkeeperClient client = scene.lastingClient();
        Disposable a = lead(client, "a");
        await().until(() -> log.contains("a leads"));
        Disposable b = lead(scene.lastingClient(), "b");
        String first = client.raw().children("/office").block(SOON).names().stream()
                .min(Comparator.comparing(name -> name.substring(name.lastIndexOf('-'))))
                .orElseThrow();
        client.raw().delete("/office/" + first).block(SOON);
        await().until(() -> log.contains("a stops") && log.contains("b leads"));
        await().until(() -> names(client).equals(List.of("b", "a")));
        a.dispose();
        b.dispose();
        scene.expectNothingLeftAt("/office");
    }

    @Test
    void blockingLeaderTaskIsLoggedBeforeItsLeaseExpires() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.fluxkeeper.client.connection.BlockedLoops");
        logger.addAppender(lines);
        FluxkeeperClient client = scene.lastingClient(Duration.ofMinutes(1));
        AtomicBoolean end = new AtomicBoolean();
        var leading = Election.of("/named")
                .lead(client, term -> Mono.fromRunnable(() -> spinUntil(end)))
                .then()
                .toFuture();
        try {
            await().untilAsserted(() -> assertThat(lines.list)
                    .anyMatch(line -> line.getFormattedMessage().contains("ElectionsTest.spinUntil(")));
            assertThat(client.leaseLeft()).isPositive();
        } finally {
            end.set(true);
            logger.detachAppender(lines);
        }
        assertThat(leading).succeedsWithin(SOON);
    }

    private static void spinUntil(AtomicBoolean end) {
        while (!end.get()) {
            // Busy-wait, because these tests forbid blocking calls on an event loop.
        }
    }

    /** Blocking work cannot be interrupted, but it is logged with the location where it blocks. */
    @Test
    void uninterruptibleLeaderTaskIsLoggedWithItsStackTrace() throws InterruptedException {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(OverrunDetector.class);
        lines.start();
        logger.addAppender(lines);
        CountDownLatch begun = new CountDownLatch(1);
        AtomicBoolean end = new AtomicBoolean();
        AtomicLong rounds = new AtomicLong();
        Disposable blocking = Election.of("/blocked")
                .lead(
                        scene.lastingClient(),
                        term -> Mono.fromRunnable(() -> {
                            begun.countDown();
                            while (!end.get()) {
                                rounds.incrementAndGet(); // spins: blocking calls are forbidden on an event loop
                            }
                        }))
                .subscribe();
        assertThat(begun.await(SOON.toSeconds(), SECONDS)).isTrue();
        blocking.dispose();
        await().until(() -> !lines.list.isEmpty());
        end.set(true);
        logger.detachAppender(lines);
        assertThat(lines.list.get(0).getFormattedMessage())
                .startsWith(
                        "the lock on /blocked is no longer held, but the work that it protected is still running. That work blocks thread ");
        assertThat(List.of(lines.list.get(0).getThrowableProxy().getStackTraceElementProxyArray()))
                .anyMatch(
                        frame -> frame.getStackTraceElement().getClassName().startsWith(ElectionsTest.class.getName()));
    }

    @Test
    void leaderTaskOnItsOwnThreadIsInterrupted() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch interrupted = new CountDownLatch(1);
        Disposable candidate = Election.of("/own-thread")
                .lead(
                        scene.lastingClient(),
                        term -> Mono.fromRunnable(() -> {
                                    begun.countDown();
                                    try {
                                        Thread.sleep(SOON.toMillis());
                                    } catch (InterruptedException stopped) {
                                        interrupted.countDown();
                                    }
                                })
                                .subscribeOn(Schedulers.boundedElastic()))
                .subscribe();
        assertThat(begun.await(SOON.toSeconds(), SECONDS)).isTrue();
        candidate.dispose();
        assertThat(interrupted.await(SOON.toSeconds() / 2, SECONDS)).isTrue();
    }

    @Test
    void finishedLeaderTaskReleasesLeadership() {
        FluxkeeperClient client = scene.lastingClient();
        assertThat(Election.of("/short")
                        .lead(client, term -> Flux.just(1, 2))
                        .collectList()
                        .block(SOON))
                .containsExactly(1, 2);
        assertThatThrownBy(() -> Election.of("/short")
                        .lead(client, term -> Mono.error(new IllegalStateException("broken")))
                        .blockLast(SOON))
                .hasMessage("broken");
        scene.expectNothingLeftAt("/short");
    }
}
