package io.fluxkeeper.samples.quickstart;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.LocalEnsemble;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Starts three peer processes, watches a configuration znode while updating it, kills the leader halfway through, and
 * counts the events that the watcher received. Exits with code 0 if all checks pass.
 */
public final class Quickstart {
    private static final String PATH = "/config";
    private static final int UPDATES = 100;
    private static final int KILL_AFTER = 40;
    private static final int SHOWN = 3;
    private static final Duration PACE = Duration.ofMillis(10);

    /** The timeout for every wait in this sample. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final PrintStream out;

    private final List<String> flags;

    private Quickstart(PrintStream out, List<String> flags) {
        this.out = out;
        this.flags = flags;
    }

    /**
     * Runs the quickstart.
     *
     * @param args flags for each peer, such as {@code --consensus=multi-paxos}; usually none
     */
    public static void main(String[] args) {
        try {
            new Quickstart(System.out, List.of(args)).run();
            System.exit(0);
        } catch (Exception failed) {
            System.err.println("quickstart: failed: " + failed.getMessage());
            System.exit(1);
        }
    }

    private void run() throws IOException, InterruptedException {
        out.println("Fluxkeeper quickstart: three peers, one configuration znode, and a leader that dies.");
        out.println();
        out.println("Starting three peers, each in a separate process ...");
        // Processes that live for seconds start faster without the optimising compiler.
        List<String> options = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1");
        try (LocalEnsemble ensemble = LocalEnsemble.start("fluxkeeper-quickstart", 3, options, flags)) {
            String[] addresses = ensemble.addresses().toArray(String[]::new);
            FluxkeeperClient writer = connect(addresses);
            FluxkeeperClient watcher = connect(addresses);
            runScenario(ensemble, writer, watcher);
            Mono.when(writer.close(), watcher.close()).block(TIMEOUT);
        }
        out.println();
        out.println("All peers stopped, their data removed.");
    }

    private static FluxkeeperClient connect(String... addresses) {
        return value(FluxkeeperClient.builder().addresses(addresses).connect());
    }

    private void runScenario(LocalEnsemble ensemble, FluxkeeperClient writer, FluxkeeperClient watcher)
            throws InterruptedException {
        ServerReply.Status leader = leader(writer);
        out.printf("Peers 1, 2 and 3 listen at %s.%n", String.join(", ", ensemble.addresses()));
        out.printf(
                "Peer %s leads epoch %d; the peers' data is in %s.%n%n",
                leader.peer(), leader.epoch(), ensemble.directory());

        Zxid created = value(writer.at(PATH).create("rate=0")).stat().czxid();
        out.printf("Created %s in transaction %s. Watching it, and updating it %d times:%n", PATH, created, UPDATES);
        List<TreeEvent.Changed> seen = Collections.synchronizedList(new ArrayList<>());
        // Watch from the zxid of the create, so that no update is missed.
        Mono<Void> allSeen = watcher.watch(WatchSpec.znode(PATH).after(created).includingData())
                .ofType(TreeEvent.Changed.class)
                // Print on another thread, because printing could block the client's event loop.
                .publishOn(Schedulers.boundedElastic())
                .doOnNext(event -> show(event, seen.size()))
                .doOnNext(seen::add)
                .take(UPDATES)
                .then()
                .cache();
        allSeen.subscribe(done -> {}, failed -> {}); // start the watch; failures are checked below

        Pauses pauses = new Pauses();
        update(writer, pauses, 1, KILL_AFTER);

        ChildProcess victim = ensemble.peer(leader.peer().value());
        out.printf("%nKilling the leader, peer %s, process %d, with SIGKILL ...%n", leader.peer(), victim.pid());
        pauses.killed();
        victim.kill();
        update(writer, pauses, KILL_AFTER + 1, UPDATES);

        allSeen.block(TIMEOUT);
        ServerReply.Status successor = leader(writer);
        out.printf("Peer %s leads epoch %d.%n%n", successor.peer(), successor.epoch());
        report(seen, pauses);
    }

    /** Writes the updates one at a time. The client fails over automatically, and each update is applied once. */
    private static void update(FluxkeeperClient writer, Pauses pauses, int first, int last) {
        Flux.range(first, last - first + 1)
                .concatMap(i -> writer.at(PATH)
                        .set("rate=" + i)
                        .doOnNext(done -> pauses.acknowledged())
                        .delayElement(PACE))
                .then()
                .block(TIMEOUT);
    }

    private void show(TreeEvent.Changed event, int before) {
        if (before < SHOWN) {

            out.printf("  %s: version %d is %s%n", event.zxid(), version(event), event.text());
        } else if (before == SHOWN) {
            out.println("  ...");
        }
    }

    private void report(List<TreeEvent.Changed> seen, Pauses pauses) {
        List<Integer> versions = seen.stream().map(Quickstart::version).toList();
        List<Integer> expected = IntStream.rangeClosed(1, UPDATES).boxed().toList();
        if (!versions.equals(expected)) {
            throw new IllegalStateException(
                    "the watcher should see each version once and in order, but saw " + versions);
        }
        out.printf("  updates          %d of %d acknowledged, none failed%n", pauses.count(), UPDATES);
        out.printf("  watcher          saw versions 1 to %d, each exactly once, in order%n", UPDATES);
        out.printf(
                "  writes paused    %d ms after the kill; otherwise at most %d ms apart%n",
                pauses.afterKill().toMillis(), pauses.otherwise().toMillis());
    }

    private static int version(TreeEvent.Changed event) {
        return event.stat() == null ? -1 : event.stat().version();
    }

    /** Polls the peers until one reports that it is the leader, and returns its status. */
    private static ServerReply.Status leader(FluxkeeperClient client) {
        return value(client.admin()
                .statusOfAllPeers()
                .mapNotNull(PeerStatus::status)
                .filter(status -> status.role().equals("LEADING"))
                .next()
                .switchIfEmpty(Mono.error(() -> new IllegalStateException("no peer is the leader")))
                .retryWhen(Retry.fixedDelay(100, Duration.ofMillis(100))));
    }

    private static <T> T value(Mono<T> mono) {
        T value = mono.block(TIMEOUT);
        if (value == null) {
            throw new IllegalStateException("the request completed without a result");
        }
        return value;
    }
}
