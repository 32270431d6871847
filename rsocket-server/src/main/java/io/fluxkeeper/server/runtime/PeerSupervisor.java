package io.fluxkeeper.server.runtime;

import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.server.PeerFailedException;
import io.fluxkeeper.server.StartException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a peer, and restarts it in the same process when it stops to repair its data directory. */
public final class PeerSupervisor {

    private static final Logger LOG = LoggerFactory.getLogger(PeerSupervisor.class);

    /**
     * The maximum number of restarts within {@link #RESTART_WINDOW}. If a disk keeps corrupting data, the peer stops
     * instead of repairing itself for ever, so that an operator notices.
     */
    static final int RESTARTS_MAX = 5;

    static final Duration RESTART_WINDOW = Duration.ofMinutes(10);

    private final Supplier<RunningPeer> peers;
    private final CompletableFuture<Void> serving = new CompletableFuture<>();
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    /** The times of recent restarts. Restarts never overlap, so this needs no lock. */
    private final ArrayDeque<Long> restartNanos = new ArrayDeque<>();

    private volatile RunningPeer current;
    /** The stop or kill action that the owner requested; null while the peer should run. */
    private volatile @Nullable Consumer<RunningPeer> ending;

    /** Starts the first peer, and blocks until it listens. */
    public PeerSupervisor(Supplier<RunningPeer> peers) throws Exception {
        this.peers = peers;
        this.current = peers.get();
        current.start();
        watch(current);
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
                Thread starter = new Thread(() -> restart(restart.repaired()), "fluxkeeper-start");
                starter.setDaemon(true);
                starter.start();
            }
        });
    }

    private void restart(@Nullable RepairResult repaired) {
        try {
            countRestart();
            if (repaired != null && !repaired.install(JournalSettings.DEFAULT)) {
                LOG.warn("The repair was not installed because the data directory changed during the repair."
                        + " Starting without the repair");
            }
            RunningPeer next = peers.get();
            next.start();
            current = next;
            watch(next);
            Consumer<RunningPeer> how = ending;
            if (how != null) {
                how.accept(next);
            }
        } catch (StartException refused) {
            finish(refused);
        } catch (Exception | Error restartFailure) {
            finish(new PeerFailedException("the repair", restartFailure));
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
