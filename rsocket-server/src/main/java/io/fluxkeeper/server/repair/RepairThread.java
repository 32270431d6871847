package io.fluxkeeper.server.repair;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.repair.RepairDirectory;
import io.fluxkeeper.core.repair.RepairPolicy;
import io.fluxkeeper.core.repair.RepairResponder;
import io.fluxkeeper.core.repair.RepairSource;
import io.fluxkeeper.server.loop.PeerFailure;
import io.fluxkeeper.server.loop.StoreTasks;
import io.fluxkeeper.server.loop.WorkerThread;
import java.io.IOException;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** Runs the {@link RepairPolicy} once a second, on a thread that may wait for the disk and for other peers. */
public final class RepairThread implements WorkerThread.Work {

    private static final Logger LOG = LoggerFactory.getLogger(RepairThread.class);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);

    private final RepairPolicy policy;
    private final WorkerThread thread;

    private volatile boolean stopping;
    private volatile @Nullable CompletableFuture<byte[]> pendingCall;

    public RepairThread(
            RepairDirectory directory,
            RepairPolicy.Peer peer,
            Function<byte[], Mono<byte[]>> responder,
            Supplier<SortedMap<PeerId, Function<byte[], Mono<byte[]>>>> links,
            PeerFailure failure) {
        this.policy = new RepairPolicy(
                directory,
                peer,
                source(responder),
                () -> sources(links.get()),
                message -> warn(directory.self(), message));
        this.thread = new WorkerThread("fluxkeeper-repair", this, failure);
    }

    /** Returns a function that answers repair requests on the store thread. */
    public static Function<byte[], Mono<byte[]>> responder(RepairDirectory directory, StoreTasks store) {
        RepairResponder responder = new RepairResponder(
                directory.files(), directory.states(), directory.self(), RepairResponder.PAGE_BYTES);
        return request -> Mono.<byte[]>create(sink -> store.execute((inUse, ignored) -> {
                    try {
                        sink.success(responder.answer(inUse, request));
                    } catch (IOException | MalformedBytesException refused) {
                        sink.error(refused);
                    }
                }))
                .timeout(STORE_TIMEOUT);
    }

    public void start() {
        thread.start();
    }

    public CompletableFuture<Void> stop() {
        stopping = true;
        CompletableFuture<byte[]> call = pendingCall;
        if (call != null) {
            call.cancel(false);
        }
        thread.stop();
        return thread.ended();
    }

    @Override
    public long runOnce() {
        if (!stopping) {
            policy.check();
        }
        return CHECK_INTERVAL.toNanos();
    }

    /** Stopping cancels the pending call, and that failure is not worth a warning. */
    private void warn(PeerId self, String message) {
        if (!stopping) {
            LOG.warn("peer {}: {}", self, message);
        }
    }

    private SortedMap<PeerId, RepairSource> sources(SortedMap<PeerId, Function<byte[], Mono<byte[]>>> links) {
        SortedMap<PeerId, RepairSource> sources = new TreeMap<>();
        links.forEach((peer, link) -> sources.put(peer, source(link)));
        return sources;
    }

    private RepairSource source(Function<byte[], Mono<byte[]>> responder) {
        return new RepairSource(request -> {
            CompletableFuture<byte[]> call = responder.apply(request).toFuture();
            pendingCall = call;
            if (stopping) {
                call.cancel(false);
            }
            try {
                return call.join();
            } catch (CompletionException | CancellationException failed) {
                Throwable cause = failed.getCause() == null ? failed : failed.getCause();
                throw new IOException(cause.getMessage(), cause);
            }
        });
    }
}
