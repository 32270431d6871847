package io.fluxkeeper.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.LogPosition;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.BootHistory;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One peer of a {@link BroadcastCluster}: runs its broadcast, holds messages until their records are durable, and owns
 * its disk and state.
 */
public final class BroadcastHost implements Effects {
    private final BroadcastCluster cluster;
    private Ensemble ensemble;
    private BroadcastDisk disk = new BroadcastDisk();
    private @Nullable AtomicBroadcast broadcast;
    private Effect.@Nullable Status status;

    private List<ReplicatedEntry> applied = new ArrayList<>();
    private long appliedChain;
    private long durableBatch;
    private final TreeMap<Integer, ArrayDeque<Held>> held = new TreeMap<>();
    private final TreeMap<Long, BroadcastDisk.State> pins = new TreeMap<>();
    private final ArrayDeque<Input> transfers = new ArrayDeque<>();
    private final ArrayDeque<Effect.FetchSnapshot> fetches = new ArrayDeque<>();
    private int files;

    /** While set, {@link BroadcastCluster#settle} makes nothing durable. */
    public boolean diskHeld;
    /** While set, {@link BroadcastCluster#tick} passes this peer over. */
    public boolean clockHeld;
    /** While set, settling does not fetch snapshots. */
    public boolean fetchHeld;
    /** While set, every snapshot fetch fails. */
    public boolean fetchesFail;

    /** The result that the host reports when it compares a fetched snapshot with its own state. */
    public Lineage lineage = Lineage.GOES_ON;
    /** All effects emitted since the trace was last cleared. */
    public final List<Effect> trace = new ArrayList<>();
    /** The largest number of entries delivered in one batch. */
    public int mostDeliveredAtOnce;

    private int deliveredInThisDrain;

    /** @param batch the batch that must be durable before the message is sent */
    private record Held(PeerId to, long link, PeerMessage message, long batch) {}

    BroadcastHost(BroadcastCluster cluster, Ensemble ensemble) {
        this.cluster = cluster;
        this.ensemble = ensemble;
    }

    public PeerId id() {
        return ensemble.self();
    }

    public boolean isUp() {
        return broadcast != null;
    }

    public AtomicBroadcast broadcast() {
        return java.util.Objects.requireNonNull(broadcast, () -> "peer " + id() + " is down");
    }

    public BroadcastDisk disk() {
        return disk;
    }

    public Effect.Status status() {
        return broadcast().status();
    }

    /** Whether the last status that this peer emitted was that of an established leader. */
    public boolean hasAnnouncedLeading() {
        return status != null && status.role() == Role.LEADING && status.serving();
    }

    public Role role() {
        return status().role();
    }

    public boolean isServing() {
        return status().serving();
    }

    public List<ReplicatedEntry> applied() {
        return applied;
    }

    public List<Zxid> appliedZxids() {
        return applied.stream().map(ReplicatedEntry::zxid).toList();
    }

