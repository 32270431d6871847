package io.fluxkeeper.server;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.Journal;
import io.fluxkeeper.core.journal.ValueFiles;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.server.admin.Exposition;
import io.fluxkeeper.server.admin.Vitals;
import io.fluxkeeper.server.audit.Oversight;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.loop.ClientPort;
import io.fluxkeeper.server.loop.Mailbox;
import io.fluxkeeper.server.loop.PeerFailure;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.loop.PeerPort;
import io.fluxkeeper.server.loop.ReplicaExecutor;
import io.fluxkeeper.server.loop.ReplicaSteps;
import io.fluxkeeper.server.loop.StateSize;
import io.fluxkeeper.server.loop.StoreTasks;
import io.fluxkeeper.server.loop.ValueTasks;
import io.fluxkeeper.server.repair.RepairThread;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Creates the parts of a running peer: the real ones in {@link PeerAssembly}, others in tests. */
interface PeerParts {
    /** What answers probes. */
    default Vitals vitals() {
        return new Vitals();
    }

    /** Opens the data directory and recovers. Blocks; called on a plain thread that is never interrupted. */
    Opened open(ServerConfig config) throws Exception;

    /** Whether other voters hold the same data, so that they could repair this peer. Reads the disk; call it after {@link #open}. */
    default boolean isReplicated() {
        return false;
    }

    /** Listens for whoever looks after the peer. Blocks until it listens; called first, if {@link ServerConfig#admin} says so. */
    Admin admin(ServerConfig config, Vitals vitals, Exposition metrics) throws Exception;

    /** Where its replica will run. */
    ReplicaExecutor replicaExecutor(ServerConfig config, PeerFailure failure);

    /** Listens for other peers and dials them. Blocks until it listens; called after {@link #open}. */
    Peers peers(Host host) throws Exception;

    /** Listens for clients. Blocks until it listens; called last. */
    Clients clients(Host host) throws Exception;

    /**
     * The opened data directory.
     *
     * @param committed the last transaction known to be committed
     * @param applied the last transaction applied to the state
     * @param ensembleId 0 if this peer does not know it yet
     * @param incarnation of this process, higher than that of any earlier process of this peer
     * @param note what an operator should know about the recovery; empty for nothing
     * @param lock closed last; releases the data directory
     */
    record Opened(
            ReplicaSteps replica,
            StateSize stateSize,
            Journal journal,
            StateStore store,
            StateStores stores,
            ValueFiles values,
            Zxid committed,
            Zxid applied,
            long ensembleId,
            long incarnation,
            String note,
            AutoCloseable lock) {}

    /**
     * What the ports need from their host.
     *
     * @param ensembleId as currently known; 0 before that
     * @param oversight what is told of clients' requests
     * @param misplaced called on any thread if other peers show that this one cannot run here, with the reason
     */
    record Host(
            ServerConfig config,
            Opened opened,
            Mailbox mailbox,
            StoreTasks store,
            ValueTasks values,
            LongSupplier ensembleId,
            PeerMeters meters,
            Oversight oversight,
            Consumer<StartException> misplaced,
            RepairThread.Peer repairs,
            PeerFailure failure) {}

    /**
     * The port for whoever looks after the peer.
     *
     * @param address with the actual port
     * @param close closes it, when subscribed to
     */
    record Admin(HostPort address, Mono<Void> close) {}

    /**
     * The connections to other peers, with their listener.
     *
     * @param address it listens on, with the actual port; null if there are no other peers
     * @param close closes the listener and all links, when subscribed to
     */
    record Peers(PeerPort port, @Nullable HostPort address, Mono<Void> close) {}

    /**
     * The connections to clients, with their listeners, at addresses with the actual ports.
     *
     * @param webSocketAddress null if WebSocket is disabled
     * @param zooKeeperAddress null if ZooKeeper's protocol is disabled
     * @param close closes the listeners, and all connections once everything written has been sent; when subscribed to
     */
    record Clients(
            ClientPort port,
            HostPort address,
            @Nullable HostPort webSocketAddress,
            @Nullable HostPort zooKeeperAddress,
            Mono<Void> close) {}
}
