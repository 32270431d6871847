package io.fluxkeeper.core.replica.blob;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.Quorum;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.tree.ZnodeDataSource;
import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.value.BlobRef;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Decides which peer to ask for a damaged blob, and when to declare the blob lost. A blob reference includes a
 * checksum, so a copy from any connected peer will do, and repair needs no leader.
 *
 * <p>Declaring a blob lost changes neither the replicated state nor the disk. A lost blob can therefore still be
 * repaired: this peer requests it from every peer that connects later.
 */
public final class BlobRepair implements ReplicaProcessor {
    static final int FETCH_VALUES_MAX = 256;

    /** The target size of one fetch. Blobs are added to the request until their total size reaches this value. */
    static final int FETCH_BYTES_MAX = 8 << 20;

    /**
     * How long to wait for a disconnected member, which may have intact copies, before declaring blobs lost. Other links
     * do not restart the wait, because a peer whose snapshot fails on a damaged blob reconnects again and again.
     */
    static final int ABSENT_PEER_WAIT_MILLIS = 5_000;

    /**
     * The interval at which this peer requests its lost blobs again. Other peers may have repaired their own copies of
     * these blobs in the meantime.
     */
    static final int RETRY_MILLIS = 30_000;

    /**
     * A peer that can supply blobs.
     *
     * @param unasked the blobs not yet requested from that peer; some may have been repaired in the meantime
     */
    private record Source(long link, ArrayDeque<BlobRef> unasked) {}

    private final ReplicaContext context;
    private final Consumer<ReplicaEffect> effects;
    private final Set<BlobRef> damaged = new TreeSet<>();
    private final Set<BlobRef> lost = new TreeSet<>();

    /** The connected peers. */
    private final Map<PeerId, Source> sources = new TreeMap<>();

    /** For each disconnected member, the ticks for which a quorum has been connected without it. */
    private final Map<PeerId, Long> absentTicks = new TreeMap<>();

    private boolean fetching;

    public BlobRepair(ReplicaContext context, Consumer<ReplicaEffect> effects) {
        this.context = context;
        this.effects = effects;
    }

    public void linkUp(Input.LinkUp up) {
        absentTicks.remove(up.peer());
        Source source = new Source(up.link(), new ArrayDeque<>(damaged));
        source.unasked.addAll(lost);
        sources.put(up.peer(), source);
    }

    public void linkDown(Input.LinkDown down) {
        Source source = sources.get(down.peer());
        if (source != null && source.link == down.link()) {
            sources.remove(down.peer());
        }
    }

    public void checked(BlobRef name, BlobCondition condition) {
        boolean wasDamaged = damaged.remove(name);
        boolean wasLost = lost.remove(name);
        if (condition == BlobCondition.LOST) {
            lost.add(name);
            context.state.tree().values().markLost(name);
            if (!wasDamaged && !wasLost) {
                sources.values().forEach(source -> source.unasked.add(name));
            }
            return;
        }
        context.state.tree().values().restore(name);
        if (condition == BlobCondition.DAMAGED) {
            damaged.add(name);
            sources.values().forEach(source -> source.unasked.addFirst(name)); // a read may be waiting for it
        }
    }

    public void fetchEnded() {
        fetching = false;
    }

    /**
     * Updates the set of lost blobs after a snapshot is installed. The snapshot lists the blobs that its sender has
     * lost, so this method replaces them with the blobs that this peer has lost.
     */
    @Override
    public void stateReplaced() {
        context.state.tree().values().setLost(lost);
    }

    @Override
    public void tick() {
        for (PeerId member : context.config.ensemble().others()) {
            if (!sources.containsKey(member) && reachesQuorum()) {
                absentTicks.merge(member, 1L, Long::sum);
            }
        }
        if (!lost.isEmpty() && context.tick % context.ticksOf(RETRY_MILLIS) == 0) {
            sources.values().stream()
                    .filter(source -> source.unasked.isEmpty())
                    .forEach(source -> source.unasked.addAll(lost));
        }
    }

    @Override
    public void endOfBatch() {
        if (fetching || damaged.isEmpty() && lost.isEmpty()) {
            return;
        }
        for (Map.Entry<PeerId, Source> source : sources.entrySet()) {
            List<BlobRef> names = nextBatch(source.getValue().unasked);
            if (!names.isEmpty()) {
                fetching = true;
                effects.accept(new ReplicaEffect.FetchBlobs(source.getKey(), source.getValue().link, names));
                return;
            }
        }
        if (!damaged.isEmpty() && hasQueriedEnoughPeers()) {
            declareLost();
        }
    }

    private List<BlobRef> nextBatch(ArrayDeque<BlobRef> unasked) {
        Set<BlobRef> batch = new TreeSet<>();
        long bytes = 0;
        while (!unasked.isEmpty() && batch.size() < FETCH_VALUES_MAX && bytes < FETCH_BYTES_MAX) {
            BlobRef name = unasked.remove();
            if ((damaged.contains(name) || lost.contains(name)) && batch.add(name)) {
                bytes += name.length();
            }
        }
        return new ArrayList<>(batch);
    }

    /**
     * Whether enough peers were asked to declare the damaged blobs lost. This is true if all peers are connected. It is
     * also true if a quorum is connected and the other peers have been absent for a while. Without a quorum the result is
     * false: this peer serves no clients then, so waiting costs nothing.
     */
    private boolean hasQueriedEnoughPeers() {
        if (sources.keySet().containsAll(context.config.ensemble().others())) {
            return true;
        }
        int waitTicks = context.ticksOf(ABSENT_PEER_WAIT_MILLIS);
        return reachesQuorum()
                && context.config.ensemble().others().stream()
                        .allMatch(member ->
                                sources.containsKey(member) || absentTicks.getOrDefault(member, 0L) >= waitTicks);
    }

    private boolean reachesQuorum() {
        JointConfig members = context.broadcast.members();
        Quorum quorum = members == null ? context.config.ensemble().quorum() : members.quorum();
        PeerId self = context.config.ensemble().self();
        return quorum.isReachedWhere(peer -> peer.equals(self) || sources.containsKey(peer));
    }

    /**
     * Declares the damaged blobs lost. The host may have repaired one of them in the meantime, so the host responds by
     * reporting each blob's actual condition to {@link #checked}.
     */
    private void declareLost() {
        Set<BlobRef> names = new TreeSet<>(damaged);
        lost.addAll(names);
        damaged.clear();
        effects.accept(
                new ReplicaEffect.DeclareBlobsLost(names, ZnodeDataSource.describe(context.state.tree(), names)));
    }
}
