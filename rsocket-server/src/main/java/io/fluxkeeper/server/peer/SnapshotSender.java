package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.server.loop.Mailbox;
import io.fluxkeeper.server.loop.StoreTasks;
import io.netty.channel.EventLoop;
import io.rsocket.Payload;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The leader's side of snapshot transfers. The sender pins a version of the state, so that the version stays readable
 * while writes continue. It then streams that version in parts, as fast as the follower requests them.
 *
 * <p>Only the store thread accesses the offered snapshots. It unpins each version exactly once, at the first of these
 * events: the stream ends, {@link #release} is called, the link goes down, or {@code stateTransferMax} passes without
 * progress.
 */
final class SnapshotSender {
    /** The target size of a snapshot chunk. A chunk exceeds this size if a single row does. */
    static final int CHUNK_BYTES = 256 << 10;

    private static final Logger log = LoggerFactory.getLogger(SnapshotSender.class);

    /** Reports whether a link is up. */
    @FunctionalInterface
    interface Links {
        boolean isUp(PeerId peer, long link);
    }

    private final StoreTasks storeThread;
    private final Mailbox mailbox;
    private final Duration transferMax;
    private final EventLoop timer;
    private final Links links;
    /**
     * Runs snapshot reads on the store thread. The scheduler wraps a plain executor, so that cancellation drops tasks
     * without interrupting the thread. An interrupt would break the MVStore.
     */
    private final Scheduler storeScheduler;
    /** Offers by transfer number. Confined to the store thread. */
    private final SortedMap<Long, Offer> offers = new TreeMap<>();

    SnapshotSender(StoreTasks storeThread, Mailbox mailbox, Duration transferMax, EventLoop timer, Links links) {
        this.storeThread = storeThread;
        this.mailbox = mailbox;
        this.transferMax = transferMax;
        this.timer = timer;
        this.links = links;
        this.storeScheduler = Schedulers.fromExecutor(task -> storeThread.execute((inUse, files) -> task.run()));
    }

    /**
     * Pins the current state for a transfer, and sends SnapshotPinned to the replica unless the link is already down.
     * In either case, the replica receives SnapshotReleased when the state is unpinned.
     */
    void offer(Effect.PinSnapshot wanted) {
        storeThread.execute((inUse, files) -> {
            inUse.commit(); // checkpoint now, because the last checkpoint may be ten seconds old
            Offer offer = new Offer(wanted, inUse.pin());
            offers.put(wanted.transfer(), offer);
            if (!links.isUp(wanted.to(), wanted.link())) {
                // The link went down before this offer existed, so linkDown did not cancel it.
                close(wanted.transfer(), "the link to the receiving peer is down");
                return;
            }
            offer.deadline =
                    new TransferTimeout(timer, transferMax, mailbox, reason -> release(wanted.transfer(), reason));
            StateMeta meta = offer.pin.meta();
            notifyReplica(new Input.SnapshotPinned(wanted.transfer(), meta.applied(), meta.chain(), meta.digest()));
        });
    }

    /** Cancels a transfer, unless it has already ended. Thread-safe. */
    void release(long transfer, String reason) {
        storeThread.execute((inUse, files) -> close(transfer, reason));
    }

    /** Cancels all transfers that use the given link. Thread-safe. */
    void linkDown(long link) {
        storeThread.execute((inUse, files) -> {
            for (Offer offer : List.copyOf(offers.values())) {
                if (offer.wanted.link() == link) {
                    close(offer.wanted.transfer(), "the link to the receiving peer is down");
                }
            }
        });
    }

    /** Cancels all transfers. Thread-safe. */
    void releaseAll(String reason) {
        storeThread.execute((inUse, files) -> {
            for (Offer offer : List.copyOf(offers.values())) {
                close(offer.wanted.transfer(), reason);
            }
        });
    }

    /**
     * Streams the chunks of an offered snapshot, followed by an end frame. They are read on the store thread as the
     * subscriber requests them.
     *
     * @param link the link on which the request arrived
     */
    Flux<Payload> fetch(long link, BinaryReader request) {
        TransferFrame.Fetch fetch;
        try {
            fetch = TransferFrame.Fetch.read(request);
        } catch (MalformedBytesException malformed) {
            return Flux.error(malformed);
        }
        return Flux.<Payload, Offer>generate(() -> begin(link, fetch), Offer::next, this::onStreamEnded)
                .subscribeOn(storeScheduler, true);
    }

    private Offer begin(long link, TransferFrame.Fetch fetch) {
        Offer offer = offers.get(fetch.transfer());
        if (offer == null || offer.wanted.link() != link) {
            throw new TransferException("snapshot transfer " + fetch.transfer() + " was not offered on this link");
        }
        StateMeta meta = offer.pin.meta();
        if (!meta.applied().equals(fetch.zxid())) {
            throw new TransferException("transfer " + fetch.transfer() + " is a snapshot at " + meta.applied()
                    + ", not " + fetch.zxid() + " as requested");
        }
        if (meta.digest() != fetch.digest()) {
            throw new TransferException(
                    "the snapshot of transfer " + fetch.transfer() + " does not have the requested digest");
        }
        if (offer.chunks != null) {
            throw new TransferException("snapshot transfer " + fetch.transfer() + " has already been fetched");
        }
        offer.chunks = offer.pin.chunks(CHUNK_BYTES);
        return offer;
    }

    private void onStreamEnded(Offer offer) {
        release(offer.wanted.transfer(), "the snapshot stream ended");
    }

    private void close(long transfer, String reason) {
        Offer offer = offers.remove(transfer);
        if (offer == null) {
            return;
        }
        if (offer.deadline != null) {
            offer.deadline.cancel();
        }
        offer.closed = true;
        offer.pin.close();
        log.info(
                "snapshot transfer {} to peer {} ended after {} chunks: {}",
                transfer,
                offer.wanted.to(),
                offer.chunksSent,
                reason);
        notifyReplica(new Input.SnapshotReleased(transfer));
    }

    private void notifyReplica(Input input) {
        mailbox.internal(new ReplicaInput.Consensus(input));
    }

    /** A snapshot that has been offered to a follower. Confined to the store thread. */
    private static final class Offer {
        private final Effect.PinSnapshot wanted;
        private final StateStore.Pin pin;
        private @Nullable TransferTimeout deadline;
        /** The snapshot's remaining chunks. Null until the follower starts to fetch the snapshot. */
        private @Nullable Iterator<StateChunk> chunks;
        /** The chunk that has been partly sent, if any. */
        private ChunkParts.@Nullable Outgoing currentChunk;
        /** The number of complete chunks sent. */
        private long chunksSent;

        private boolean closed;

        Offer(Effect.PinSnapshot wanted, StateStore.Pin pin) {
            this.wanted = wanted;
            this.pin = pin;
        }

        Offer next(SynchronousSink<Payload> sink) {
            if (closed || chunks == null) {
                sink.error(new TransferException("snapshot transfer " + wanted.transfer() + " was cancelled"));
            } else if (currentChunk != null || chunks.hasNext()) {
                sink.next(DefaultPayload.create(nextPart(chunks).toBytes()));
            } else {
                sink.next(DefaultPayload.create(new TransferFrame.End(pin.meta(), chunksSent).toBytes()));
                sink.complete();
            }
            return this;
        }

        private TransferFrame.Part nextPart(Iterator<StateChunk> from) {
            ChunkParts.Outgoing chunk = currentChunk == null ? new ChunkParts.Outgoing(from.next()) : currentChunk;
            TransferFrame.Part part = chunk.next();
            currentChunk = part.last() ? null : chunk;
            chunksSent += part.last() ? 1 : 0;
            if (deadline != null) {
                deadline.progressed();
            }
            return part;
        }
    }
}
