package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.backup.BackupWriter;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminRequestException;
import io.fluxkeeper.server.loop.StoreTasks;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * {@code /backup}: streams a consistent snapshot of the whole state. The store keeps the snapshot during the transfer, which takes disk space. Therefore only one backup runs at a
 * time, for at most {@link #TIME_MAX}.
 */
public final class BackupPage implements AdminEndpoint {
    /** The response header of a backup that no quorum has confirmed. */
    public static final String STALE_HEADER = "Fluxkeeper-Stale";

    static final String PATH = "/backup";

    static final Duration TIME_MAX = Duration.ofMinutes(30);

    private static final Logger LOG = LoggerFactory.getLogger(BackupPage.class);
    private static final int CHUNK_BYTES = 256 << 10;

    /**
     * How often a backup checks whether the store has caught up. The store receives the applied changes only twice a
     * second.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final int POLLS_MAX = 200;

    /** The timeout for the start of the response. A backup begins with a checkpoint, which takes seconds under load. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(45);

    /** How long a backup that may be stale waits for a quorum first. */
    private static final Duration QUORUM_WAIT = Duration.ofSeconds(10);

    private final AdminQuery adminQuery;
    private final StoreTasks store;
    private final LongSupplier ensembleId;
    private final LongConsumer whenDone;
    private final AtomicBoolean busy = new AtomicBoolean();

    /**
     * The current store; confined to the store thread. Installing a snapshot replaces the store, which aborts a backup
     * in progress.
     */
    private @Nullable StateStore currentStore;

    /** Runs reads on the store thread. Cancelling a read does not interrupt that thread. */
    private final Scheduler storeThread;

    /**
     * @param whenDone called after each complete backup that is not stale; receives the time at which the backup started, in milliseconds
     *     since 1970
     */
    public BackupPage(AdminQuery adminQuery, StoreTasks store, LongSupplier ensembleId, LongConsumer whenDone) {
        this.adminQuery = adminQuery;
        this.store = store;
        this.ensembleId = ensembleId;
        this.whenDone = whenDone;
        this.storeThread = Schedulers.fromExecutor(task -> store.execute((activeStore, files) -> {
            currentStore = activeStore;
            task.run();
        }));
    }

    @Override
    public Duration timeout() {
        return START_TIMEOUT;
    }

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("allowStale"));
        boolean allowStale = query.number("allowStale", 0, 1, 0) == 1;
        if (ensembleId.getAsLong() == 0) {
            return Mono.just(AdminResponse.error(
                    HttpResponseStatus.SERVICE_UNAVAILABLE, "this peer has not joined an ensemble yet"));
        }
        if (!busy.compareAndSet(false, true)) {
            return Mono.just(AdminResponse.error(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "a backup of this peer is already in progress; try again later"));
        }
        PinnedState version = new PinnedState();
        return startingPoint(allowStale)
                .flatMap(point ->
                        version.tryPin(point).repeatWhenEmpty(POLLS_MAX, polls -> polls.delayElements(POLL_INTERVAL)))
                .map(ready -> new AdminResponse(
                        HttpResponseStatus.OK,
                        "application/octet-stream",
                        version.writer.header(ensembleId.getAsLong()),
                        ready.parts(),
                        ready.stale ? Map.of(STALE_HEADER, "true") : Map.of()))
                .doOnError(failed -> version.release("failed to start"))
                .doOnCancel(() -> version.release("cancelled by the client"))
                .onErrorResume(
                        IllegalStateException.class, // repeatWhenEmpty signals this exception after POLLS_MAX polls.
                        behind -> Mono.just(AdminResponse.error(
                                HttpResponseStatus.SERVICE_UNAVAILABLE,
                                "cannot start the backup: this peer's state file lacks the latest writes;"
                                        + " try another peer, or try again later")));
    }

    /** The transaction that a backup must include, and whether later ones may have been acknowledged. */
    private record StartingPoint(Zxid zxid, boolean stale) {}

    /** Syncs first, so that the backup includes every write that any peer has acknowledged. */
    private Mono<StartingPoint> startingPoint(boolean allowStale) {
        Mono<StartingPoint> synced = adminQuery
                .submit(new ClientRequest.Sync(ReadStamp.NONE))
                .map(reply -> new StartingPoint(reply.zxid(), false));
        if (!allowStale) {
            return synced.onErrorMap(
                    AdminRequestException.class,
                    refused -> new AdminRequestException(
                            refused.status(),
                            refused.getMessage()
                                    + ". If no peer serves, pass --allow-stale (allowStale=1) to back up this peer's last state"));
        }
        return synced.onErrorComplete(AdminRequestException.class)
                .transform(Timeouts.after(QUORUM_WAIT, Mono.empty()))
                .switchIfEmpty(Mono.defer(this::lastApplied));
    }

    private Mono<StartingPoint> lastApplied() {
        return adminQuery
                .submit(new ClientRequest.EnsembleStatus())
                .filter(status -> !status.zxid().equals(Zxid.ZERO))
                .map(status -> new StartingPoint(status.zxid(), true))
                .switchIfEmpty(
                        Mono.error(
                                () -> new AdminRequestException(
                                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                                        "this peer has no state to back up, because it is new or its data is damaged; try another peer")));
    }

    /**
     * Limits the stream's duration. When time runs out, the stream fails, which aborts the connection. If the stream
     * completed normally instead, the client would mistake the truncated download for a complete backup.
     */
    static Flux<byte[]> within(Duration time, Flux<byte[]> parts) {
        Mono<byte[]> late = Mono.error(
                () -> new IOException("the backup was not downloaded within " + time.toMinutes() + " minutes"));
        return Flux.defer(() -> {
            AtomicBoolean whole = new AtomicBoolean();
            return parts.doOnComplete(() -> whole.set(true))
                    .take(time)
                    .concatWith(Mono.defer(() -> whole.get() ? Mono.empty() : late));
        });
    }

    /**
     * The snapshot that one backup reads. The store protects it from compaction until it is released. Confined to the
     * store thread.
     */
    private final class PinnedState {
        private final long sinceMillis = System.currentTimeMillis();
        private @Nullable StateStore of;
        private StateStore.@Nullable Pin pin;
        private @Nullable Iterator<StateChunk> chunks;
        private final BackupWriter writer = new BackupWriter();
        private final AtomicBoolean ended = new AtomicBoolean();
        private boolean released;
        private boolean stale;

        /** Takes the snapshot for the backup; empty if the store has not yet applied that point. */
        Mono<PinnedState> tryPin(StartingPoint point) {
            return Mono.create(sink -> store.execute((activeStore, files) -> {
                activeStore.commit(); // include the changes since the last checkpoint
                if (point.zxid().isAfter(activeStore.meta().applied())) {
                    sink.success();
                    return;
                }
                if (!released) {
                    StateStore.Pin taken = activeStore.pin();
                    of = activeStore;
                    pin = taken;
                    stale = point.stale();
                    chunks = taken.chunks(CHUNK_BYTES);
                }
                sink.success(this);
            }));
        }

        Flux<byte[]> parts() {
            return within(TIME_MAX, Flux.generate(this::next).subscribeOn(storeThread, true))
                    .doOnComplete(() -> release("completed"))
                    .doOnError(failed -> release("failed"))
                    .doOnCancel(() -> release("cancelled by the client"));
        }

        @SuppressWarnings("ReferenceEquality")
        private void next(SynchronousSink<byte[]> sink) {
            StateStore.Pin from = pin;
            Iterator<StateChunk> left = chunks;
            if (released || from == null || left == null || of != currentStore) {
                sink.error(new UncheckedIOException(new IOException(
                        "the backup stopped because it was cancelled or the peer replaced its state file")));
            } else if (left.hasNext()) {
                sink.next(writer.chunk(left.next()));
            } else {
                sink.next(writer.end(from.meta()));
                sink.complete();
                if (!stale) {
                    whenDone.accept(sinceMillis);
                }
            }
        }

        /** Called from any thread, before the client learns of the end. The next backup's tasks follow this one's last. */
        @SuppressWarnings("ReferenceEquality")
        void release(String how) {
            if (ended.getAndSet(true)) {
                return;
            }
            store.execute((activeStore, files) -> {
                released = true;
                if (pin != null) {
                    LOG.info(
                            "backup at zxid {} ended after {} chunks: {}",
                            pin.meta().applied(),
                            writer.chunks(),
                            how);
                }
                if (pin != null && of == activeStore) {
                    pin.close();
                }
            });
            busy.set(false);
        }
    }
}
