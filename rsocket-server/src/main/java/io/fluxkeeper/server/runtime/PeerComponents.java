package io.fluxkeeper.server.runtime;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.Journal;
import io.fluxkeeper.core.repair.RepairPolicy;
import io.fluxkeeper.core.replica.host.ClientPort;
import io.fluxkeeper.core.replica.host.PeerPort;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.admin.PrometheusExporter;
import io.fluxkeeper.server.audit.RequestObservers;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.loop.BlobTasks;
import io.fluxkeeper.server.loop.Mailbox;
import io.fluxkeeper.server.loop.PeerFailure;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.loop.ReplicaExecutor;
import io.fluxkeeper.server.loop.ReplicaSteps;
import io.fluxkeeper.server.loop.StateSize;
import io.fluxkeeper.server.loop.StoreTasks;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Creates the components of a running peer: real ones in {@link PeerAssembly}, fakes in tests. */
public interface PeerComponents {
    /** Creates the health state that probes read. */
    default HealthState healthState() {
        return new HealthState();
    }

    /** Opens the data directory and recovers. Blocks; called on a plain thread that is never interrupted. */
    Opened open(ServerConfig config) throws Exception;

    /**
     * Whether other voters hold the same data, and could therefore repair this peer. Reads the disk; call it after
     * {@link #open}.
     */
    default boolean isReplicated() {
        return false;
    }

    /** Opens the admin port, if {@link ServerConfig#admin} is set. Called first; blocks until the port is bound. */
    Admin admin(ServerConfig config, HealthState healthState, PrometheusExporter metrics) throws Exception;

    /** Creates the executor that runs the replica. */
    ReplicaExecutor replicaExecutor(ServerConfig config, PeerFailure failure);

    /**
     * Opens the peer port and starts dialling the other peers. Blocks until the port is bound. Called after {@link
     * #open}.
     */
    Peers peers(Host host) throws Exception;

    /** Opens the client ports, and blocks until they are bound. Called after all other components have been created. */
    Clients clients(Host host) throws Exception;

    /**
     * The opened data directory.
     *
     * @param committed the last transaction known to be committed
     * @param applied the last transaction applied to the state
     * @param ensembleId 0 if this peer does not know it yet
     * @param incarnation identifies this start of the peer; increases with every start
     * @param note a warning for the operator about the recovery; empty if there is none
     * @param lock closed last; releases the data directory
     */
    record Opened(
            ReplicaSteps replica,
            StateSize stateSize,
            Journal journal,
            StateStore store,
            StateStores stores,
            BlobFiles values,
            Zxid committed,
            Zxid applied,
            long ensembleId,
            long incarnation,
            String note,
            AutoCloseable lock) {}

    /**
     * The running peer's services that the ports depend on.
     *
     * @param ensembleId supplies the ensemble id, or 0 while it is unknown
     * @param requestObservers the observers of client requests
     * @param misplaced called on any thread if other peers reveal that the data directory belongs to another ensemble
     */
    record Host(
            ServerConfig config,
            Opened opened,
            Mailbox mailbox,
            StoreTasks store,
            BlobTasks values,
            LongSupplier ensembleId,
            PeerMeters meters,
            RequestObservers requestObservers,
            Consumer<StartException> misplaced,
            RepairPolicy.Peer repairs,
            PeerFailure failure) {}

    /**
     * The admin port.
     *
     * @param address the bound address
     * @param close closes the port on subscription
     */
    record Admin(HostPort address, Mono<Void> close) {}

    /**
     * The connections to other peers, and their listener.
     *
     * @param address the bound address; null if there is no peer port
     * @param close closes the listener and all links on subscription
     */
    record Peers(PeerPort port, @Nullable HostPort address, Mono<Void> close) {}

    /**
     * The client connections and their listeners. The addresses have the bound ports.
     *
     * @param webSocketAddress null if WebSocket is disabled
     * @param zooKeeperAddress null if the ZooKeeper protocol is disabled
     * @param zooKeeperSecureAddress null if the secure ZooKeeper port is disabled
     * @param disperse on subscription, gradually sends the TLS clients to other peers
     * @param close on subscription, closes the listeners, and then each connection once its output is flushed
     */
    record Clients(
            ClientPort port,
            HostPort address,
            @Nullable HostPort webSocketAddress,
            @Nullable HostPort zooKeeperAddress,
            @Nullable HostPort zooKeeperSecureAddress,
            Mono<Void> disperse,
            Mono<Void> close) {}
}
