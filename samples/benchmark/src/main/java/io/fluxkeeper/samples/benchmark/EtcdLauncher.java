package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Launches the etcd on the {@code PATH}, version 3.4 or later. */
final class EtcdLauncher implements EnsembleLauncher {
    /**
     * The storage quota for etcd. The default of 2 GiB is too small for large values, because etcd keeps every revision
     * until compaction.
     */
    private static final long QUOTA_BYTES = 8L << 30;

    @Override
    public Running start(ProcessGroup group, IntUnaryOperator route) throws IOException, InterruptedException {
        List<Integer> ports = Ports.free(2 * PEERS);
        List<String> addresses = EnsembleLauncher.addresses(ports);
        List<String> advertised = EnsembleLauncher.addresses(
                ports.subList(PEERS, 2 * PEERS).stream().map(route::applyAsInt).toList());
        String cluster = IntStream.range(0, PEERS)
                .mapToObj(i -> "etcd-" + i + "=http://" + advertised.get(i))
                .collect(Collectors.joining(","));
        List<ChildProcess> peers = new ArrayList<>();
        for (int i = 0; i < PEERS; i++) {
            String name = "etcd-" + i;
            ProcessBuilder etcd = new ProcessBuilder(
                    "etcd",
                    "--name=" + name,
                    "--data-dir=" + group.directory().resolve(name),
                    "--listen-client-urls=http://" + addresses.get(i),
                    "--advertise-client-urls=http://" + addresses.get(i),
                    "--listen-peer-urls=http://" + addresses.get(PEERS + i),
                    "--initial-advertise-peer-urls=http://" + advertised.get(i),
                    "--initial-cluster=" + cluster,
                    "--auto-compaction-retention=1m",
                    "--quota-backend-bytes=" + QUOTA_BYTES);
            peers.add(group.start(name, etcd, "ready to serve client requests"));
        }
        for (ChildProcess peer : peers) {
            peer.awaitReady(READY_TIME);
        }
        ProcessBuilder get = new ProcessBuilder("etcdctl", "--endpoints=" + addresses.get(0), "get", "/");
        return new Running(peers, List.of(), addresses.subList(0, PEERS), null, get, List.of());
    }
}
