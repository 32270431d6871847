package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import example.Invoices;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.znode.ZnodeData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Tests the messages for failures and usage errors, and the examples of the manual. */
@Tag("slow")
class SimulationTest {
    private static final Simulation ONCE = Simulation.peers(1).seeds(1);
    private static final Path ROOT = Files.exists(Path.of("reactive-client")) ? Path.of("") : Path.of("..");

    @Test
    void findsTheManualsExampleBugAndReplaysItUntilFixed() {
        Throwable found = catchThrowable(() -> Simulation.peers(3)
                .seeds(1_000)
                .run(ensemble -> Invoices.haveUniqueNumbers(ensemble, Invoices::issue)));
        assertThat(found).hasMessageContainingAll("duplicate", "pauses for").hasMessageNotContaining("differently");

        System.setProperty(Simulation.SEED_PROPERTY, found.getMessage().split(" ")[1]);
        try {
            assertThatThrownBy(() -> Simulation.peers(3)
                            .seed(-1)
                            .run(ensemble -> Invoices.haveUniqueNumbers(ensemble, Invoices::issue)))
                    .hasMessage(found.getMessage());
            Simulation.peers(3).run(ensemble -> Invoices.haveUniqueNumbers(ensemble, Invoices::issueFenced));
        } finally {
            System.clearProperty(Simulation.SEED_PROPERTY);
        }
    }

    @Test
    void manualExamplesMatchTheCompiledSource() throws IOException {
        String examples = "rsocket-server/system-tests/src/test/java/example/";
        String compiled = words(examples + "Invoices.java") + words(examples + "SimulatedOutageTest.java");
        assertThat(Pattern.compile("```java(.*?)```")
                        .matcher(words("reactive-client/docs/simulation.md"))
                        .results())
                .isNotEmpty()
                .allSatisfy(shown -> assertThat(compiled).contains(shown.group(1)));
    }

    private static String words(String file) throws IOException {
        return Files.readString(ROOT.resolve(file)).replaceAll("\\s+", " ");
    }

    static Stream<Arguments> mistakes() {
        AtomicLong outlivesARun = new AtomicLong();
        return Stream.of(
                mistake(
                        "use ensemble.await",
                        ensemble -> ensemble.client().raw().get("/").block()),
                mistake("timed out waiting for a result", ensemble -> ensemble.await(Mono.never())),
                mistake("the peers are [1]", ensemble -> ensemble.kill(new PeerId(2))),
                mistake("zero to 365 days", ensemble -> ensemble.runFor(Duration.ofSeconds(-1))),
                mistake("is already in use", ensemble -> ensemble.start("peer 1", client -> Mono.empty())),
                mistake("inside another", ensemble -> ONCE.run(inner -> {})),
                mistake(
                        "the program of a has failed",
                        ensemble -> run(ensemble, client -> client.raw().get("/none"))),
                mistake(
                        "only the scenario itself can wait",
                        ensemble -> run(ensemble, client -> Mono.just(ensemble.client()))),
                mistake(
                        "without any time passing",
                        ensemble -> run(
                                ensemble, client -> Mono.delay(Duration.ZERO).repeat())),
                mistake("connect to ensemble.addresses()", ensemble -> {
                    String address = ensemble.addresses().replace(":1", ":2");
                    ensemble.await(FluxkeeperClient.builder().addresses(address).connect());
                }),
                mistake("needs a majority", ensemble -> {
                    ensemble.killLeader();
                    ensemble.leader();
                }),
                mistake(
                        "has called into the simulation",
                        ensemble -> CompletableFuture.runAsync(() -> ensemble.note("hello"))
                                .exceptionally(refused -> null)
                                .join()),
                mistake(
                        "behaved differently",
                        ensemble -> ensemble.await(Mono.never(), Duration.ofSeconds(outlivesARun.incrementAndGet()))));
    }

    private static Arguments mistake(String told, Simulation.Scenario scenario) {
        return Arguments.of(told, scenario);
    }

    private static void run(SimulatedEnsemble ensemble, Function<FluxkeeperClient, Publisher<?>> program) {
        ensemble.start("a", program);
        ensemble.runFor(Duration.ofSeconds(1));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void misuseIsReportedWithTheSeed(String told, Simulation.Scenario scenario) {
        assertThatThrownBy(() -> ONCE.run(scenario)).hasMessageContainingAll("-Dfluxkeeper.seed=1", told);
    }

    @Test
    void otherThreadsAndLaterTestsKeepTheRealSchedulers() {
        Scheduler before = Schedulers.parallel();
        Supplier<String> timerThread = () -> Mono.delay(Duration.ofMillis(1))
                .map(due -> Thread.currentThread().getName())
                .block();
        ONCE.run(ensemble ->
                assertThat(CompletableFuture.supplyAsync(timerThread).get()).startsWith("parallel"));

        assertThat(Schedulers.parallel()).isSameAs(before);
        assertThat(timerThread.get()).startsWith("parallel");
    }

    static Stream<Named<Consumer<Mono<Znode>>>> swallowingCallbacks() {
        Consumer<Znode> check = root -> assertThat(root).as("in a callback").isNull();
        return Stream.of(
                Named.of("subscriber", read -> read.subscribe(check)),
                Named.of(
                        "operator",
                        read -> read.doOnNext(check).onErrorComplete().subscribe()),
                Named.of(
                        "exception",
                        read -> read.subscribe(root -> {
                            throw new IllegalStateException("in a callback");
                        })));
    }

    @ParameterizedTest
    @MethodSource("swallowingCallbacks")
    void failureInACallbackFailsTheRun(Consumer<Mono<Znode>> subscribe) {
        assertThatThrownBy(() -> ONCE.run(ensemble -> {
                    subscribe.accept(ensemble.client().at("/").get());
                    ensemble.runFor(Duration.ofSeconds(1));
                }))
                .hasMessageContaining("in a callback");
    }

    @Test
    void historyExplainsALostUpdate() {
        ONCE.run(ensemble -> {
            ensemble.await(ensemble.client().at("/n").put(ZnodeData.text("0")));
            for (String name : List.of("a", "b")) {
                ensemble.start(
                        name,
                        client -> client.at("/n")
                                .get()
                                .delayElement(Duration.ofSeconds(1))
                                .then(client.at("/n").set(ZnodeData.text("1"))));
            }
            ensemble.runFor(Duration.ofSeconds(2));
            assertThat(String.join("\n", ensemble.history()))
                    .contains(
                            "a reads /n -> \"0\", version 0",
                            "b reads /n -> \"0\", version 0",
                            "sets /n to \"1\" -> version 2");
        });
    }
}
