package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Launches Fluxkeeper.
 *
 * @param client the load generator's client library; the peers open their ZooKeeper port only for ZooKeeper's client
 * @param flags extra flags for each peer
 */
record FluxkeeperLauncher(
        Installation installation, Client client, Encryption encryption, String heap, List<String> flags)
        implements EnsembleLauncher {
    static FluxkeeperLauncher of(Installation installation, Client client, String heap, String consensus) {
        return new FluxkeeperLauncher(installation, client, Encryption.NONE, heap, List.of("--consensus", consensus));
    }

    FluxkeeperLauncher withSecret() {
        return new FluxkeeperLauncher(installation, client, Encryption.SECRET, heap, flags);
    }

    @Override
    public Running start(ProcessGroup group, IntUnaryOperator route) throws IOException, InterruptedException {
        return start(group, route, flags, false);
    }

    @Override
    public EnsembleLauncher observed(@Nullable Duration scrubInterval) {
        return (group, route) -> {
            List<String> all = new ArrayList<>(flags);
            if (scrubInterval != null) {
                Path file = Files.writeString(
                        group.directory().resolve("scrub.yaml"),
                        "scrub:\n  interval: " + scrubInterval.toSeconds() + "s\n");
                all.addAll(List.of("--config", file.toString()));
            }
            return start(group, route, all, true);
        };
    }

    private Running start(ProcessGroup group, IntUnaryOperator route, List<String> allFlags, boolean withProbes)
            throws IOException, InterruptedException {
        List<Integer> ports = Ports.free(4 * PEERS);
        List<String> addresses = EnsembleLauncher.addresses(ports.subList(0, PEERS));
        List<Integer> zooKeeperPorts = ports.subList(2 * PEERS, 3 * PEERS);
        List<String> common = new ArrayList<>(allFlags);
        List<String> get = new ArrayList<>(List.of("-c", addresses.get(0), "get", "/"));
        Path secret = encryption == Encryption.NONE ? null : newSecret(group);
        if (secret != null) {
            common.addAll(List.of("--secret", secret.toString()));
        }
        List<GcLog> pauses = EnsembleLauncher.gcLogs(group);
        List<ChildProcess> peers = new ArrayList<>();
        List<ServerProbe> probes = new ArrayList<>();
        for (int id = 1; id <= PEERS; id++) {
            Path data = group.directory().resolve("peer-" + id);
            List<String> args = new ArrayList<>(common);
            args.addAll(List.of(
                    "--ensemble", members(id, ports, route), "--id", Integer.toString(id), "--data", data.toString()));
            if (withProbes) {
                int adminPort = ports.get(3 * PEERS + id - 1);
                args.addAll(List.of("--admin", "127.0.0.1:" + adminPort));
                probes.add(new FluxkeeperProbe(data, adminPort));
            }
            if (client == Client.ZOOKEEPER) {
                args.addAll(
                        List.of("--zookeeper-port", zooKeeperPorts.get(id - 1).toString()));
            }
            List<String> jvmOptions = List.of("-Xmx" + heap, pauses.get(id - 1).jvmOption());
            peers.add(group.start("peer " + id, installation.server(jvmOptions, args), ": clients at "));
        }
        for (ChildProcess peer : peers) {
            peer.awaitReady(READY_TIME);
        }
        if (client == Client.ZOOKEEPER) {
            addresses = EnsembleLauncher.addresses(zooKeeperPorts);
            ServerModes.awaitServing(addresses, READY_TIME);
        }
        Path token = secret == null ? null : newToken(secret, addresses);
        if (token != null) {
            get.addAll(List.of("--token-file", token.toString()));
        }
        return new Running(peers, pauses, addresses, token, installation.command(get), probes);
    }

    private static String members(int self, List<Integer> ports, IntUnaryOperator route) {
        return IntStream.range(0, PEERS)
                .mapToObj(i -> (i + 1) + "=127.0.0.1:"
                        + EnsembleLauncher.dialled(self, i + 1, ports.get(PEERS + i), route) + ":" + ports.get(i))
                .collect(Collectors.joining(","));
    }

    private Path newSecret(ProcessGroup group) throws IOException, InterruptedException {
        Path secret = group.directory().resolve("secret");
        Process printing = installation
                .secret()
                .redirectOutput(secret.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (printing.waitFor() != 0) {
            throw new IOException("fluxkeeper secret failed");
        }
        return secret;
    }

    /** The load runs as an ordinary user, because an operator would skip the ACL checks. */
    private static Path newToken(Path secret, List<String> addresses) throws IOException {
        Mono<FluxkeeperClient> operator = FluxkeeperClient.builder()
                .addresses(addresses.toArray(String[]::new))
                .secretFile(secret)
                .requestTimeout(READY_TIME)
                .connect();
        String token = Mono.usingWhen(
                        operator,
                        client -> client.admin()
                                .users()
                                .add("load", null)
                                .then(client.admin().users().addToken("load", "benchmark")),
                        FluxkeeperClient::close)
                .blockOptional()
                .orElseThrow();
        return Files.writeString(secret.resolveSibling("token"), token);
    }
}
