package example;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.recipe.queue.FailedElement;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks that reactive-client/docs/programs.md shows the programs of this package, and that they keep its promises. */
@Tag("slow")
class ProgramsPageTest {
    private static final Path ROOT = Files.exists(Path.of("reactive-client")) ? Path.of("") : Path.of("..");
    private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

    private final ThreadPoolExecutor threads = (ThreadPoolExecutor) Executors.newCachedThreadPool();
    private final List<HttpServer> servers = new ArrayList<>();
    private FluxkeeperClient client;

    @BeforeEach
    void emptyTheTree() {
        client = newClient();
        Flux.just("/account", "/queues", "/results", "/config")
                .concatMap(path -> client.at(path).deleteSubtree())
                .blockLast(SOON);
    }

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.stop(0));
        threads.shutdownNow();
    }

    @Test
    void thePageShowsExactlyTheCompiledPrograms() throws IOException {
        Path sources = ROOT.resolve("rsocket-server/system-tests/src/test/java/example");
        String page = Files.readString(ROOT.resolve("reactive-client/docs/programs.md"));

        assertThat(JAVA.matcher(page).results().map(block -> block.group(1)))
                .containsExactly(
                        Files.readString(sources.resolve("Deposit.java")),
                        Files.readString(sources.resolve("LineCounts.java")),
                        Files.readString(sources.resolve("ConfigEvents.java")));
    }

    @Test
    void concurrentDepositsLoseNoUpdateAndBookEachPaymentOnce() {
        CompletableFuture<?>[] programs = IntStream.of(1, 2, 4, 8, 8)
                .mapToObj(amount -> new String[] {address(), "payment-" + amount, String.valueOf(amount)})
                .map(args -> CompletableFuture.runAsync(() -> Deposit.main(args), threads))
                .toArray(CompletableFuture[]::new);

        assertThat(CompletableFuture.allOf(programs)).succeedsWithin(SOON);
        assertThat(client.at("/account").text().block(SOON)).isEqualTo("15");
    }

    @Test
    void aDepositThatHasLostItsLockOverwritesNothingAndStartsAgain() {
        AtomicInteger approvals = new AtomicInteger();
        // The takeover is sent just ahead of the deposit's write, before the client can learn that the lock is lost.
        Mono<?> overtakenOnce = client.at("/locks/account")
                .children()
                .filter(lockNode -> approvals.incrementAndGet() == 1)
                .doOnNext(lockNode -> client.multi()
                        .delete(lockNode.path().value(), -1)
                        .set("/account", 1_000)
                        .run()
                        .subscribe())
                .then();

        assertThat(new Deposit(client, overtakenOnce).pay("late", 5).block(SOON))
                .isEqualTo(1_005);
        assertThat(approvals).hasValue(2);
    }

    @Test
    void aCancelledDepositKeepsTheLockUntilItIsBooked() {
        CompletableFuture<Boolean> holding = new CompletableFuture<>();
        CompletableFuture<Boolean> approved = new CompletableFuture<>();
        Mono<?> approval = Mono.fromFuture(approved).doOnSubscribe(any -> holding.complete(true));
        Disposable first = new Deposit(newClient(), approval).pay("first", 1).subscribe();
        assertThat(holding).succeedsWithin(SOON);
        CompletableFuture<Long> second =
                new Deposit(client, Mono.empty()).pay("second", 2).toFuture();
        await().until(() -> client.at("/locks/account").childNames().count().block(SOON), count -> count == 2);

        first.dispose();
        approved.complete(true);

        assertThat(second).succeedsWithin(SOON).isEqualTo(3L);
    }

    @Test
    void aFailingJobIsRetriedThenSetAsideAndCanBeRequeued(@TempDir Path directory) throws IOException {
        String good = Files.writeString(directory.resolve("good"), "a\nb\n").toString();
        Path missing = directory.resolve("missing");
        Map<String, Integer> attempts = new ConcurrentHashMap<>();
        LineCounts.main(new String[] {address(), "submit", missing.toString(), good});

        Disposable worker = LineCounts.work(newClient(), file -> {
                    attempts.merge(file, 1, Integer::sum);
                    return LineCounts.countLines(file);
                })
                .subscribe();

        List<FailedElement> failed =
                await().until(() -> LineCounts.JOBS.failed(client).collectList().block(SOON), list -> !list.isEmpty());
        assertThat(failed)
                .singleElement()
                .extracting(FailedElement::reason)
                .asString()
                .contains("NoSuchFile");
        assertThat(attempts).isEqualTo(Map.of(missing.toString(), 3, good, 1));

        Files.writeString(missing, "a\nb\nc\n");
        LineCounts.main(new String[] {address(), "retry"});
        assertThat(resultsOnceTheQueueIsEmpty())
                .containsExactlyInAnyOrder(good + " has 2 lines", missing + " has 3 lines");
        worker.dispose();
    }

    @Test
    void otherWorkersFinishTheJobsOfACancelledOneAndEachJobHasOneResult() throws InterruptedException {
        List<String> files = IntStream.range(0, 20).mapToObj(i -> "file-" + i).toList();
        LineCounts.submit(client, files).blockLast(SOON);
        CountDownLatch stuck = new CountDownLatch(2);
        Disposable cancelled = LineCounts.work(newClient(), file -> {
                    stuck.countDown();
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException stop) {
                        Thread.currentThread().interrupt();
                    }
                    return "a result that came too late";
                })
                .subscribe();
        stuck.await();
        Disposable others = Flux.merge(
                        LineCounts.work(newClient(), file -> file), LineCounts.work(newClient(), file -> file))
                .subscribe();

        cancelled.dispose();

        assertThat(resultsOnceTheQueueIsEmpty()).containsExactlyInAnyOrderElementsOf(files);
        others.dispose();
    }

    @Test
    void aBrowserThatKeepsReconnectingToDifferentServersMissesAndRepeatsNothing() throws IOException {
        client.at("/config").put("top").block(SOON);
        List<HttpServer> both = List.of(newServer(), newServer());
        Browser browser = new Browser("");
        assertThat(browser.read(both.get(0), 3)).containsExactly("reset {}", put("/config", "top"), "ready {}");

        // Each transaction has three changes and each connection reads two, so some end within a transaction.
        CompletableFuture<?> writes = Flux.range(0, 10)
                .concatMap(i -> client.multi()
                        .create("/config/a", "line\n" + i, CreateMode.PERSISTENT)
                        .set("/config", "top " + i)
                        .delete("/config/a", -1)
                        .run())
                .then()
                .toFuture();
        List<String> seen = new ArrayList<>();
        for (int connection = 0; connection < 15; connection++) {
            seen.addAll(browser.read(both.get(connection % 2), 2));
        }

        assertThat(writes).succeedsWithin(SOON);
        assertThat(seen)
                .containsExactlyElementsOf(IntStream.range(0, 10)
                        .mapToObj(i -> List.of(
                                put("/config/a", "line\\n" + i),
                                put("/config", "top " + i),
                                "delete {\"path\":\"/config/a\"}"))
                        .flatMap(List::stream)
                        .toList());
    }

    @Test
    void aDepartedBrowsersWatchIsCancelled() throws IOException {
        new Browser("").read(newServer(), 2);

        await().pollInterval(Duration.ofMillis(20)).until(() -> {
            client.at("/config").put("a change that the server fails to send").block(SOON);
            return threads.getActiveCount() == 0 && watchesAtThePeer() == 0;
        });
    }

    @Test
    void aBrowserWhosePositionHasLeftTheChangeLogGetsAResetThatSurvivesAnInterruption() throws IOException {
        client.at("/config/deleted").put("old").block(SOON);
        HttpServer server = newServer();
        Browser browser = new Browser("");
        browser.read(server, 4);
        client.at("/config/deleted")
                .delete()
                .then(client.at("/config").put("new"))
                .block(SOON);
        byte[] mebibyte = new byte[1 << 20];
        client.at("/filler").put(mebibyte).repeat(130).blockLast(SOON); // the change log keeps 128 MiB

        assertThat(browser.read(server, 1)).containsExactly("reset {}");
        assertThat(browser.lastEventId).isEmpty();
        assertThat(browser.read(server, 3)).containsExactly("reset {}", put("/config", "new"), "ready {}");
    }

    @Test
    void aBrowserWithAnUnusablePositionGetsTheCurrentState() throws IOException {
        client.at("/config").put("top").block(SOON);
        HttpServer server = newServer();
        Browser browser = new Browser("");
        browser.read(server, 3);
        ChangePosition real = ChangePosition.parse(browser.lastEventId);
        ChangePosition ofAnotherHistory = ChangePosition.after(real.zxid(), ~Objects.requireNonNull(real.history()));

        for (String id : List.of("nonsense", ofAnotherHistory.toString())) {
            assertThat(new Browser(id).read(server, 3))
                    .as(id)
                    .containsExactly("reset {}", put("/config", "top"), "ready {}");
        }
    }

    private static FluxkeeperClient newClient() {
        return fluxkeeper.client(Duration.ofSeconds(30));
    }

    private static String address() {
        return fluxkeeper.ensemble().addresses().get(0).toString();
    }

    private HttpServer newServer() throws IOException {
        HttpServer server = ConfigEvents.serve(newClient(), 0, threads);
        servers.add(server);
        return server;
    }

    private long watchesAtThePeer() {
        return client.admin().status().block(SOON).watches();
    }

    private List<String> resultsOnceTheQueueIsEmpty() {
        await().until(() -> LineCounts.JOBS.size(client).block(SOON), size -> size == 0);
        return client.at("/results").children().map(Znode::text).toStream().toList();
    }

    private static String put(String path, String text) {
        return "put {\"path\":\"" + path + "\",\"text\":\"" + text + "\"}";
    }

    /** Keeps and resends the last event id, as a browser's {@code EventSource} does. */
    private static final class Browser {
        String lastEventId;

        Browser(String lastEventId) {
            this.lastEventId = lastEventId;
        }

        /** Connects, reads this many events as "NAME DATA", and disconnects. */
        List<String> read(HttpServer server, int count) throws IOException {
            InetSocketAddress address = server.getAddress();
            try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
                socket.setSoTimeout((int) SOON.toMillis());
                String header = lastEventId.isEmpty() ? "" : "Last-Event-ID: " + lastEventId + "\r\n";
                // HTTP/1.0 gets a body without chunks.
                socket.getOutputStream().write(("GET /events HTTP/1.0\r\n" + header + "\r\n").getBytes(UTF_8));
                BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                List<String> events = new ArrayList<>();
                String name = "";
                while (events.size() < count) {
                    String line = Objects.requireNonNull(lines.readLine(), "the server ended the stream");
                    String value = line.substring(line.indexOf(':') + 1).strip();
                    if (line.startsWith("id:")) {
                        lastEventId = value;
                    } else if (line.startsWith("event:")) {
                        name = value;
                    } else if (line.startsWith("data:")) {
                        events.add(name + " " + value);
                    }
                }
                return events;
            }
        }
    }
}
