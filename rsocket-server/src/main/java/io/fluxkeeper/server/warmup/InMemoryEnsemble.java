package io.fluxkeeper.server.warmup;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.MessageCodec;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.Replica;
import io.fluxkeeper.core.replica.contract.PeerFrameCodec;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.host.EffectExecutor;
import io.fluxkeeper.core.state.StateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three replicas in memory. Peer messages and client requests go through the real codecs. Writes are durable
 * immediately.
 */
final class InMemoryEnsemble {
    private static final int PEERS = 3;
    private static final int TICK_MILLIS = 50;
    private static final long INCARNATION = 1;
    /** The link number that all links share. One number is enough, because links are never reopened. */
    private static final long LINK = 1;
    /**
     * The maximum number of rounds to run before all peers must be idle. In one round, each peer processes one batch of
     * inputs. An election, the longest case, takes about twenty rounds.
     */
    private static final int ROUNDS_MAX = 1_000;
    /** The maximum number of ticks to wait for a response. A heartbeat that is sent to a follower needs one tick. */
    private static final int ANSWER_TICKS_MAX = 10;

    private final SortedMap<PeerId, InMemoryPeer> peers = new TreeMap<>();
    private final PeerFrameCodec frames;

    /**
     * Creates the replicas and links them.
     *
     * @param broadcasts creates a consensus instance with empty persistent state
     */
    InMemoryEnsemble(Function<Ensemble, AtomicBroadcast> broadcasts, PeerFrameCodec frames) {
        this.frames = frames;
        TreeSet<PeerId> ids = new TreeSet<>();
        IntStream.rangeClosed(1, PEERS).forEach(id -> ids.add(new PeerId(id)));
        for (PeerId id : ids) {
            peers.put(id, new InMemoryPeer(id, broadcasts.apply(new Ensemble(id, ids)), ids));
        }
        for (InMemoryPeer node : peers.values()) {
            ids.stream().filter(other -> !other.equals(node.id)).forEach(node::linkUp);
        }
        runUntilIdle();
    }

    /** Advances time by one tick, and runs until all peers are idle. */
    void tick() {
        peers.values().forEach(InMemoryPeer::tick);
        runUntilIdle();
    }

    boolean allServing() {
        return peers.values().stream().allMatch(node -> node.status().serving());
    }

    /** Returns the leader's id, or null if no leader is serving. */
    @Nullable PeerId leader() {
        return peers.values().stream()
                .filter(node -> node.status().serving() && node.status().role() == Role.LEADING)
                .map(node -> node.id)
                .findFirst()
                .orElse(null);
    }

    /** Any follower. */
    PeerId follower() {
        return peers.values().stream()
                .filter(node -> node.status().role() == Role.FOLLOWING)
                .map(node -> node.id)
                .findFirst()
                .orElseThrow();
    }

    /** Removes the peer abruptly, as in a crash. */
    void kill(PeerId victim) {
        peers.remove(victim);
        peers.values().forEach(node -> node.linkDown(victim));
        runUntilIdle();
    }

    /** Sends a request and returns its response, advancing time if necessary. */
    ServerReply submit(PeerId peer, ClientRequest request) {
        InMemoryPeer node = peerById(peer);
        node.submit(request);
        runUntilIdle();
        for (int tick = 0; tick < ANSWER_TICKS_MAX; tick++) {
            ServerReply reply = node.pollReply();
            if (reply != null) {
                return reply;
            }
            tick();
        }
        throw new IllegalStateException("no response to warm-up request " + request);
    }

    /** Starts a watch, and returns the items that are available immediately. */
    List<WatchItem> watch(PeerId peer, ClientRequest.Watch request, long items) {
        InMemoryPeer node = peerById(peer);
        node.watch(request, items);
        runUntilIdle();
        return node.drainItems();
    }

    private InMemoryPeer peerById(PeerId id) {
        InMemoryPeer node = peers.get(id);
        if (node == null) {
            throw new IllegalArgumentException("peer " + id + " is not in the ensemble");
        }
        return node;
    }

