package io.fluxkeeper.samples.benchmark;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The benchmark's command-line options: what to measure, and for how long. */
@Command(
        name = "benchmark",
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = {
            "Benchmarks an ensemble: three peers started as child processes, or the peers given with --connect.",
            "After a warm-up, prints operations/s, latency, CPU, memory, and the ratio to a bare RSocket echo.",
            ""
        })
final class Options {
    static final List<String> CONSENSUS = List.of("zab", "multi-paxos");
    static final Pattern HEAP = Pattern.compile("[1-9][0-9]{0,8}[kmgKMG]");

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            description = "The workload: get, set, create (alternating creates and deletes),"
                    + " mixed (9 gets per set), single (one set at a time),"
                    + " lock (all connections contend for one lock), paths (each lock on a new path),"
                    + " queue (each connection is a producer and a consumer),"
                    + " watch (each connection watches one znode; counts events),"
                    + " stalled (the same, and one more watcher stops requesting),"
                    + " subtree (each connection watches all keys; counts sets), list (the names of all keys),"
                    + " scatter (sets in a large tree), multi (the same in multis of 100),"
                    + " replace (deletes and creates in multis of 100), or echo (bare RSocket).")
    Workload workload = Workload.GET;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Number of client connections, spread over the peers. Default: 12")
    int connections = 12;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Total number of requests in flight, across all connections. Default: 240")
    int inFlight = 240;

    @Option(names = "--value-bytes", paramLabel = "N", description = "Size of a znode's data. Default: 100")
    int valueBytes = 100;

    @Option(names = "--keys", paramLabel = "N", description = "Number of znodes to read and write. Default: 10000")
    int keys = 10_000;

    @Option(names = "--seconds", paramLabel = "N", description = "Measurement time in seconds. Default: 10")
    int seconds = 10;

    @Option(
            names = "--warmup-seconds",
            paramLabel = "N",
            description = "Warm-up time in seconds. Allow enough time for JIT compilation. Default: 20")
    int warmupSeconds = 20;

    @Option(names = "--no-echo", description = "Skip the RSocket echo baseline and the comparison with it.")
    boolean noEcho;

    @Option(
            names = "--server-heap",
            paramLabel = "SIZE",
            description = "Maximum heap size (-Xmx) of each peer. Default: 512m")
    String serverHeap = "512m";

    @Option(
            names = "--consensus",
            paramLabel = "NAME",
            description = "Consensus algorithm of the started peers: zab or multi-paxos. Default: zab")
    String consensus = "zab";

    @Option(
            names = "--connect",
            split = ",",
            paramLabel = "HOST:PORT",
            description =
                    "Use these running peers instead of starting new ones; their CPU and memory are not measured.")
    List<String> connect = List.of();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "The token for --connect peers that have a secret.")
    @Nullable Path tokenFile;

    @Option(
            names = "--against",
            paramLabel = "WHAT",
            description = {
                "Compare this build with other services, in alternating rounds. WHAT is a comma-separated list."
                        + " Each item is zookeeper, etcd (from the"
                        + " PATH), secret (this build with a secret and a token),"
                        + " jvm:OPTIONS (this build with other JVM options), or the directory of another Fluxkeeper build."
                        + " Starts an ensemble for each service."
            })
    @Nullable String against;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description = "With --against, run several workloads in sequence on the same ensembles. Each line holds"
                    + " the options of one workload: --workload, --connections, --in-flight, --value-bytes, --keys,"
                    + " --seconds and --warmup-seconds.")
    @Nullable Path plan;

    @Option(
            names = "--launches",
            paramLabel = "N",
            description = "How many times --against repeats the comparison with new processes;"
                    + " medians are printed. Default: 3")
    int launches = 3;

    @Option(names = "--plot", paramLabel = "FILE", description = "With --against, draw the median rates as SVG.")
    @Nullable Path plot;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    boolean help;

    @Spec
    CommandSpec spec = CommandSpec.create();

    /**
     * Parses the command-line arguments.
     *
     * @throws ParameterException if the arguments cannot be parsed
     */
    static Options parse(String... args) {
        Options options = new Options();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(args);
        return options;
    }

    /** The names of the options that were given explicitly. */
    List<String> given() {
        return spec.commandLine().getParseResult().matchedOptions().stream()
                .map(OptionSpec::longestName)
                .toList();
    }

    /**
     * Validates the options.
     *
     * @throws ParameterException if an option is invalid; the message names the option and its allowed values
     * @throws IllegalArgumentException if the directory of the plot does not exist
     */
    void check() {
        require(plan != null || given().contains("--workload"), "Missing required option: '--workload=NAME'");
        require(plan == null || against != null, "--plan requires --against");
        require(plot == null || against != null, "--plot requires --against");
        Experiment.requirePlotDirectory(plot);
        atLeast("--connections", 1, connections);
        require(
                inFlight >= connections
                        || workload == Workload.SINGLE
                        || workload == Workload.LOCK
                        || workload.hasWatchers(),
                "--in-flight must be at least --connections (%d), not %d",
                connections,
                inFlight);
        atLeast("--in-flight", 1, slots());
        require(valueBytes >= 0 && valueBytes <= 1_000_000, "--value-bytes must be 0 to 1000000, not %d", valueBytes);
        atLeast("--keys", 1, keys);
        atLeast("--seconds", 1, seconds);
        atLeast("--warmup-seconds", 0, warmupSeconds);
        require(
                HEAP.matcher(serverHeap).matches(),
                "--server-heap must be a size in -Xmx syntax, such as 512m, not '%s'",
                serverHeap);
        atLeast("--launches", 1, launches);
        require(
                against == null || workload != Workload.ECHO && connect.isEmpty(),
                "--against cannot be combined with --connect or --workload echo");
        require(
                tokenFile == null || !connect.isEmpty() && workload != Workload.ECHO,
                "--token-file requires --connect and a workload other than echo; to start peers with a secret, use --against secret");
        require(CONSENSUS.contains(consensus), "--consensus must be one of %s, not '%s'", CONSENSUS, consensus);
    }

    /**
     * The arguments for a load process that runs the same workload against the given peers.
     *
     * @param token the file with the token, or null for plaintext connections
     */
    List<String> loadProcessArgs(List<String> peers, @Nullable Path token) {
        List<String> load = new ArrayList<>(List.of(
                "--workload",
                workload.name(),
                "--connections",
                Integer.toString(connections),
                "--in-flight",
                Integer.toString(inFlight),
                "--value-bytes",
                Integer.toString(valueBytes),
                "--keys",
                Integer.toString(keys),
                "--connect",
                String.join(",", peers)));
        if (token != null) {
            load.addAll(List.of("--token-file", token.toString()));
        }
        return load;
    }

    /** The number of operations that the workload keeps in flight. */
    int slots() {
        return switch (workload) {
            case SINGLE -> 1;
            case LOCK -> connections;
            default -> inFlight;
        };
    }

    /** The number of operations that one completed request counts as. */
    int operationsPerRequest() {
        return switch (workload) {
            case WATCH, STALLED -> connections;
            case MULTI, REPLACE -> LargeTree.OPERATIONS_PER_MULTI;
            default -> 1;
        };
    }

    /** Whether this workload can use the znodes that an earlier one has left, instead of creating them again. */
    boolean sharesTreeWith(Options earlier) {
        return workload.hasLargeTree()
                && earlier.workload.hasLargeTree()
                && keys == earlier.keys
                && valueBytes == earlier.valueBytes;
    }

    /** The number of requests that the connection with this index keeps in flight. */
    int slotsOf(int connection) {
        return slots() / connections + (connection < slots() % connections ? 1 : 0);
    }

    private void atLeast(String name, int least, int value) {
        require(value >= least, "%s must be at least %d, not %d", name, least, value);
    }

    void require(boolean holds, String format, Object... values) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), String.format(format, values));
        }
    }
}
