package io.fluxkeeper.server.runtime;

import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.server.PeerFailedException;
import io.fluxkeeper.server.StartException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a peer, and restarts it in the same process when it stops to repair its data directory or for lack of space. */
public final class PeerSupervisor {

    private static final Logger LOG = LoggerFactory.getLogger(PeerSupervisor.class);

    /**
     * The maximum number of restarts within {@link #RESTART_WINDOW}. If a disk keeps corrupting data, the peer stops
     * instead of repairing itself for ever, so that an operator notices.
     */
    static final int RESTARTS_MAX = 5;

    static final Duration RESTART_WINDOW = Duration.ofMinutes(10);

    private final Supplier<RunningPeer> peers;
    private final DiskSpaceWait space;
    private final CompletableFuture<Void> serving = new CompletableFuture<>();
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    /** The times of recent restarts. Restarts never overlap, so this needs no lock. */
    private final ArrayDeque<Long> restartNanos = new ArrayDeque<>();

    private volatile RunningPeer current;
    /** The stop or kill action that the owner requested; null while the peer should run. */
    private volatile @Nullable Consumer<RunningPeer> ending;

    /**
     * Starts the first peer, and blocks until it listens.
     *
     * @param waitsForSpace whether this first start waits if the disk is full, instead of failing
     */
    public PeerSupervisor(Supplier<RunningPeer> peers, boolean waitsForSpace) throws Exception {
        this.peers = peers;
        RunningPeer first = peers.get();
        this.space = new DiskSpaceWait(first.config(), () -> ending != null);
        if (waitsForSpace) {
            first = startWhenThereIsSpace(first, false);
        } else {
            first.start(null);
        }
        this.current = first;
        watch(first);
    }

    /** Returns the peer that has started. Each failed attempt needs a new one. */
    private RunningPeer startWhenThereIsSpace(RunningPeer first, boolean outOfSpace) throws Exception {
        DiskSpaceWait wait = outOfSpace ? space : null;
        for (RunningPeer peer = first; ; peer = peers.get()) {
            try {
                peer.start(wait);
                return peer;
            } catch (IOException | RuntimeException failed) {
                if (!DiskSpaceWait.isOutOfSpace(failed, peer.config())) {
                    throw failed;
                }
                LOG.error("peer {} cannot start: {}", peer.config().id(), failed.getMessage());
                wait = space;
            }
        }
    }

    public RunningPeer current() {
        return current;
    }

    public CompletableFuture<Void> serving() {
        return serving;
    }

    public CompletableFuture<Void> terminated() {
        return terminated;
    }

    /**
     * Stops the peer without restarting it.
     *
     * @param how the stop or kill action; if a restart is in progress, it is also applied to the new peer
     */
    public void end(Consumer<RunningPeer> how) {
        ending = how;
        how.accept(current);
    }

    private void watch(RunningPeer peer) {
        CompletableFuture<Void> unusedServing = peer.serving().thenRun(() -> serving.complete(null));
        CompletableFuture<Void> unusedEnd = peer.terminated().whenComplete((done, failure) -> {
            RunningPeer.Restart restart = peer.requestedRestart();
            if (restart == null || ending != null) {
                finish(failure);
            } else {
                Thread starter = new Thread(() -> restart(restart), "fluxkeeper-start");
                starter.setDaemon(true);
                starter.start();
            }
        });
    }

    private void restart(RunningPeer.Restart restart) {
        try {
            if (!restart.outOfSpace()) {
                countRestart();
                install(restart.repaired());
            }
            RunningPeer next = startWhenThereIsSpace(peers.get(), restart.outOfSpace());
            current = next;
            watch(next);
            Consumer<RunningPeer> how = ending;
            if (how != null) {
                how.accept(next);
            }
        } catch (CancellationException stopped) {
            finish(null);
        } catch (StartException refused) {
            finish(refused);
        } catch (Exception | Error restartFailure) {
            finish(new PeerFailedException(restart.outOfSpace() ? "the restart" : "the repair", restartFailure));
        }
    }

    private void install(@Nullable RepairResult repaired) throws IOException {
        try {
            if (repaired != null && !repaired.install(JournalSettings.DEFAULT)) {
                LOG.warn("The repair was not installed because the data directory changed during the repair."
                        + " Starting without the repair");
            }
        } catch (IOException failed) {
            if (!DiskSpaceWait.isOutOfSpace(failed, current.config())) {
                throw failed;
            }
            LOG.warn("The repair could not be installed, and will be repeated: {}", failed.getMessage());
        }
    }

    private void countRestart() throws IOException {
        long now = System.nanoTime();
        restartNanos.removeIf(then -> now - then > RESTART_WINDOW.toNanos());
        if (restartNanos.size() == RESTARTS_MAX) {
            throw new IOException("the data directory was damaged again after " + RESTARTS_MAX + " repairs in "
                    + RESTART_WINDOW.toMinutes() + " minutes; replace the disk");
        }
        restartNanos.add(now);
    }

    private void finish(@Nullable Throwable failure) {
        if (failure == null) {
            terminated.complete(null);
        } else {
            serving.completeExceptionally(failure);
            terminated.completeExceptionally(failure);
        }
    }
}