    private void runUntilIdle() {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            boolean moved = false;
            for (InMemoryPeer node : peers.values()) {
                moved |= node.drain();
            }
            if (!moved) {
                return;
            }
        }
        throw new IllegalStateException("the warm-up replicas did not become idle within " + ROUNDS_MAX + " rounds");
    }

    /** A replica with its queue of inputs. */
    private final class InMemoryPeer {
        private final PeerId id;
        private final Replica replica;
        private final ArrayDeque<ReplicaInput> inputs = new ArrayDeque<>();
        private final List<ReplicaEffect> effects = new ArrayList<>();
        private final List<WatchItem> items = new ArrayList<>();
        private final EffectExecutor executor = InMemoryPorts.executor(this::send, this::consensus, this::emitted);
        private long lastSubscription;
        private @Nullable ServerReply reply;

        InMemoryPeer(PeerId id, AtomicBroadcast broadcast, TreeSet<PeerId> ids) {
            this.id = id;
            ReplicaConfig config = new ReplicaConfig(
                    new Ensemble(id, ids), INCARNATION, TICK_MILLIS, ReplicaConfig.Bounds.DEFAULT, "warmup");
            replica = new Replica(config, broadcast, new StateMachine(), 0);
        }

        Effect.Status status() {
            return replica.view().status();
        }

        void linkUp(PeerId other) {
            consensus(new Input.LinkUp(other, LINK));
        }

        void linkDown(PeerId other) {
            consensus(new Input.LinkDown(other, LINK));
        }

        void tick() {
            consensus(new Input.Tick());
        }

        void submit(ClientRequest request) {
            inputs.add(new ReplicaInput.Requested(
                    id.value(),
                    this::answered,
                    throughCodec(request),
                    new byte[ClientRequest.OpenSession.PASSWORD_BYTES],
                    List.of()));
        }

        void watch(ClientRequest.Watch request, long demand) {
            inputs.add(new ReplicaInput.Subscribed(
                    id.value(), ++lastSubscription, (ClientRequest.Watch) throughCodec(request), List.of()));
            inputs.add(new ReplicaInput.Demanded(lastSubscription, demand));
        }

        @Nullable ServerReply pollReply() {
            ServerReply taken = reply;
            reply = null;
            return taken;
        }

        List<WatchItem> drainItems() {
            List<WatchItem> taken = List.copyOf(items);
            items.clear();
            return taken;
        }

        /** Processes one batch of inputs, and returns whether there was anything to do. */
        boolean drain() {
            if (inputs.isEmpty() && !replica.hasMoreToDo()) {
                return false;
            }
            for (int waiting = inputs.size(); waiting > 0; waiting--) {
                replica.handle(inputs.remove(), 0, effects);
            }
            replica.endOfBatch(effects);
            executor.accept(effects);
            effects.clear();
            return true;
        }

        private void answered(ServerReply answer, Zxid applied) {
            encode(answer);
            reply = answer;
        }

        private void emitted(WatchItem item) {
            encode(item);
            items.add(item);
        }

        private void send(ReplicaEffect.SendFrame frame) {
            InMemoryPeer to = peers.get(frame.to());
            if (to == null) {
                return;
            }
            BinaryWriter bytes = new BinaryWriter(256);
            frame.messages().forEach(message -> frames.write(message, bytes));
            for (PeerMessage message : frames.read(new BinaryReader(bytes.array(), 0, bytes.size()))) {
                to.consensus(new Input.Received(id, LINK, message));
            }
        }

        private void consensus(Input input) {
            inputs.add(new ReplicaInput.Consensus(input));
        }
    }

    private static ClientRequest throughCodec(ClientRequest request) {
        byte[] bytes = encode(request);
        try {
            return codecOf(request).readRequest(Routes.of(request).request(), bytes, 0, bytes.length);
        } catch (MalformedRequestException impossible) {
            throw new IllegalStateException("could not decode an encoded request: " + request, impossible);
        }
    }

    private static byte[] encode(Object message) {
        return codecOf(message).write(message);
    }

    /** The codec that the Java client and a peer would use for this message. */
    private static MessageCodec codecOf(Object message) {
        return CompactCodec.INSTANCE.has(message.getClass())
                ? CompactCodec.INSTANCE
                : ApiCodec.of(ApiCodec.Format.CBOR);
    }
}
