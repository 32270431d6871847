package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.link.HostResolver;
import io.fluxkeeper.server.loop.PeerMeters;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/**
 * The changing set of peers that this peer keeps links to. Each has a {@link PeerSlot} and a
 * {@link PeerDialer}. Updated by the replica thread, which never blocks here, and read by event loops.
 */
final class RemotePeers {
    private static final Logger log = LoggerFactory.getLogger(RemotePeers.class);

    private final PeerLinksConfig config;
    private final ForeignPeers foreign;
    private final PeerLink.Shared shared;
    private final LoopResources loops;
    private final HostResolver names;
    private final PeerMeters meters;
    private final AtomicLong lastLink = new AtomicLong();
    private final Map<PeerId, InetSocketAddress> addresses;
    private final ConcurrentSkipListMap<PeerId, RemotePeer> remotePeers = new ConcurrentSkipListMap<>();

    /** Whether dialling has started. This object's lock guards this flag and the diallers. */
    private boolean started;

    private boolean stopped;

    private static final class RemotePeer {
        final PeerSlot slot;
        final PeerMeters meters;

        @Nullable PeerDialer dialer;

        RemotePeer(PeerSlot slot, PeerMeters meters) {
            this.slot = slot;
            this.meters = meters;
        }
    }

    RemotePeers(
            PeerLinksConfig config,
            ForeignPeers foreign,
            PeerLink.Shared shared,
            LoopResources loops,
            HostResolver names,
            PeerMeters meters) {
        this.config = config;
        this.foreign = foreign;
        this.shared = shared;
        this.loops = loops;
        this.names = names;
        this.meters = meters;
        this.addresses = new ConcurrentHashMap<>(config.addresses());
        config.ensemble().others().forEach(this::add);
    }

    /** Returns the {@link PeerSlot} of a remote peer, or null if this peer keeps no link to that peer. */
    @Nullable PeerSlot slot(PeerId peer) {
        RemotePeer remotePeer = remotePeers.get(peer);
        return remotePeer == null ? null : remotePeer.slot;
    }

    /** The ids of the remote peers, in ascending order. */
    Set<PeerId> peers() {
        return Collections.unmodifiableSet(remotePeers.keySet());
    }

    /** The peer's host in the ensemble's configuration, or null if it is unknown. */
    @Nullable String hostOf(PeerId peer) {
        InetSocketAddress address = addresses.get(peer);
        return address == null ? null : address.getHostString();
    }

    synchronized void start() {
        started = true;
        remotePeers.keySet().forEach(this::dial);
    }

    /** Closes all links permanently. The result completes when they are down. */
    synchronized Mono<Void> stop() {
        stopped = true;
        List<Mono<Void>> ends = new ArrayList<>();
        for (RemotePeer remotePeer : remotePeers.values()) {
            ends.add(end(remotePeer, "this peer is stopping"));
        }
        return Mono.when(ends);
    }

    /**
     * Replaces the set of peers.
     *
     * @param wanted each peer's address as {@code HOST:PORT}, or an empty string to keep its current address; may
     *     include this peer
     */
    synchronized void set(SortedMap<PeerId, String> wanted) {
        if (stopped) {
            return;
        }
        SortedMap<PeerId, String> others = new TreeMap<>(wanted);
        others.remove(config.self());
        for (Map.Entry<PeerId, String> other : others.entrySet()) {
            updateAddress(other.getKey(), other.getValue());
            if (!remotePeers.containsKey(other.getKey())) {
                add(other.getKey());
                log.debug("added peer {} to the set of linked peers", other.getKey());
            }
            dial(other.getKey());
        }
        for (PeerId peer : new TreeSet<>(remotePeers.keySet())) {
            RemotePeer gone = others.containsKey(peer) ? null : remotePeers.remove(peer);
            if (gone != null) {
                end(gone, "peer " + peer + " does not belong to the ensemble any more")
                        .subscribe();
                log.debug("peer {} does not belong to the ensemble any more", peer);
            }
        }
        foreign.peers(others.keySet());
    }

    private void updateAddress(PeerId peer, String address) {
        int colon = address.lastIndexOf(':');
        if (colon > 0) {
            String host = address.substring(0, colon);
            boolean bracketed = host.startsWith("[") && host.endsWith("]");
            addresses.put(
                    peer,
                    InetSocketAddress.createUnresolved(
                            bracketed ? host.substring(1, host.length() - 1) : host,
                            Integer.parseInt(address.substring(colon + 1))));
        }
    }

    private void add(PeerId peer) {
        PeerMeters own = meters.child();
        PeerSlot slot = new PeerSlot(
                peer,
                shared.mailbox(),
                lastLink,
                new LinkMetrics(own, peer),
                () -> foreign.linked(peer),
                shared.snapshotSender()::linkDown);
        remotePeers.put(peer, new RemotePeer(slot, own));
    }

    private void dial(PeerId peer) {
        RemotePeer remotePeer = remotePeers.get(peer);
        if (started && remotePeer != null && remotePeer.dialer == null && addresses.containsKey(peer)) {

            PeerDialer dialer = new PeerDialer(config, addresses, foreign, remotePeer.slot, shared, loops, names);
            remotePeer.dialer = dialer;
            dialer.start();
        }
    }

    private static Mono<Void> end(RemotePeer remotePeer, String why) {
        if (remotePeer.dialer != null) {
            remotePeer.dialer.stop(why);
        }
        return remotePeer.slot.stop(why).doFinally(down -> remotePeer.meters.close());
    }
}
