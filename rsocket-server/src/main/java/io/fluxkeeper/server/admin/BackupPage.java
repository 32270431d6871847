package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.backup.BackupWriter;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.server.loop.StoreTasks;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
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
 * {@code /backup}: the whole state at one moment, as a file. The store keeps that version while it is sent, so there is one backup
 * at a time, and it ends after {@link #TIME_MAX}: meanwhile the state file grows.
 */
public final class BackupPage implements Page {
    static final String PATH = "/backup";

    static final Duration TIME_MAX = Duration.ofMinutes(30);

    private static final Logger LOG = LoggerFactory.getLogger(BackupPage.class);
    private static final int CHUNK_BYTES = 256 << 10;

    /** The store is told twice a second what was executed. */
    private static final Duration LOOK = Duration.ofMillis(100);

    private static final int LOOKS_MAX = 200;

    /** A backup begins with a commit of the store, which takes seconds under load. */
    private static final Duration BEGIN_MAX = Duration.ofSeconds(45);

    private final Inquiry inquiry;
    private final StoreTasks store;
    private final LongSupplier ensembleId;
    private final LongConsumer whenDone;
    private final AtomicBoolean busy = new AtomicBoolean();

    /** The store's thread's own: a version is gone with the file that it is in, when a peer copies another's state. */
    private @Nullable StateStore present;

    /** Reads run where the version is kept; cancelling one interrupts nobody. */
    private final Scheduler storeThread;

    /** @param whenDone told the time in milliseconds at which the state was that of a complete backup */
    public BackupPage(Inquiry inquiry, StoreTasks store, LongSupplier ensembleId, LongConsumer whenDone) {
        this.inquiry = inquiry;
        this.store = store;
        this.ensembleId = ensembleId;
        this.whenDone = whenDone;
        this.storeThread = Schedulers.fromExecutor(task -> store.execute((inUse, files) -> {
            present = inUse;
            task.run();
        }));
    }

    @Override
    public Duration patience() {
        return BEGIN_MAX;
    }

    @Override
    public Mono<Answer> answer(Query query) {
        query.allowOnly(Set.of());
        if (ensembleId.getAsLong() == 0) {
            return Mono.just(
                    Answer.error(HttpResponseStatus.SERVICE_UNAVAILABLE, "this peer belongs to no ensemble yet"));
        }
        if (!busy.compareAndSet(false, true)) {
            return Mono.just(Answer.error(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "a backup of this peer is under way; there is one at a time"));
        }
        Version version = new Version();
        return inquiry.ask(new ClientRequest.Sync(ReadStamp.NONE)) // whatever was acknowledged by now, by any peer
                .flatMap(synced ->
                        version.taken(synced.zxid()).repeatWhenEmpty(LOOKS_MAX, looks -> looks.delayElements(LOOK)))
                .map(ready -> new Answer(
                        HttpResponseStatus.OK,
                        "application/octet-stream",
                        version.writer.header(ensembleId.getAsLong()),
                        ready.parts()))
                .doOnError(failed -> version.release("it could not begin"))
                .doOnCancel(() -> version.release("nobody waited for it"))
                .onErrorResume(
                        IllegalStateException.class, // looked too often
                        behind -> Mono.just(Answer.error(
                                HttpResponseStatus.SERVICE_UNAVAILABLE,
                                "the disk of this peer is behind; try another peer, or again later")));
    }

    /** Fails when the time is over, which cuts the connection: an answer that ends in order would pass for a whole backup. */
    static Flux<byte[]> within(Duration time, Flux<byte[]> parts) {
        Mono<byte[]> late =
                Mono.error(() -> new IOException("the backup was not taken within " + time.toMinutes() + " minutes"));
        return Flux.defer(() -> {
            AtomicBoolean whole = new AtomicBoolean();
            return parts.doOnComplete(() -> whole.set(true))
                    .take(time)
                    .concatWith(Mono.defer(() -> whole.get() ? Mono.empty() : late));
        });
    }

    /** One version of the state, from when it is taken until it is released. On the store's thread. */
    private final class Version {
        private final long sinceMillis = System.currentTimeMillis();
        private @Nullable StateStore of;
        private StateStore.@Nullable Pin pin;
        private @Nullable Iterator<StateChunk> chunks;
        private final BackupWriter writer = new BackupWriter();
        private boolean released;

        /** Empty while the store has not come so far. */
        Mono<Version> taken(Zxid least) {
            return Mono.create(sink -> store.execute((inUse, files) -> {
                inUse.commit(); // what was folded since the last time is to be in it
                if (least.isAfter(inUse.meta().applied())) {
                    sink.success();
                    return;
                }
                if (!released) {
                    StateStore.Pin taken = inUse.pin();
                    of = inUse;
                    pin = taken;
                    chunks = taken.chunks(CHUNK_BYTES);
                }
                sink.success(this);
            }));
        }

        Flux<byte[]> parts() {
            return within(TIME_MAX, Flux.generate(this::next).subscribeOn(storeThread, true))
                    .doFinally(how -> release(how.toString()));
        }

        private void next(SynchronousSink<byte[]> sink) {
            StateStore.Pin from = pin;
            Iterator<StateChunk> left = chunks;
            if (released || from == null || left == null || of != present) {
                sink.error(new UncheckedIOException(new IOException("the backup was given up")));
            } else if (left.hasNext()) {
                sink.next(writer.chunk(left.next()));
            } else {
                sink.next(writer.end(from.meta()));
                sink.complete();
                whenDone.accept(sinceMillis);
            }
        }

        void release(String how) {
            store.execute((inUse, files) -> {
                if (released) {
                    return;
                }
                released = true;
                if (pin != null) {
                    LOG.info("backup of {} with {} parts ended: {}", pin.meta().applied(), writer.chunks(), how);
                }
                if (pin != null && of == inUse) {
                    pin.close();
                }
                busy.set(false);
            });
        }
    }
}