    public <T> List<T> traced(Class<T> kind) {
        return trace.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** The messages of that type emitted since the trace was cleared. */
    public <T> List<T> sent(Class<T> kind) {
        return traced(Effect.Send.class).stream()
                .map(Effect.Send::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    // ---- lifecycle

    /** Sets the peer list for the next start; it must include this peer. */
    public void configure(Collection<PeerId> peers) {
        ensemble = new Ensemble(id(), peers);
    }

    /** Reports for that many ticks that a peer of another ensemble counts this one as a member. */
    void claim(PeerId by, int ticks) {
        ensemble.foreign().recordContact(by, 1, true, ticks);
    }

    boolean knows(PeerId other) {
        return ensemble.peers().contains(other);
    }

    /** Returns a copy of the disk. */
    public BroadcastDisk copyOfDisk() {
        return disk.copy();
    }

    /** Replaces the disk with that copy; the peer must be down. */
    public void restore(BroadcastDisk copy) {
        assertThat(isUp()).isFalse();
        disk = copy.copy();
    }

    /** Links this peer with one that a script plays. The link's number is that peer's id. */
    public void linkWithScripted(PeerId other) {
        handle(new Input.LinkUp(other, other.value()));
        MembershipState voter = new MembershipState(
                BootHistory.NONE, true, null, null, ensemble.peers(), 0, false, new LogPosition(0, Zxid.ZERO), false);
        handle(new Input.Received(other, other.value(), voter));
    }

    public void start() {
        disk.begin(ensemble.peers(), cluster.nextStartBits());
        applied = new ArrayList<>(disk.state().applied());
        appliedChain = disk.state().chain();
        durableBatch = disk.lastEmitted();
        broadcast = cluster.newBroadcast(ensemble, disk.recover(), 1000 + id().value());
        handle(new Input.EndOfBatch());
    }

    public void crash() {
        broadcast = null;
        status = null;
        disk.crash();
        held.clear();
        pins.clear();
        transfers.clear();
        fetches.clear();
    }

    /** Replaces the disk with an empty one; the peer must be down. */
    public void wipe() {
        assertThat(isUp()).isFalse();
        disk = new BroadcastDisk();
    }

    /** Handles one input and ends the batch. */
    public void handle(Input input) {
        if (broadcast == null) {
            return;
        }
        broadcast.handle(input, this);
        endOfDrain();
    }

    /** Handles one input without ending the batch. */
    public void handleWithoutEnd(Input input) {
        broadcast().handle(input, this);
    }

    private void endOfDrain() {
        do {
            deliveredInThisDrain = 0;
            broadcast().handle(new Input.EndOfBatch(), this);
        } while (broadcast().hasMoreToDo());
        disk.close(broadcast().lastCommitted());
    }

    public @Nullable Zxid propose(String payload) {
        return propose(BroadcastCluster.bytes(payload));
    }

    public @Nullable Zxid propose(byte[] payload) {
        Zxid zxid = broadcast().propose(payload, this);
        endOfDrain();
        return zxid;
    }

    public void requestReadIndex(long token) {
        requestReadIndex(token, null);
    }

    public void requestReadIndex(long token, @Nullable PeerId follower) {
        broadcast().requestReadIndex(token, follower, this);
        endOfDrain();
    }

    // ---- disk

    /** Makes the oldest pending batch durable, unless the disk is held. */
    public boolean persistOne() {
        return !diskHeld && persistOneEvenIfHeld();
    }

    public boolean persistOneEvenIfHeld() {
        if (broadcast == null) {
            return false;
        }
        List<DurableRecord> records = disk.next();
        long batch = disk.persistOne();
        if (batch == 0) {
            return false;
        }
        durableBatch = batch;
        cluster.observer.durable(id(), records);
        handle(new Input.Persisted(batch));
        release();
        return true;
    }

    /** Checkpoints the applied state and trims the journal up to it. */
    public void checkpoint() {
        disk.commitState(new BroadcastDisk.State(appliedZxid(), appliedChain, applied));
        handle(new Input.Checkpointed(disk.state().zxid()));
    }

    private Zxid appliedZxid() {
        return applied.isEmpty() ? Zxid.ZERO : applied.get(applied.size() - 1).zxid();
    }

    @Override
    public long openBatch() {
        return disk.openBatch();
    }

    // ---- effects

    @Override
    public void emit(Effect effect) {
        trace.add(effect);
        cluster.observer.emitted(id(), effect);
        if (effect instanceof Effect.Persist persist) {
            disk.add(persist.record());
        } else if (effect instanceof Effect.Send send) {
            hold(send);
        } else if (effect instanceof Effect.Deliver deliver) {
            deliver(deliver.entry());
        } else if (effect instanceof Effect.StatusChanged changed) {
            status = changed.status();
            if (status.serving() && status.role() == Role.LEADING) {
                cluster.leads(this, status.epoch());
            }
        } else if (effect instanceof Effect.Disconnect disconnect) {
            transfers.add(new Input.LinkDown(disconnect.peer(), disconnect.link()));
        } else {
            state(effect);
        }
    }

    private void hold(Effect.Send send) {
        long batch = send.when() == Effect.When.NOW ? 0 : disk.lastEmitted();
        int lane = send.to().value() * PeerMessage.Lane.values().length
                + send.message().lane().ordinal();
        held.computeIfAbsent(lane, key -> new ArrayDeque<>())
                .add(new Held(send.to(), send.link(), send.message(), batch));
        release();
    }

    /** Sends each lane's messages in order, each as soon as its batch is durable. */
    private void release() {
        for (ArrayDeque<Held> lane : held.values()) {
            while (!lane.isEmpty() && lane.getFirst().batch() <= durableBatch) {
                Held next = lane.removeFirst();
                cluster.audit(this, next.message());
                cluster.transmit(id(), next.to(), next.link(), next.message());
            }
        }
    }

    private void deliver(ReplicatedEntry entry) {
        if (!disk.holds(entry)) {
            throw new AssertionError("peer " + id() + " delivers " + entry + ", which is not durable there");
        }
        cluster.delivered(this, applied.size(), entry);
        deliveredInThisDrain++;
        mostDeliveredAtOnce = Math.max(mostDeliveredAtOnce, deliveredInThisDrain);
        applied.add(entry);
        appliedChain = entry.chain();
    }

    private void state(Effect effect) {
        if (effect instanceof Effect.PinSnapshot offer) {
            BroadcastDisk.State pinned = new BroadcastDisk.State(appliedZxid(), appliedChain, applied);
            pins.put(offer.transfer(), pinned);
            transfers.add(new Input.SnapshotPinned(offer.transfer(), pinned.zxid(), pinned.chain(), pinned.digest()));
        } else if (effect instanceof Effect.ReleaseSnapshot released) {
            pins.remove(released.transfer());
        } else if (effect instanceof Effect.FetchSnapshot fetch) {
            fetches.add(fetch);
        } else if (effect instanceof Effect.DiscardSnapshot discard) {
            assertThat(disk.hasFile(discard.file())).isTrue();
            disk.deleteFile(discard.file());
        } else if (effect instanceof Effect.InstallSnapshot install) {
            BroadcastDisk.State content = disk.file(install.file());
            assertThat(disk.state().zxid()).as("installed before it is durable").isEqualTo(install.zxid());
            applied = new ArrayList<>(content.applied());
            appliedChain = content.chain();
        }
    }

    /** Completes one pending host action: closing a link, or pinning or fetching a snapshot. */
    public boolean transferOne() {
        if (broadcast == null) {
            return false;
        }
        Input next = transfers.poll();
        if (next instanceof Input.LinkDown down) {
            cluster.closeLink(id(), down.peer(), down.link());
            return true;
        } else if (next != null) {
            handle(next);
            return true;
        }
        return !fetchHeld && fetchOne();
    }

    public boolean fetchOne() {
        Effect.FetchSnapshot fetch = fetches.poll();
        if (fetch == null) {
            return false;
        }
        BroadcastDisk.State offered = cluster.isOpen(id(), fetch.from(), fetch.link())
                ? cluster.host(fetch.from()).pins.get(fetch.transfer())
                : null;
        if (offered == null || fetchesFail) {
            String reason = fetchesFail ? "no room" : "the other end is gone";
            handle(new Input.SnapshotFetchFailed(fetch.transfer(), reason));
        } else {
            String file = "state-" + ++files;
            disk.writeFile(file, offered);
            handle(new Input.SnapshotFetched(
                    fetch.transfer(), file, offered.zxid(), offered.chain(), offered.digest(), lineageOf(offered)));
        }
        return true;
    }

    private Lineage lineageOf(BroadcastDisk.State offered) {
        int last = applied.size() - 1;
        boolean continues = last < 0
                || last < offered.applied().size()
                        && offered.applied().get(last).chain() == appliedChain;
        return cluster.hasOneHistory || continues ? lineage : Lineage.LACKS_CHANGES;
    }

    @Override
    public String toString() {
        return id() + "="
                + (broadcast == null
                        ? "down"
                        : status() + " last=" + broadcast.lastLogged() + " applied=" + applied.size());
    }
}
