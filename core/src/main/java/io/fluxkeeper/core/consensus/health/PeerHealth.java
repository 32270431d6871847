package io.fluxkeeper.core.consensus.health;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.log.BroadcastLog;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks gray failures, in which a peer still responds but is stalled or slow. Measures this peer's health and collects
 * the other peers' reports. The state survives role changes. Safety never depends on this class.
 */
public final class PeerHealth {

    /** A process counts as starved of CPU if it is paused for at least this percentage of the time. */
    private static final int STARVED_PERCENT = 75;

    /**
     * This many consecutive reports of CPU starvation trigger a leader transfer. The limit counts reports rather than
     * ticks, because a paused process misses ticks.
     */
    private static final int STARVED_REPORTS = 5;

    /**
     * The length of the cooldown, as a multiple of {@code diskStallTicks}. A leader that stepped down for being slow
     * keeps reporting itself as slow during the cooldown, so that leadership does not move straight back to it.
     */
    private static final int COOLDOWN_TIMEOUTS = 100;

    private static final String SLOW_DISK = "Too slow to serve: this peer's disk is much slower than those of the other"
            + " peers. Check the disk; this peer serves again when it keeps up";
    private static final String STARVED = "Too slow to serve: this process is paused most of the time. Check for CPU"
            + " throttling, swapping and long garbage collections; this peer serves again when it keeps up";

    private final LinkedPeer peer;
    private final int diskStallTicks;
    private final DiskStall stall;
    private final SlowDiskDetector slowDisk;
    private final TreeMap<PeerId, HealthReport> reports = new TreeMap<>();
    private HealthReport sent = HealthReport.HEALTHY;
    private boolean loadingSnapshot;
    private boolean storeBehind;

    /** Why this follower's clients are better off at another peer; null if they are not. */
    private @Nullable String lagReason;

    private int starvedReports;
    private long pausesUntil;
    private long cooldownUntil;

    public PeerHealth(LinkedPeer peer, int diskStallTicks) {
        this.peer = peer;
        this.diskStallTicks = diskStallTicks;
        this.stall = new DiskStall(diskStallTicks);
        this.slowDisk = new SlowDiskDetector(diskStallTicks);
    }

    /** @param followed the leader if this peer is a synchronized follower, or else null */
    public void tick(@Nullable PeerId followed) {
        lagReason = findLag(followed);
        if (!loadingSnapshot) {
            stall.tick(peer.log().stalledTicks());
        }
        HealthReport report = new HealthReport(isSlow(), isDiskFull());
        if (!report.equals(sent)) {
            sent = report;
            peer.linked().forEach(this::sendReport);
        }
    }

    /** Both findings are relative to other peers, so that some peer keeps serving if all are slow. */
    private @Nullable String findLag(@Nullable PeerId followed) {
        // While the store is behind, the replica does not report durable journal batches.
        if (followed == null || storeBehind) {
            slowDisk.reset();
        } else {
            BroadcastLog log = peer.log();
            slowDisk.tick(log.last(), log.lastDurable(), log.committed().value());
        }
        if (slowDisk.isSlow()) {
            return SLOW_DISK;
        }
        return followed != null && isStarved() && !of(followed).slow() ? STARVED : null;
    }

    public void storeBehind(boolean behind) {
        storeBehind = behind;
        stall.storeBehind(behind);
    }

    public void loadingSnapshot(boolean active) {
        loadingSnapshot = active;
    }

    public boolean isLoadingSnapshot() {
        return loadingSnapshot;
    }

    public void paused(int percent) {
        starvedReports = percent >= STARVED_PERCENT ? Math.min(starvedReports + 1, STARVED_REPORTS) : 0;
        if (percent >= Input.ProcessPaused.NOTABLE_PERCENT) {
            pausesUntil = peer.now() + diskStallTicks;
        }
    }

    public void linkUp(Input.LinkUp up) {
        if (!sent.equals(HealthReport.HEALTHY)) {
            sendReport(up.peer());
        }
    }

    public void linkDown(PeerId other) {
        reports.remove(other);
    }

    private void sendReport(PeerId to) {
        if (peer.linkTo(to) != 0) {
            peer.emit(new Effect.Send(to, peer.linkTo(to), sent, Effect.When.NOW));
        }
    }

    public void received(PeerId from, HealthReport report) {
        reports.put(from, report);
    }

    /** Why this peer is waiting for its disk or lags behind sound peers; null if neither is the case. */
    public @Nullable String stallReason() {
        if (loadingSnapshot) {
            return "Loading the received snapshot, which takes about as long as restarting this peer";
        }
        return stall.reason() == null ? lagReason : stall.reason();
    }

    /** Returns the other peer's latest report, or a healthy report if it has sent none. */
    public HealthReport of(PeerId other) {
        return reports.getOrDefault(other, HealthReport.HEALTHY);
    }

    /** Whether this process has been paused for most of the last few seconds. */
    public boolean isStarved() {
        return starvedReports >= STARVED_REPORTS;
    }

    /**
     * Whether this peer would be a slow leader: it is waiting for its disk, was recently paused, or recently stepped
     * down for being slow.
     */
    public boolean isSlow() {
        return stallReason() != null || peer.now() < Math.max(pausesUntil, cooldownUntil);
    }

    /** Whether this peer's disk has no room for any proposal. */
    public boolean isDiskFull() {
        return peer.diskFullError() != null;
    }

    /** Whether this follower, its leader and a quorum have room for a proposal, as far as the reports tell. */
    public boolean expectsDiskReserve(@Nullable PeerId leader, @Nullable JointConfig members) {
        if (isDiskFull() || leader != null && of(leader).diskFull()) {
            return false;
        }
        return reports.isEmpty() || members == null || members.quorum().isReachedWhere(id -> !of(id).diskFull());
    }

    /** Records that this peer stepped down for being slow. It keeps reporting itself as slow for a cooldown period. */
    public void demoted() {
        starvedReports = 0;
        cooldownUntil = peer.now() + (long) COOLDOWN_TIMEOUTS * diskStallTicks;
    }
}
