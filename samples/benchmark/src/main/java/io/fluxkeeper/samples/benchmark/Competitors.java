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
    private static final String SECRET = "secret";

    private final String heap;
    private final String consensus;
    private final ProcessGroup group;
    private @Nullable Installation own;

    /** @param group the process group into whose directory the builds are unpacked; it must outlive the services */
    Competitors(String heap, String consensus, ProcessGroup group) {
        this.heap = heap;
        this.consensus = consensus;
        this.group = group;
    }

    /**
     * Returns the services to compare, with the baseline first. The baseline is the first product or build named in
     * {@code against}. If only {@code secret} is named, the baseline is this build without a secret.
     */
    List<ServiceSpec> resolve(List<String> against) throws IOException, InterruptedException {
        String jar = Build.ownJar().toString();
        List<ServiceSpec> services = new ArrayList<>();
        boolean secret = false;
        for (String name : against) {
            switch (name.toLowerCase(Locale.ROOT)) {
                case ZOOKEEPER -> services.addAll(zooKeeper());
                case ETCD -> services.add(new ServiceSpec(ETCD, new EtcdLauncher(), Client.ETCD, jar));
                case SECRET -> secret = true;
                default ->
                    services.add(
                            name.startsWith(ServerJvm.PREFIX)
                                    ? new ServiceSpec(
                                            name,
                                            FluxkeeperLauncher.of(install(name), Client.FLUXKEEPER, heap, consensus),
                                            Client.FLUXKEEPER,
                                            jar)
                                    : otherBuild(name));
            }
        }
        FluxkeeperLauncher launcher = ownLauncher(Client.FLUXKEEPER);
        services.add(new ServiceSpec("Fluxkeeper", launcher, Client.FLUXKEEPER, jar));
        if (secret) {
            services.add(new ServiceSpec("Fluxkeeper with a secret", launcher.withSecret(), Client.FLUXKEEPER, jar));
        }
        return services;
    }

    /**
     * Returns the services that ZooKeeper's client can load, with this build last.
     *
     * @param against {@code zookeeper}, the directories of other builds, or this build on another {@link ServerJvm}
     */
    List<ServiceSpec> forZooKeepersClient(List<String> against) throws IOException, InterruptedException {
        List<ServiceSpec> both = zooKeeper();
        ServiceSpec ours = both.get(1);
        List<ServiceSpec> services = new ArrayList<>();
        for (String name : against) {
            services.add(
                    name.equalsIgnoreCase(ZOOKEEPER)
                            ? both.get(0)
                            : new ServiceSpec(
                                    name,
                                    FluxkeeperLauncher.of(install(name), Client.ZOOKEEPER, heap, consensus),
                                    ours.client(),
                                    ours.loadClassPath()));
        }
        services.add(new ServiceSpec("Fluxkeeper", ours.ensemble(), ours.client(), ours.loadClassPath()));
        return services;
    }

    private Installation install(String name) throws IOException, InterruptedException {
        return name.startsWith(ServerJvm.PREFIX)
                ? Installation.of(Build.own(), group, ServerJvm.parse(name))
                : Installation.of(built(name), group);
    }

    private FluxkeeperLauncher ownLauncher(Client client) throws IOException, InterruptedException {
        if (own == null) {
            own = Installation.of(Build.own(), group);
        }
        return FluxkeeperLauncher.of(own, client, heap, consensus);
    }

    private List<ServiceSpec> zooKeeper() throws IOException, InterruptedException {
        Path directory = Build.own().directory().resolve("samples/distributions/zookeeper/target/jars");
        String jars = Files.isDirectory(directory) ? JavaProgram.jarsOf(directory) : "";
        if (!jars.contains("curator-recipes")) {
            throw new IOException("the jars of ZooKeeper and Curator are not in " + directory
                    + "; download them with: mvn -q -f samples/distributions -pl zookeeper clean package");
        }
        // Omit Curator and Guava from the server's class path. ZooKeeper's distribution does not include them, and
        // searching extra jars would slow it down unfairly.
        String server = Stream.of(jars.split(File.pathSeparator))
                .filter(jar -> !new File(jar).getName().matches("(curator|guava)-.*"))
                .collect(Collectors.joining(File.pathSeparator));
        String load = jars + File.pathSeparator + Build.ownJar();
        return List.of(
                new ServiceSpec("ZooKeeper", new ZooKeeperLauncher(server, heap), Client.ZOOKEEPER, load),
                new ServiceSpec(
                        "Fluxkeeper, by ZooKeeper's client", ownLauncher(Client.ZOOKEEPER), Client.ZOOKEEPER, load));
    }

    /**
     * Describes the Fluxkeeper build in another directory. The launcher, server and client come from that build, but
     * the load generator comes from this one.
     */
    private ServiceSpec otherBuild(String directory) throws IOException, InterruptedException {
        Build build = built(directory);
        return new ServiceSpec(
                directory,
                launcherOf(build, Client.FLUXKEEPER),
                Client.FLUXKEEPER,
                LoadClasses.beside(Build.ownJar()) + File.pathSeparator + build.benchmark());
    }

    private FluxkeeperLauncher launcherOf(Build build, Client client) throws IOException, InterruptedException {
        return FluxkeeperLauncher.of(Installation.of(build, group), client, heap, consensus);
    }

    private static Build built(String directory) throws IOException {
        Build build = new Build(Path.of(directory).toAbsolutePath());
        for (Path needed : List.of(build.server(), build.benchmark())) {
            if (!Files.exists(needed)) {
                throw new IOException("--against must be 'zookeeper', 'etcd', 'secret' or the directory of another"
                        + " Fluxkeeper build; cannot find " + needed);
            }
        }
        return build;
    }
}
