package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import example.LeaderExamples;
import example.LockExamples;
import example.MemberExamples;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Checks that the examples of reactive-client/docs/recipes.md are compiled in the package {@code example}, and work as
 * described.
 */
class RecipesPageTest {
    private static final Path ROOT = Files.exists(Path.of("reactive-client")) ? Path.of("") : Path.of("..");
    private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    private static SinglePeerEnsemble scene;
    private static FluxkeeperClient client;

    @BeforeAll
    static void start() {
        scene = new SinglePeerEnsemble();
        client = scene.lastingClient();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "reactive-client/docs/recipes.md", "reactive-client/docs/testing.md"})
    void documentedExamplesMatchTheCompiledSource(String page) throws IOException {
        String compiled;
        try (Stream<Path> examples = Files.list(ROOT.resolve("rsocket-server/system-tests/src/test/java/example"))) {
            compiled = examples.map(RecipesPageTest::unindented).collect(Collectors.joining("\n", "", "\n"));
        }
        List<String> shown = JAVA.matcher(unindented(ROOT.resolve(page)))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(shown)
                .isNotEmpty()
                .allSatisfy(example -> assertThat(compiled).contains(example));
    }

    private static String unindented(Path file) {
        try {
            return Files.readAllLines(file).stream().map(String::strip).collect(Collectors.joining("\n"));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void lockExamplesWork() {
        client.raw().create("/accounts", null).block(SOON);
        client.raw().create("/accounts/7", "100".getBytes(UTF_8)).block(SOON);
        Flux.range(1, 5).flatMap(amount -> LockExamples.deposit(client, amount)).blockLast(SOON);
        assertThat(client.raw().get("/accounts/7").block(SOON).data())
                .asString()
                .isEqualTo("115");
        assertThat(LockExamples.report(client, Mono.just("done")).block(SOON)).isEqualTo("done");
    }

    @Test
    void leaderElectionExamplesWork() {
        client.raw().create("/clock", null).block(SOON);
        Disposable candidate = LeaderExamples.tick(client, "a").subscribe();
        await().until(() -> client.raw().get("/clock").block(SOON).data() != null);
        assertThat(LeaderExamples.leader(client).blockFirst(SOON)).isEqualTo("a");
        candidate.dispose();
        scene.expectNothingLeftAt("/offices/clock");
    }

    @Test
    void groupMembershipExamplesWork() {
        Disposable worker = MemberExamples.work(client, "a").subscribe();
        await().until(() -> MemberExamples.workers(client).blockFirst(SOON).equals(List.of("a")));
        worker.dispose();
        scene.expectNothingLeftAt("/workers");
        assertThat(MemberExamples.callOne(client, instance -> Mono.just("answer of " + instance.address()))
                        .block(SOON))
                .isEqualTo("answer of 10.0.0.1");
    }
}
