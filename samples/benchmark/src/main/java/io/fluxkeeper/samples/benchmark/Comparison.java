package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import io.fluxkeeper.samples.benchmark.RunningService.Launch;
import io.fluxkeeper.samples.processes.JavaProgram;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Compares services in alternating rounds, so that a temporary slowdown of the machine affects all of them. Each
 * service is launched several times, because JIT compilation differs from one launch to the next.
 */
final class Comparison {
    private static final String ZOOKEEPER = "zookeeper";
    private static final String TLS = "tls";
    private static final long ROUND_MILLIS = 1_000;

    /** The length of one warm-up turn. The services also alternate during warm-up. */
    private static final long TURN_MILLIS = 5_000;

    private final Options options;
    private final PrintStream out;

    Comparison(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    void run(String against) throws IOException, InterruptedException {
        List<ServiceSpec> competitors = switch (against.toLowerCase(Locale.ROOT)) {
            case ZOOKEEPER -> withZooKeeper();
            case TLS -> withTls();
            default -> withOthers(against);
        };
        List<List<Launch>> launches = new ArrayList<>();
        competitors.forEach(competitor -> launches.add(new ArrayList<>()));
        for (int i = 1; i <= options.launches; i++) {
            out.printf(
                    Locale.ROOT,
                    "Launch %d of %d: starting %d ensembles of three servers each ...%n",
                    i,
                    options.launches,
                    competitors.size());
            launch(competitors, launches);
        }
        out.println();
        ComparisonTable.lines(
                        options, competitors.stream().map(ServiceSpec::name).toList(), launches)
                .forEach(out::println);
    }

    private void launch(List<ServiceSpec> competitors, List<List<Launch>> launches)
            throws IOException, InterruptedException {
        List<RunningService> contenders = new ArrayList<>();
        try {
            for (ServiceSpec competitor : competitors) {
                contenders.add(RunningService.start(competitor, options));
            }
            for (long warm = 0; warm < options.warmupSeconds * 1_000L; warm += TURN_MILLIS) {
                for (RunningService contender : contenders) {
                    contender.warmUp(Math.min(TURN_MILLIS, options.warmupSeconds * 1_000L - warm));
                }
            }
            Thread.sleep(Trial.SETTLE_MILLIS);
            contenders.forEach(RunningService::beginCounting);
            List<RunningService> turns = new ArrayList<>(contenders);
            for (int i = 0; i < options.seconds; i++) {
                for (RunningService contender : turns) {
                    contender.round(ROUND_MILLIS);
                }
                Collections.reverse(turns);
            }
            for (int i = 0; i < contenders.size(); i++) {
                launches.get(i).add(contenders.get(i).measured());
            }
        } finally {
            for (RunningService contender : contenders) {
                contender.close();
            }
        }
    }

    private static List<ServiceSpec> withZooKeeper() throws IOException {
        Path jars = Build.ownJar()
                .resolve("../../../distributions/zookeeper/target/jars")
                .normalize();
        if (!Files.isDirectory(jars)) {
            throw new IOException("ZooKeeper's jars are not in " + jars
                    + "; download them with: mvn -q -f samples/distributions -pl zookeeper package");
        }
        String own = Build.ownJar().toString();
        String zooKeeper = JavaProgram.jarsOf(jars);
        String zooKeeperClient = zooKeeper + File.pathSeparator + own;
        EnsembleLauncher fluxkeeper = new EnsembleLauncher(
                own, false, true, Encryption.NONE, Build.own().jvmOptions());
        return List.of(
                new ServiceSpec(
                        "ZooKeeper",
                        new EnsembleLauncher(zooKeeper, true, true, Encryption.NONE, List.of()),
                        Client.ZOOKEEPER,
                        zooKeeperClient),
                new ServiceSpec("Fluxkeeper, by ZooKeeper's client", fluxkeeper, Client.ZOOKEEPER, zooKeeperClient),
                new ServiceSpec("Fluxkeeper", fluxkeeper, Client.FLUXKEEPER, own));
    }

    /** Compares this build with and without TLS. */
    private static List<ServiceSpec> withTls() throws IOException {
        return List.of(with("without TLS", Encryption.NONE), with("with TLS", Encryption.TLS));
    }

    private static ServiceSpec with(String name, Encryption encryption) throws IOException {
        String own = Build.ownJar().toString();
        return new ServiceSpec(
                name,
                new EnsembleLauncher(own, false, false, encryption, Build.own().jvmOptions()),
                Client.FLUXKEEPER,
                own);
    }

    /**
     * Compares this build with others. Each uses its own server and client, but this build's load generator, which
     * needs only API that every version has.
     */
    private static List<ServiceSpec> withOthers(String directories) throws IOException {
        List<Build> others = Stream.of(directories.split(","))
                .map(directory -> new Build(Path.of(directory).toAbsolutePath()))
                .toList();
        for (Build other : others) {
            for (Path needed : List.of(other.server(), other.benchmark())) {
                if (!Files.exists(needed)) {
                    throw new IOException(
                            "--against must be 'zookeeper', 'tls' or the directory of another Fluxkeeper build; cannot find "
                                    + needed);
                }
            }
        }
        Path load = LoadClasses.beside(Build.ownJar());
        List<ServiceSpec> all = new ArrayList<>();
        others.forEach(other ->
                all.add(of(others.size() == 1 ? "other" : other.directory().toString(), other, load)));
        all.add(of("this", Build.own(), load));
        return all;
    }

    private static ServiceSpec of(String name, Build build, Path load) {
        return new ServiceSpec(
                name,
                new EnsembleLauncher(build.server().toString(), false, false, Encryption.NONE, build.jvmOptions()),
                Client.FLUXKEEPER,
                load + File.pathSeparator + build.benchmark());
    }
}
