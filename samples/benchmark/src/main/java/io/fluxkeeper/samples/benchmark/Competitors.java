package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves {@code --against} into the services to compare. */
final class Competitors {
    private static final String ZOOKEEPER = "zookeeper";
    private static final String ETCD = "etcd";
    private static final String TLS = "tls";

    private final Options options;
    private final ProcessGroup group;
    private @Nullable Installation own;

    /** @param group holds the installations, so it must outlive the services */
    Competitors(Options options, ProcessGroup group) {
        this.options = options;
        this.group = group;
    }

    /** The first service is the baseline: the first other product or build, or else this build without TLS. */
    List<ServiceSpec> resolve(String against) throws IOException, InterruptedException {
        String jar = Build.ownJar().toString();
        List<ServiceSpec> services = new ArrayList<>();
        boolean tls = false;
        for (String name : against.split(",", -1)) {
            switch (name.toLowerCase(Locale.ROOT)) {
                case ZOOKEEPER -> services.addAll(zooKeeper());
                case ETCD -> services.add(new ServiceSpec(ETCD, new EtcdLauncher(), Client.ETCD, jar));
                case TLS -> tls = true;
                default -> services.add(otherBuild(name));
            }
        }
        FluxkeeperLauncher launcher = ownLauncher(Client.FLUXKEEPER);
        services.add(new ServiceSpec("Fluxkeeper", launcher, Client.FLUXKEEPER, jar));
        if (tls) {
            services.add(new ServiceSpec("Fluxkeeper with TLS", launcher.withTls(), Client.FLUXKEEPER, jar));
        }
        return services;
    }

    private FluxkeeperLauncher ownLauncher(Client client) throws IOException, InterruptedException {
        if (own == null) {
            own = Installation.of(Build.own(), group);
        }
        return FluxkeeperLauncher.of(own, client, options);
    }

    private List<ServiceSpec> zooKeeper() throws IOException, InterruptedException {
        Path directory = Build.own().directory().resolve("samples/distributions/zookeeper/target/jars");
        String jars = Files.isDirectory(directory) ? JavaProgram.jarsOf(directory) : "";
        if (!jars.contains("curator-recipes")) {
            throw new IOException("the jars of ZooKeeper and Curator are not in " + directory
                    + "; download them with: mvn -q -f samples/distributions -pl zookeeper clean package");
        }
        // ZooKeeper must not pay for searching jars that its distribution lacks.
        String server = Stream.of(jars.split(File.pathSeparator))
                .filter(jar -> !new File(jar).getName().matches("(curator|guava)-.*"))
                .collect(Collectors.joining(File.pathSeparator));
        String load = jars + File.pathSeparator + Build.ownJar();
        return List.of(
                new ServiceSpec("ZooKeeper", new ZooKeeperLauncher(server, options.serverHeap), Client.ZOOKEEPER, load),
                new ServiceSpec(
                        "Fluxkeeper, by ZooKeeper's client", ownLauncher(Client.ZOOKEEPER), Client.ZOOKEEPER, load));
    }

    /** Another build uses its own launcher, server and client, with this build's load generator. */
    private ServiceSpec otherBuild(String directory) throws IOException, InterruptedException {
        Build build = new Build(Path.of(directory).toAbsolutePath());
        for (Path needed : List.of(build.server(), build.benchmark())) {
            if (!Files.exists(needed)) {
                throw new IOException("--against must be 'zookeeper', 'etcd', 'tls' or the directory of another"
                        + " Fluxkeeper build; cannot find " + needed);
            }
        }
        return new ServiceSpec(
                directory,
                FluxkeeperLauncher.of(Installation.of(build, group), Client.FLUXKEEPER, options),
                Client.FLUXKEEPER,
                LoadClasses.beside(Build.ownJar()) + File.pathSeparator + build.benchmark());
    }
}
