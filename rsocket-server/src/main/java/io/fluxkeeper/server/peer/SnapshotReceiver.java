package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.server.loop.Mailbox;
import io.fluxkeeper.server.loop.StoreTasks;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;

/**
 * The follower's side of one snapshot transfer. Chunk parts arrive on the link's event loop and are processed on the
 * store thread. Each complete chunk is written to a new file and passed to a state loader before more parts are
 * requested. Ends with exactly one SnapshotFetched or SnapshotFetchFailed, and cleans up after a failure.
 */
final class SnapshotReceiver implements CoreSubscriber<Payload> {
    /** The services that all snapshot receivers share. */
    record Shared(
            StoreTasks storeThread,
            Mailbox mailbox,
            Function<LocalState, StateMachine.Loader> loaders,
            Duration transferMax) {}

    private final Shared shared;
    private final Effect.FetchSnapshot wanted;
    private final PeerLink link;

    // Confined to the event loop.
    private @Nullable Subscription subscription;
    private @Nullable TransferTimeout deadline;
    private final SnapshotWindow window = new SnapshotWindow();
    /** The number of snapshot parts (frames) that have been requested but not processed yet. */
    private int inFlight;

    // Confined to the store thread.
    private StateStores.@Nullable StateReceiver receiver;
    private StateMachine.@Nullable Loader loader;
    private final ChunkParts.Incoming incoming = new ChunkParts.Incoming(ChunkParts.CHUNK_BYTES_MAX);
    private TransferFrame.@Nullable End end;
    private long chunks;
    private boolean done;

    private SnapshotReceiver(Shared shared, Effect.FetchSnapshot wanted, PeerLink link) {
        this.shared = shared;
        this.wanted = wanted;
        this.link = link;
    }

    /**
     * Starts fetching a snapshot.
     *
     * @param link the link to the sending peer, or null if the link is already down
     */
    static void start(Shared shared, Effect.FetchSnapshot wanted, LocalState local, @Nullable PeerLink link) {
        if (link == null) {
            shared.mailbox.internal(new ReplicaInput.Consensus(new Input.SnapshotFetchFailed(
                    wanted.transfer(), "the link to peer " + wanted.from() + " is down")));
            return;
        }
        SnapshotReceiver fetch = new SnapshotReceiver(shared, wanted, link);
        shared.storeThread.execute((inUse, files) -> fetch.open(files, local));
    }

    private void open(StateStores files, LocalState local) {
        try {
            receiver = files.receive();
            loader = shared.loaders.apply(local);
        } catch (IOException | RuntimeException failure) {
            fail("could not create a state file for the snapshot: " + PeerLink.reasonOf(failure));
            return;
        }
        link.onLoop(this::subscribe);
    }

    private void subscribe() {
        RSocket requester = link.requester();
        if (link.isClosed() || requester == null) {
            onStoreThread(() -> fail("the link to peer " + wanted.from() + " is down"));
            return;
        }
        deadline = new TransferTimeout(
                link.loop(), shared.transferMax, shared.mailbox, reason -> onStoreThread(() -> fail(reason)));
        byte[] request = new TransferFrame.Fetch(wanted.transfer(), wanted.zxid(), wanted.digest()).toBytes();
        requester.requestStream(DefaultPayload.create(request)).subscribe(this);
    }

    @Override
    public void onSubscribe(Subscription s) {
        subscription = s;
        requestMore(s);
    }

    /**
     * Requests more parts once at least half of the window is free. Requesting many parts together lets the leader read
     * them in one batch. Runs on the event loop.
     */
    private void requestMore(Subscription from) {
        int parts = window.parts();
        if (inFlight <= parts / 2) {
            int more = parts - inFlight;
            inFlight = parts;
            from.request(more);
        }
    }

    private void onPartConsumed() {
        inFlight--;
        if (deadline != null) {
            deadline.progressed();
        }
        if (subscription != null) {
            requestMore(subscription);
        }
    }

    @Override
    public void onNext(Payload payload) {
        window.arrived(System.nanoTime());
        BinaryReader in = PeerLink.reader(payload);
        payload.release();
        onStoreThread(() -> consume(in));
    }

    @Override
    public void onError(Throwable error) {
        onStoreThread(() -> fail(PeerLink.reasonOf(error)));
    }

    @Override
    public void onComplete() {
        onStoreThread(this::finish);
    }

    private void consume(BinaryReader in) {
        if (done || receiver == null || loader == null) {
            return;
        }
        try {
            TransferFrame frame = TransferFrame.read(in);
            if (end != null) {
                fail("received a frame after the end of the snapshot");
            } else if (frame instanceof TransferFrame.Part part) {
                consumePart(part, receiver, loader);
            } else {
                end = (TransferFrame.End) frame;
            }
        } catch (IOException | RuntimeException failure) {
            fail(PeerLink.reasonOf(failure));
        }
    }

    private void consumePart(TransferFrame.Part part, StateStores.StateReceiver into, StateMachine.Loader stateLoader)
            throws IOException {
        StateChunk chunk = incoming.add(part);
        if (chunk != null) {
            consumeChunk(chunk, into, stateLoader);
        }
        link.onLoop(this::onPartConsumed);
    }

    private void consumeChunk(StateChunk chunk, StateStores.StateReceiver into, StateMachine.Loader stateLoader)
            throws IOException {
        // The receiver checks the CRC first, so that no unverified data reaches the state machine.
        into.accept(chunk);
        chunk.forEachRow(stateLoader);
        chunks++;
    }

    private void finish() {
        if (done || receiver == null || loader == null) {
            return;
        }
        TransferFrame.End last = end;
        if (last == null || last.chunks() != chunks) {
            fail("the snapshot stream ended prematurely after " + chunks + " chunks");
            return;
        }
        if (!last.meta().applied().equals(wanted.zxid()) || last.meta().digest() != wanted.digest()) {
            fail("received a snapshot at " + last.meta().applied() + " instead of the one offered at " + wanted.zxid());
            return;
        }
        try {
            StateMachine state = loader.finish(last.meta());
            String file = receiver.finish(last.meta());
            done = true;
            loader = null;
            cancelDeadline();
            Input.SnapshotFetched fetched = new Input.SnapshotFetched(
                    wanted.transfer(), file, wanted.zxid(), last.meta().chain(), wanted.digest());
            shared.mailbox.internal(new ReplicaInput.StateFetched(fetched, state));
        } catch (IOException | RuntimeException failure) {
            fail(PeerLink.reasonOf(failure));
        }
    }

    private void fail(String reason) {
        if (done) {
            return;
        }
        done = true;
        loader = null;
        if (receiver != null) {
            receiver.abort();
        }
        cancelDeadline();
        link.onLoop(() -> {
            if (subscription != null) {
                subscription.cancel();
            }
        });
        shared.mailbox.internal(new ReplicaInput.Consensus(new Input.SnapshotFetchFailed(wanted.transfer(), reason)));
    }

    private void cancelDeadline() {
        link.onLoop(() -> {
            if (deadline != null) {
                deadline.cancel();
            }
        });
    }

    /**
     * Runs a task on the store thread. The task must not throw: an exception on that thread stops the whole peer,
     * whereas an I/O error in the new file should fail only this transfer.
     */
    private void onStoreThread(Runnable task) {
        shared.storeThread.execute((inUse, files) -> task.run());
    }
}
