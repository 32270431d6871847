package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.PeerMessage.Lane;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Numbers journal batches, and holds each peer message until the records it acknowledges are on disk. Each {@link Lane}
 * of a link is FIFO: a waiting message also delays all later messages in its lane.
 */
public final class DurabilityGate {
    private record Waiting(PeerMessage message, long batch, long read) {}

    private static final class LaneQueue {
        final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
        final List<PeerMessage> frame = new ArrayList<>();
    }

    private static final class LinkQueues {
        final long link;
        final Map<Lane, LaneQueue> lanes = new EnumMap<>(Lane.class);

        LinkQueues(long link) {
            this.link = link;
            for (Lane lane : Lane.values()) {
                lanes.put(lane, new LaneQueue());
            }
        }
    }

    private final Map<PeerId, LinkQueues> links = new TreeMap<>();
    private List<DurableRecord> open = new ArrayList<>();
    private long lastClosed;
    private long persisted;
    private long filled;
    private boolean logLanePaused;
    private boolean startsSegment;

    /** @param lastBatch the number of the last batch in the journal */
    DurabilityGate(long lastBatch) {
        lastClosed = lastBatch;
        persisted = lastBatch;
    }

    long openBatch() {
        return lastClosed + 1;
    }

    /** Makes the open batch begin a new journal segment, even if it stays empty. Returns its number. */
    long startSegment() {
        startsSegment = true;
        return openBatch();
    }

    void persist(DurableRecord record) {
        open.add(record);
    }

    /** Marks all journal batches up to {@code batch} as durable, and releases the messages that waited for them. */
    void persisted(long batch) {
        if (batch <= persisted) {
            return;
        }
        persisted = batch;
        releaseAll();
    }

    /**
     * Marks all blob reads with numbers up to {@code read} as complete, and releases the messages that waited for them.
     */
    void filled(long read) {
        filled = read;
        releaseAll();
    }

    /**
     * Handles a failed blob read. A queued message that waits for this read or a later one may contain the blob that
     * could not be loaded, so every link with such a message is closed.
     */
    void failed(long read, List<ReplicaEffect> effects) {
        new TreeMap<>(links).forEach((peer, queues) -> {
            if (queues.lanes.values().stream()
                    .flatMap(lane -> lane.waiting.stream())
                    .anyMatch(waiting -> waiting.read() >= read)) {
                links.remove(peer);
                effects.add(new ReplicaEffect.Disconnect(
                        peer, queues.link, "a log entry that the remote peer needs is corrupt on the local disk"));
            }
        });
    }

    /**
     * Pauses or resumes sending on {@link Lane#LOG}. During the pause, this peer acknowledges no log entries but still
     * answers pings.
     */
    void pauseLogLane(boolean paused) {
        logLanePaused = paused;
    }

    boolean hasLinks() {
        return !links.isEmpty();
    }

    private void releaseAll() {
        for (LinkQueues link : links.values()) {
            link.lanes.values().forEach(this::release);
        }
    }

    void linkUp(PeerId peer, long link) {
        links.put(peer, new LinkQueues(link));
    }

    void linkDown(PeerId peer, long link) {
        if (isUp(peer, link)) {
            links.remove(peer);
        }
    }

    boolean isLinked(PeerId peer) {
        return links.containsKey(peer);
    }

    boolean isUp(PeerId peer, long link) {
        return queuesOf(peer, link) != null;
    }

    /** Returns the send queues of the given link; null if the link is not up. */
    private @Nullable LinkQueues queuesOf(PeerId peer, long link) {
        LinkQueues queues = links.get(peer);
        return queues != null && queues.link == link ? queues : null;
    }

    void send(PeerId to, long link, PeerMessage message, Effect.When when) {
        send(to, link, message, when, 0);
    }

    /**
     * Queues a message; drops it if the link is down.
     *
     * @param read the sequence number of the blob read that must complete before the message is sent; 0 for none
     */
    void send(PeerId to, long link, PeerMessage message, Effect.When when, long read) {
        LinkQueues queues = queuesOf(to, link);
        if (queues == null) {
            return; // the link went down while the message was being built
        }
        LaneQueue lane = queues.lanes.get(message.lane());
        if (lane == null) {
            throw new IllegalStateException("the peer link has no send queue for message class " + message.lane());
        }
        lane.waiting.add(new Waiting(message, when == Effect.When.NOW ? 0 : lastEmitted(), read));
        release(lane);
    }

    /**
     * Emits the open journal batch for writing, unless it is empty. Then emits the peer messages that are ready to be
     * sent.
     *
     * @param format the journal format of the batch
     */
    void flush(Zxid committed, int format, List<ReplicaEffect> effects) {
        if (!open.isEmpty() || startsSegment) {
            lastClosed++;
            effects.add(
                    new ReplicaEffect.Persist(new JournalBatch(lastClosed, format, committed, open, startsSegment)));
            startsSegment = false;
            open = new ArrayList<>();
        }
        links.forEach((peer, queues) -> queues.lanes.forEach((lane, queue) -> {
            if (!queue.frame.isEmpty() && !(logLanePaused && lane == Lane.LOG)) {
                effects.add(new ReplicaEffect.SendFrame(peer, queues.link, lane, List.copyOf(queue.frame)));
                queue.frame.clear();
            }
        }));
    }

    private long lastEmitted() {
        return open.isEmpty() ? lastClosed : lastClosed + 1;
    }

    private void release(LaneQueue lane) {
        while (!lane.waiting.isEmpty()
                && lane.waiting.peek().batch() <= persisted
                && lane.waiting.peek().read() <= filled) {
            lane.frame.add(lane.waiting.poll().message());
        }
    }
}
