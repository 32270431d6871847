package io.fluxkeeper.samples.processes;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A local ensemble. Each peer is a child process that listens on free ports of 127.0.0.1 and stores its data in a
 * temporary directory. When this process exits, except by SIGKILL, the peers are stopped and the directory is deleted.
 */
public final class LocalEnsemble implements AutoCloseable {
    /**
     * The server's main class. It is given by name, because this module does not depend on the server; only the samples
     * do.
     */
    private static final String SERVER = "io.fluxkeeper.server.Main";

    private static final String READY = ": clients at ";
    private static final Duration READY_TIME = Duration.ofSeconds(60);
    /** Each peer has three ports: for other peers, for native clients and for ZooKeeper clients. */
    private static final int PORTS = 3;

    private final ProcessGroup group;
    private final List<ChildProcess> peers = new ArrayList<>();
    private final List<JavaProgram> programs = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final List<String> zooKeeperAddresses = new ArrayList<>();

    private LocalEnsemble(String name) throws IOException {
        group = new ProcessGroup(name);
    }

    /**
     * Starts peers 1 to {@code count} and waits until each is listening. They begin serving shortly afterwards.
     *
     * @param name the prefix of the temporary directory's name
     * @param jvmOptions the JVM options of each peer
     * @param flags extra flags for each peer, in addition to its id, addresses and data directory
     * @throws IOException if a peer does not start; all processes and files are cleaned up first
     */
    public static LocalEnsemble start(String name, int count, List<String> jvmOptions, List<String> flags)
            throws IOException, InterruptedException {
        LocalEnsemble ensemble = new LocalEnsemble(name);
        try {
            ensemble.startAll(count, jvmOptions, flags);
            return ensemble;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            ensemble.group.abandon();
            throw failed;
        }
    }

    private void startAll(int count, List<String> jvmOptions, List<String> flags)
            throws IOException, InterruptedException {
        List<Integer> ports = Ports.free(PORTS * count);
        List<String> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int forClients = ports.get(PORTS * i + 1);
            members.add((i + 1) + "=127.0.0.1:" + ports.get(PORTS * i) + ":" + forClients);
            addresses.add("127.0.0.1:" + forClients);
            zooKeeperAddresses.add("127.0.0.1:" + ports.get(PORTS * i + 2));
        }
        for (int id = 1; id <= count; id++) {
            List<String> args = new ArrayList<>(List.of(
                    "--id",
                    Integer.toString(id),
                    "--ensemble",
                    String.join(",", members),
                    "--zookeeper-port",
                    Integer.toString(ports.get(PORTS * (id - 1) + 2)),
                    "--data",
                    directory().resolve("peer-" + id).toString()));
            args.addAll(flags);
            programs.add(JavaProgram.ofOwnClassPath(jvmOptions, SERVER, args));
            peers.add(group.start("peer " + id, programs.get(id - 1), READY));
        }
        for (ChildProcess peer : peers) {
            peer.awaitReady(READY_TIME);
        }
    }

    /** The client addresses, ordered by peer id. Includes peers that were killed. */
    public List<String> addresses() {
        return Collections.unmodifiableList(addresses);
    }

    /** The addresses for ZooKeeper clients, ordered by peer id. */
    public List<String> zooKeeperAddresses() {
        return Collections.unmodifiableList(zooKeeperAddresses);
    }

    /** The directory that holds the data of all peers. */
    public Path directory() {
        return group.directory();
    }

    /**
     * Returns a peer's process.
     *
     * @param id the peer's id, starting at 1
     */
    public ChildProcess peer(int id) {
        if (id < 1 || id > peers.size()) {
            throw new IllegalArgumentException("there is no peer " + id);
        }
        return peers.get(id - 1);
    }

    /**
     * Kills a peer, as {@code kill -9} does, and restarts it with its existing data. Does not wait for it to listen.
     */
    public void killAndRestart(int id) throws IOException, InterruptedException {
        peer(id).kill();
        peers.set(id - 1, group.start("peer " + id, programs.get(id - 1), READY));
    }

    /** The peer processes, ordered by id. */
    public List<ChildProcess> peers() {
        return Collections.unmodifiableList(peers);
    }

    /** Stops the peers and deletes their data. A peer that does not stop in time is killed. */
    @Override
    public void close() throws IOException, InterruptedException {
        group.close();
    }
}
