package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.replica.contract.PeerFrameCodec;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.host.PeerPort;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.link.HostResolver;
import io.fluxkeeper.server.loop.BlobTasks;
import io.fluxkeeper.server.loop.Mailbox;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.loop.StoreTasks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.resources.LoopResources;

/**
 * The links to all other peers. A link is one TCP connection, dialled by the peer with the larger id. It carries two
 * ordered message streams in each direction: the log lane for replication, and the live lane for pings, votes and
 * forwarded requests. The first error closes a link permanently, and a new link is dialled. Each lane delivers a prefix
 * of the frames sent on it: whole, in order and without gaps.
 */
public final class PeerLinks implements PeerPort {
    private static final Logger log = LoggerFactory.getLogger(PeerLinks.class);

    private final PeerLinksConfig config;
    private final LoopResources loops;
    private final StoreTasks storeThread;
    private final RemotePeers remotePeers;
    private final PeerListener listener;
    private final SnapshotSender snapshotSender;
    private final BlobTransfer values;
    private final VersionCheck versions;
    private final SnapshotReceiver.Shared receiverServices;
    private final HostResolver names;
    private final LinkRequests repairs;
    private final LinkRequests relays;
    /** The listening server. Set once by {@link #start} and read by {@link #stop}, possibly on another thread. */
    private volatile @Nullable DisposableServer server;

    /**
     * Creates the links, which stay inactive until {@link #start}.
     *
     * @param foreign supplies this peer's ensemble id, and tracks peers that report a different id
     * @param codec encodes and decodes all peer messages
     * @param loaders creates the loader that builds a state from a received snapshot
     * @param loops the event loops; the caller must dispose of them after {@link #stop}
     */
    public PeerLinks(
            PeerLinksConfig config,
            ForeignPeers foreign,
            PeerFrameCodec codec,
            Mailbox mailbox,
            StoreTasks storeThread,
            BlobTasks valueThread,
            Function<byte[], Mono<byte[]>> repairResponder,
            Function<byte[], Mono<byte[]>> relayResponder,
            Function<LocalState, StateMachine.Loader> loaders,
            LoopResources loops,
            PeerMeters meters) {
        this.config = config;
        this.loops = loops;
        this.storeThread = storeThread;
        this.snapshotSender = new SnapshotSender(
                storeThread,
                mailbox,
                config.timing().stateTransferMax(),
                loops.onServer(LoopResources.DEFAULT_NATIVE).next(),
                (peer, link) -> link(peer, link) != null);
        this.receiverServices = new SnapshotReceiver.Shared(
                storeThread, mailbox, loaders, config.timing().stateTransferMax());
        this.values = new BlobTransfer(valueThread, mailbox);
        this.versions = new VersionCheck(config.self());
        this.repairs = LinkRequests.repairs(repairResponder);
        this.relays = LinkRequests.relays(relayResponder);
        PeerLink.Shared shared =
                new PeerLink.Shared(codec, mailbox, config.bounds(), snapshotSender, values, repairs, relays, versions);
        this.names = HostResolver.of(config.hosts(), loops);
        this.remotePeers = new RemotePeers(config, foreign, shared, loops, names, meters);
        this.listener = new PeerListener(config, foreign, remotePeers, shared);
    }

    /** Starts listening and dialling on subscription. Emits the bound address, or fails with the bind error. */
    public Mono<InetSocketAddress> start() {
        return listener.bind(loops).map(bound -> {
            server = bound;
            remotePeers.start();
            SocketAddress address = bound.address();
            log.info("peer {} listens for peers at {}", config.self(), address);
            return (InetSocketAddress) address;
        });
    }

    /** Closes everything on subscription. Completes when the listener is closed and all links are down. */
    public Mono<Void> stop() {
        return Mono.defer(() -> {
            List<Mono<Void>> ends = new ArrayList<>(List.of(remotePeers.stop()));
            DisposableServer bound = server;
            if (bound != null) {
                bound.dispose();
                ends.add(bound.onDispose());
            }
            snapshotSender.releaseAll("this peer is stopping");
            return Mono.when(ends).doFinally(ended -> names.close());
        });
    }

    @Override
    public void send(ReplicaEffect.SendFrame frame) {
        PeerLink link = link(frame.to(), frame.link());
        if (link != null) {
            link.send(frame);
        }
    }

    @Override
    public void disconnect(PeerId peer, long number, String reason) {
        PeerLink link = link(peer, number);
        if (link != null) {
            link.close(reason);
        }
    }

    @Override
    public void requireVersion(int semanticsVersion) {
        versions.require(semanticsVersion);
    }

    @Override
    public void linkWith(SortedMap<PeerId, String> peers) {
        remotePeers.set(peers);
    }

    @Override
    public void fetchValues(ReplicaEffect.FetchBlobs wanted) {
        values.fetch(wanted, link(wanted.from(), wanted.link()));
    }

    @Override
    public void stateTransfer(ReplicaEffect.StateTransfer wanted) {
        wanted.step().handledBy(new Steps(wanted.local()));
    }

    /**
     * Maps each linked peer to a function, which sends that peer a repair request and returns the
     * response. Thread-safe.
     */
    public SortedMap<PeerId, Function<byte[], Mono<byte[]>>> repairSources() {
        SortedMap<PeerId, Function<byte[], Mono<byte[]>>> sources = new TreeMap<>();
        for (PeerId peer : remotePeers.peers()) {
            PeerSlot slot = remotePeers.slot(peer);
            PeerLink link = slot == null ? null : slot.current();
            if (link != null) {
                sources.put(peer, request -> repairs.request(link, request));
            }
        }
        return sources;
    }

    /** Sends a relayed administrative request to a peer, and returns its response. Thread-safe. */
    public Mono<byte[]> relay(PeerId peer, byte[] request) {
        PeerSlot slot = remotePeers.slot(peer);
        PeerLink link = slot == null ? null : slot.current();
        if (link == null) {
            return Mono.error(new TransferException("it is not connected to peer " + config.self()));
        }
        return relays.request(link, request);
    }

    /** Performs the steps of snapshot transfers. */
    private final class Steps implements Effect.TransferHandler {
        private final LocalState local;

        Steps(LocalState local) {
            this.local = local;
        }

        @Override
        public void onPinSnapshot(Effect.PinSnapshot offer) {
            snapshotSender.offer(offer);
        }

        @Override
        public void onReleaseSnapshot(Effect.ReleaseSnapshot release) {
            snapshotSender.release(release.transfer(), "this peer cancelled the transfer");
        }

        @Override
        public void onFetchSnapshot(Effect.FetchSnapshot fetch) {
            SnapshotReceiver.start(receiverServices, fetch, local, link(fetch.from(), fetch.link()));
        }

        @Override
        public void onDiscardSnapshot(Effect.DiscardSnapshot discard) {
            storeThread.execute((inUse, files) -> discard(discard.file(), files));
        }

        @Override
        public void onInstallSnapshot(Effect.InstallSnapshot install) {
            // End outgoing transfers first, because they read from the store that is about to be closed.
            snapshotSender.releaseAll("this peer is replacing its state with a received snapshot");
            storeThread.install(install.file(), install.keepOld());
        }
    }

    private static void discard(String file, StateStores files) {
        try {
            files.delete(file);
        } catch (IOException failure) {
            // The file is unused, and unused files are deleted at the next start.
            log.warn("could not delete the received snapshot {}", file, failure);
        }
    }

    private @Nullable PeerLink link(PeerId peer, long number) {
        PeerSlot slot = remotePeers.slot(peer);
        return slot == null ? null : slot.link(number);
    }
}
