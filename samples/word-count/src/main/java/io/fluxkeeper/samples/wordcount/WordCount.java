package io.fluxkeeper.samples.wordcount;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.LocalEnsemble;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Counts the words of 200 files with four worker processes, while killing workers and leaders. Exits with code 0 if
 * every word was counted exactly once.
 */
public final class WordCount {
    private static final int FILES = 200;
    private static final int WORDS_EACH = 2_000;
    private static final List<String> WORKERS = List.of("ada", "blaise", "grace", "kurt");
    private static final int KILLS = 4;
    private static final int KILLS_PER_LEADER = 2;
    private static final int FILES_PER_KILL = FILES / (KILLS + 1);
    private static final int POLL_MILLIS = 20;
    private static final int SHOWN = 3;

    /** The timeout for every wait in this sample. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /**
     * The JVM options of the child processes. The optimising compiler is disabled, because short-lived processes start
     * faster without it.
     */
    private static final List<String> JVM_OPTIONS = List.of("-Xmx192m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    private final PrintStream out = System.out;
    private final Random random;
    private final ProgressDisplay display;
    private final Map<String, ChildProcess> workers = new HashMap<>();

    private WordCount(Random random) {
        this.random = random;
        this.display = new ProgressDisplay(out, isTerminal(), WORKERS, FILES);
    }

    /**
     * Runs the sample.
     *
     * @param args an optional random seed, which determines the generated files and the processes to kill
     */
    public static void main(String[] args) {
        try {
            long seed = args.length == 0 ? new Random().nextInt(1_000_000) : seed(args);
            System.out.printf("Fluxkeeper word count, seed %d: four workers that are killed at random.%n%n", seed);
            new WordCount(new Random(seed)).run();
            System.exit(0);
        } catch (Exception failed) {
            System.err.println("word-count: failed: " + failed.getMessage());
            System.exit(1);
        }
    }

    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal
    private static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    private static long seed(String... args) {
        try {
            if (args.length == 1) {
                return Long.parseLong(args[0]);
            }
        } catch (NumberFormatException noNumber) {
            // Reported below.
        }
        throw new IllegalArgumentException(
                "expected a numeric seed or no arguments, but got: " + String.join(" ", args));
    }

    private void run() throws IOException, InterruptedException {
        try (LocalEnsemble ensemble = LocalEnsemble.start("fluxkeeper-word-count", 3, JVM_OPTIONS, List.of());
                ProcessGroup group = new ProcessGroup("fluxkeeper-words")) {
            Corpus corpus = Corpus.write(group.directory(), FILES, WORDS_EACH, random);
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(ensemble.addresses().toArray(String[]::new))
                    .connect()
                    .blockOptional(TIMEOUT)
                    .orElseThrow();
            Map<String, Long> counted = count(client, corpus, ensemble, group);
            client.close().block(TIMEOUT);
            report(corpus, counted);
        }
    }

    private Map<String, Long> count(FluxkeeperClient client, Corpus corpus, LocalEnsemble ensemble, ProcessGroup group)
            throws IOException, InterruptedException {
        Tasks<String, Map<String, Long>> tasks = CountingWorker.tasks();
        tasks.submit(client, corpus.files()).block(TIMEOUT);
        for (String name : WORKERS) {
            start(name, ensemble, group);
        }
        for (ChildProcess worker : workers.values()) {
            worker.awaitReady(TIMEOUT);
        }
        CompletableFuture<Map<String, Long>> counted = tasks.results(client)
                .reduce(new TreeMap<>(), WordCount::add)
                .timeout(TIMEOUT)
                .toFuture();
        AtomicInteger done = new AtomicInteger();
        Disposable watching = Disposables.composite(
                tasks.shares(client).subscribe(display::show),
                tasks.progress(client)
                        .doOnNext(progress -> done.set(progress.done()))
                        .subscribe(display::show));
        for (int kill = 1; kill <= KILLS; kill++) {
            int next = random.nextInt((kill - 1) * FILES_PER_KILL, kill * FILES_PER_KILL);
            while (done.get() <= next && !counted.isDone()) {
                Thread.sleep(POLL_MILLIS);
            }
            if (kill % KILLS_PER_LEADER == 0) {
                killLeader(client, ensemble);
            } else {
                killWorker(ensemble, group);
            }
        }
        Map<String, Long> result = counted.join();
        watching.dispose();
        return result;
    }

    private void start(String name, LocalEnsemble ensemble, ProcessGroup group) throws IOException {
        List<String> args = List.of(name, String.join(",", ensemble.addresses()));
        JavaProgram program = JavaProgram.ofOwnClassPath(JVM_OPTIONS, CountingWorker.class.getName(), args);
        workers.put(name, group.start(name, program, CountingWorker.READY));
    }

    private void killWorker(LocalEnsemble ensemble, ProcessGroup group) throws IOException, InterruptedException {
        String name = WORKERS.get(random.nextInt(WORKERS.size()));
        ChildProcess victim = workers.get(name);
        if (victim != null && victim.isAlive()) {
            victim.kill();
            start(name, ensemble, group);
            display.say("Killed " + name + ", process " + victim.pid() + ", and started it again.");
        }
    }

    private void killLeader(FluxkeeperClient client, LocalEnsemble ensemble) throws IOException, InterruptedException {
        Integer leader = client.admin()
                .statusOfAllPeers()
                .mapNotNull(PeerStatus::status)
                .filter(status -> status.role().equals("LEADING"))
                .map(status -> status.peer().value())
                .next()
                .block(TIMEOUT);
        if (leader != null) {
            ensemble.killAndRestart(leader);
            display.say("Killed peer " + leader + ", the leader of the ensemble, and started it again.");
        }
    }

    private static Map<String, Long> add(Map<String, Long> sum, Map<String, Long> more) {
        more.forEach((word, count) -> sum.merge(word, count, Long::sum));
        return sum;
    }

    private void report(Corpus corpus, Map<String, Long> counted) {
        if (!counted.equals(corpus.counts())) {
            throw new IllegalStateException(
                    "the workers counted " + counted + ", but the files contain " + corpus.counts());
        }
        String most = counted.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(SHOWN)
                .map(word -> "\"" + word.getKey() + "\" " + word.getValue() + " times")
                .collect(Collectors.joining(", "));
        long words = counted.values().stream().mapToLong(Long::longValue).sum();
        out.printf("%nAll %d words were counted, each exactly once: %s, ...%n", words, most);
    }
}
