package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.spring.discovery.FluxkeeperServiceRegistry;
import io.fluxkeeper.spring.leader.LeaderOnly;
import io.fluxkeeper.spring.leader.Leadership;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.MediaType;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Tests what an instance gives up while its web server's graceful shutdown waits for an open SSE stream. */
@Tag("slow")
class GracefulShutdownTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    private final CompletableFuture<String> mayReturn = new CompletableFuture<>();
    private CompletableFuture<Void> closed = CompletableFuture.completedFuture(null);
    private ConfigurableApplicationContext web;
    private Events events;
    private Jobs jobs;

    @EnableScheduling
    static class Jobs {
        private final AtomicInteger ticks = new AtomicInteger();
        private volatile boolean ledAtClose;

        @LeaderOnly("clock")
        @Scheduled(fixedDelay = 10)
        void tick() {
            ticks.incrementAndGet();
        }

        @LeaderOnly("clock")
        @EventListener(ContextClosedEvent.class)
        void onClose() {
            ledAtClose = true;
        }

        @LeaderOnly("clock")
        Flux<String> endless() {
            return Flux.never();
        }

        @LeaderOnly("blocking")
        void run(Runnable work) {
            work.run();
        }

        @LeaderOnly("reactive")
        Mono<String> subscribe(Mono<String> work) {
            return work;
        }

        int ticks() {
            return ticks.get();
        }

        boolean ledAtClose() {
            return ledAtClose;
        }
    }

    @RestController
    @Import({Jobs.class, GatewayTest.Service.class})
    static class Events {
        final Sinks.One<String> last = Sinks.one();

        @GetMapping(path = "/events", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
        Flux<String> events() {
            return Flux.just("first").concatWith(last.asMono());
        }
    }

    private void startWithOpenStream(String... properties) {
        Stream<String> graceful = Stream.of(
                "spring.main.web-application-type=reactive",
                "server.shutdown=graceful",
                "spring.lifecycle.timeout-per-shutdown-phase=10m");
        web = stage.start(
                Events.class, Stream.concat(graceful, Stream.of(properties)).toArray(String[]::new));
        events = web.getBean(Events.class);
        jobs = web.getBean(Jobs.class);
        URI uri = URI.create("http://127.0.0.1:" + web.getEnvironment().getProperty("local.server.port") + "/events");
        assertThat(HttpClient.newHttpClient()
                        .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofInputStream())
                        .thenApply(HttpResponse::statusCode))
                .succeedsWithin(SOON)
                .isEqualTo(200);
    }

    private void beginShutdown() {
        closed = CompletableFuture.runAsync(web::close, work -> new Thread(work).start());
    }

    private static void awaitLeading(ConfigurableApplicationContext instance) {
        eventually(() ->
                assertThat(instance.getBean(Leadership.class).officesLed()).hasSize(3));
    }

    private static void awaitCandidates(String election, int count) {
        eventually(() -> assertThat(Election.of("/leaders/shop/" + election)
                        .candidates(stage.client)
                        .blockFirst())
                .hasSize(count));
    }

    @AfterEach
    void endStream() {
        boolean waitedForStream = !closed.isDone();
        mayReturn.complete("done");
        events.last.tryEmitEmpty();
        assertThat(closed).succeedsWithin(SOON);
        assertThat(waitedForStream).isTrue();
    }

    @Test
    void eachElectionIsHandedOverOnceItsRunningWorkHasFinished() {
        startWithOpenStream("fluxkeeper.shutdown-timeout=10m");
        awaitLeading(web);
        Leadership leadership = web.getBean(Leadership.class);
        ConfigurableApplicationContext next = stage.start(Jobs.class);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Runnable work = () -> {
            begun.complete(null);
            mayReturn.join();
            interrupted.complete(Thread.interrupted());
        };
        new Thread(() -> jobs.run(work)).start();
        CompletableFuture<String> reactive =
                jobs.subscribe(Mono.fromFuture(mayReturn, true)).toFuture();
        jobs.endless().onErrorComplete(CancellationException.class).subscribe();
        assertThat(begun).succeedsWithin(SOON);

        beginShutdown();

        eventually(() -> assertThat(next.getBean(Jobs.class).ticks()).isPositive());
        assertThat(jobs.ledAtClose()).isTrue();
        assertThat(leadership.officesLed()).containsExactly("blocking", "reactive");
        mayReturn.complete("done");
        assertThat(interrupted).succeedsWithin(SOON).isEqualTo(false);
        assertThat(reactive).succeedsWithin(SOON).isEqualTo("done");
        awaitLeading(next);
    }

    @Test
    void aMonoThatNeverEndsIsCancelledAfterTheShutdownTimeout() {
        startWithOpenStream("fluxkeeper.shutdown-timeout=1s");
        awaitLeading(web);
        jobs.subscribe(Mono.never())
                .onErrorComplete(CancellationException.class)
                .subscribe();

        beginShutdown();

        awaitCandidates("reactive", 0);
    }

    @Test
    void readingTheTermDoesNotDelayTheHandover() {
        startWithOpenStream();
        awaitLeading(web);
        Leadership leadership = web.getBean(Leadership.class);
        assertThat(jobs.subscribe(Mono.fromSupplier(() -> leadership
                                .term("reactive")
                                .orElseThrow()
                                .fence()
                                .toString()))
                        .block())
                .isNotNull();

        beginShutdown();

        awaitCandidates("reactive", 0);
    }

    @Test
    void aWaitingCandidateLeavesItsElections() {
        awaitLeading(stage.start(Jobs.class));
        startWithOpenStream();
        awaitCandidates("clock", 2);

        beginShutdown();

        awaitCandidates("clock", 1);
    }

    @Test
    void instancesThatTheApplicationRegisteredItselfAreDeregistered() {
        startWithOpenStream("fluxkeeper.discovery.register=false");
        FluxkeeperServiceRegistry registry = web.getBean(FluxkeeperServiceRegistry.class);
        Registration registration = web.getBean(Registration.class);
        registry.register(registration);
        DiscoveryClient caller = stage.start().getBean(DiscoveryClient.class);
        eventually(() -> assertThat(caller.getInstances("shop")).hasSize(1));

        beginShutdown();

        eventually(() -> assertThat(caller.getInstances("shop")).isEmpty());
        registry.setStatus(registration, "OUT_OF_SERVICE"); // an application's shutdown code must not fail
    }
}
