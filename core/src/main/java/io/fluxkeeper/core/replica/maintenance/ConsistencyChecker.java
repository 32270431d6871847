package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.DigestMismatch;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.DigestReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects state divergence: peers that applied the same transactions must have the same digest. Each peer records its
 * digest every {@link #INTERVAL} transactions, and followers report theirs to the leader. The quorum's digest is taken
 * as correct; a peer with a different one stops serving and fetches a snapshot. ZooKeeper compares at the same interval
 * (ZOOKEEPER-3114) but only counts mismatches.
 */
public final class ConsistencyChecker implements ReplicaProcessor {
    static final int INTERVAL = 128;
    /**
     * How many recent digests to keep. If a follower is more than this many intervals behind or ahead of the leader,
     * the follower's digests are not compared.
     */
    private static final int KEPT_MAX = 64;

    /**
     * A digest that a follower has reported.
     *
     * @param link the link on which the digest arrived
     */
    private record ReportedDigest(long link, long digest) {}

    private final ReplicaContext context;
    private final Consumer<ReplicaEffect> effects;
    private final TreeMap<Zxid, Long> own = new TreeMap<>();
    /** On the leader: the digests that followers have reported. */
    private final TreeMap<Zxid, TreeMap<PeerId, ReportedDigest>> others = new TreeMap<>();
    /** Whether this leader has already reported a digest mismatch in which no digest had a quorum. */
    private boolean mismatchReported;

    /** Whether this peer's state has been found to diverge. That is reported only once. */
    private boolean diverged;

    public ConsistencyChecker(ReplicaContext context, Consumer<ReplicaEffect> effects) {
        this.context = context;
        this.effects = effects;
    }

    /**
     * Called after each applied transaction. Every {@link #INTERVAL} transactions, records the state's digest for
     * comparison with the other peers.
     */
    public void executed(Zxid zxid) {
        if (zxid.counter() % INTERVAL != 0) {
            return;
        }
        long digest = context.state.digest();
        own.put(zxid, digest);
        keepNewest(own);
        if (context.isFollowing()) {
            context.sendToLeader(new DigestReport(context.status.epoch(), zxid, digest));
        } else if (context.isLeading()) {
            compare(zxid);
        }
    }

    /** On the leader: handles a follower's digest. */
    public void onDigestReport(PeerId from, long link, DigestReport report) {
        others.computeIfAbsent(report.zxid(), zxid -> new TreeMap<>())
                .put(from, new ReportedDigest(link, report.digest()));
        keepNewest(others);
        compare(report.zxid());
    }

    /** On a follower: handles the leader's notice that a quorum has a different digest. */
    public void onDigestMismatch(DigestMismatch mismatch) {
        Long mine = own.get(mismatch.zxid());
        if (mine != null && mine != mismatch.digest()) {
            diverged(mismatch.zxid());
        }
    }

    /** Discards the digests that followers have reported, because they are valid only within one leader's term. */
    @Override
    public void leaderLost() {
        others.clear();
        mismatchReported = false;
    }

    @Override
    public void stateReplaced() {
        own.clear();
    }

    private void compare(Zxid zxid) {
        Long mine = own.get(zxid);
        TreeMap<PeerId, ReportedDigest> theirs = others.get(zxid);
        if (mine == null || theirs == null || theirs.values().stream().allMatch(report -> report.digest() == mine)) {
            return;
        }
        Long agreed = quorumDigest(mine, theirs);
        if (agreed == null) {
            reportUnresolvedMismatch(zxid, mine, theirs);
            return;
        }
        theirs.forEach((peer, report) -> {
            if (report.digest() != agreed) {
                context.output.send(peer, report.link(), new DigestMismatch(context.status.epoch(), zxid, agreed));
            }
        });
        if (!mine.equals(agreed)) {
            diverged(zxid);
        }
    }

    /** The digest that a quorum agrees on; null if there is none so far. */
    private @Nullable Long quorumDigest(long mine, Map<PeerId, ReportedDigest> theirs) {
        Map<PeerId, Long> all = new TreeMap<>(Map.of(context.config.ensemble().self(), mine));
        theirs.forEach((peer, report) -> all.put(peer, report.digest()));
        return context.config.ensemble().quorum().agreed(all);
    }

    private void reportUnresolvedMismatch(Zxid zxid, long mine, Map<PeerId, ReportedDigest> theirs) {
        if (mismatchReported) {
            return;
        }
        mismatchReported = true;
        List<PeerId> differing = new ArrayList<>();
        theirs.forEach((peer, report) -> {
            if (report.digest() != mine) {
                differing.add(peer);
            }
        });
        effects.accept(new ReplicaEffect.StatesDiffer(zxid, differing));
    }

    private void diverged(Zxid zxid) {
        if (!diverged) {
            diverged = true;
            effects.accept(new ReplicaEffect.StateDiverged(zxid));
        }
    }

    private static void keepNewest(TreeMap<Zxid, ?> byZxid) {
        if (byZxid.size() > KEPT_MAX) {
            byZxid.pollFirstEntry();
        }
    }
}
