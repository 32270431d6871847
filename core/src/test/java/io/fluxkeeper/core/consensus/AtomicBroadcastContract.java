package io.fluxkeeper.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AtomicBroadcast.Availability;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.DeliveryCursor;
import io.fluxkeeper.core.consensus.log.DurableRecord.MembershipMark;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.Lineage;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The algorithm-independent contract of {@link AtomicBroadcast}: ordering, durability, and the behaviour of leaders,
 * followers and peers that lost data. Algorithm-specific rules have their own tests.
 */
public abstract class AtomicBroadcastContract {
    /** The timeouts used in these tests. */
    protected static final int PING_TICKS = 2;

    protected static final int HAND_OVER_TICKS_MAX = 20;

    /**
     * Creates a stopped cluster whose leader pings every {@link #PING_TICKS} and abandons a leader transfer on timeout.
     */
    protected final BroadcastCluster cluster(int peers) {
        return cluster(peers, 1000, 1000);
    }

    /**
     * Creates a stopped cluster with the given limits.
     *
     * @param historyEntriesKept a follower that lags by more entries gets a snapshot
     * @param inFlightEntriesMax further proposals are rejected
     */
    protected abstract BroadcastCluster cluster(int peers, int historyEntriesKept, int inFlightEntriesMax);

    private BroadcastCluster serving(int peers) {
        BroadcastCluster cluster = cluster(peers);
        cluster.serve();
        return cluster;
    }

    private static boolean isNamed(PeerMessage message, String name) {
        return message.getClass().getSimpleName().equals(name);
    }

    private static void runUntilTheOthersServe(BroadcastCluster cluster, BroadcastHost down) {
        Predicate<BroadcastHost> serves = BroadcastHost::isServing;
        cluster.runUntil(
                "the others serve",
                () -> cluster.hosts().stream().filter(host -> host != down).allMatch(serves));
    }

    // ---- message and fsync counts

    /** The messages sent, by type, and the batches written to disk, summed over all peers. */
    public record Cost(Map<String, Integer> messages, long fsyncs) {}

    private static Cost costOf(BroadcastCluster cluster, Runnable what) {
        cluster.hosts().forEach(host -> host.trace.clear());
        long before = cluster.hosts().stream()
                .mapToLong(host -> host.disk().lastEmitted())
                .sum();
        what.run();
        TreeMap<String, Integer> messages = new TreeMap<>();
        for (BroadcastHost host : cluster.hosts()) {
            host.sent(PeerMessage.class)
                    .forEach(message -> messages.merge(message.getClass().getSimpleName(), 1, Integer::sum));
        }
        long after = cluster.hosts().stream()
                .mapToLong(host -> host.disk().lastEmitted())
                .sum();
        return new Cost(messages, after - before);
    }

    @Test
    void writeCostsThreeMessagesPerFollowerAndOneFsyncPerPeer() {
        for (int peers : List.of(3, 5)) {
            BroadcastCluster cluster = serving(peers);

            Cost cost = costOf(cluster, () -> cluster.commit("a"));

            assertThat(cost.messages())
                    .hasSize(3)
                    .allSatisfy((name, count) -> assertThat(count).as(name).isEqualTo(peers - 1));
            assertThat(cost.fsyncs()).isEqualTo(peers);
        }
    }

    @Test
    void batchOfHundredWritesCostsTheSameAsOneWrite() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();

        Cost cost = costOf(cluster, () -> {
            for (int i = 0; i < 100; i++) {
                leader.broadcast().propose(BroadcastCluster.bytes("w" + i), leader);
            }
            leader.handle(new Input.EndOfBatch());
            cluster.settle();
        });

        assertThat(cluster.canonical()).hasSize(100);
        assertThat(cost.messages())
                .hasSize(3)
                .allSatisfy((name, count) -> assertThat(count).as(name).isEqualTo(2));
        assertThat(cost.fsyncs()).isEqualTo(3);
    }

    /** The cost of a failover among three peers, from the leader's crash until both others serve. */
    protected final Cost costOfAFailOver() {
        BroadcastCluster cluster = serving(3);
        cluster.commit("a");
        BroadcastHost dead = cluster.leader();

        return costOf(cluster, () -> {
            cluster.crash(dead);
            runUntilTheOthersServe(cluster, dead);
        });
    }

    // ---- order and durability

    @Test
    void threeNewPeersBootstrapElectALeaderAndDeliverEverywhere() {
        BroadcastCluster cluster = serving(3);

        Zxid zxid = cluster.commit("a");
        cluster.ticks(2);

        assertThat(cluster.hosts()).allSatisfy(host -> {
            assertThat(host.appliedZxids()).containsExactly(zxid);
            assertThat(host.status().membership()).isEqualTo(Membership.FOUNDED);
        });
    }

    @Test
    void singlePeerBootstrapsAndLeads() {
        BroadcastCluster cluster = serving(1);

        Zxid zxid = cluster.commit("a");

        assertThat(cluster.leader().appliedZxids()).containsExactly(zxid);
        assertThat(cluster.leader().status().epoch()).isPositive();
    }

    @Test
    void zxidsAscendAndEachEntryIsChainedToTheOneBefore() {
        BroadcastCluster cluster = serving(3);
        cluster.commit("a");
        cluster.crash(cluster.leader());
        cluster.runUntil(
                "another leads",
                () -> cluster.hosts().stream()
                        .anyMatch(host -> host.isUp() && host.isServing() && host.role() == Role.LEADING));
        cluster.commit("b");
        cluster.commit("c");

        Zxid previous = Zxid.ZERO;
        long chain = ChainHash.EMPTY;
        for (ReplicatedEntry entry : cluster.canonical()) {
            assertThat(entry.zxid().follows(previous)).isTrue();
            assertThat(entry.isChainedTo(previous, chain)).isTrue();
            previous = entry.zxid();
            chain = entry.chain();
        }
    }

    @Test
    void nothingIsDeliveredBeforeAQuorumHasItOnDisk() {
        BroadcastCluster cluster = serving(3);
        cluster.followers().forEach(follower -> follower.diskHeld = true);

        cluster.commit("a");
        assertThat(cluster.canonical()).isEmpty();

        cluster.followers().get(0).diskHeld = false;
        cluster.settle();
        assertThat(cluster.canonical()).hasSize(1);
    }

    @Test
    void quorumCommitsWithoutLeaderFsyncButLeaderDeliversOnlyAfterIt() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();
        leader.diskHeld = true;

        cluster.commit("a");
        assertThat(cluster.follower().applied()).hasSize(1);
        assertThat(leader.applied()).isEmpty();

        leader.diskHeld = false;
        cluster.settle();
        assertThat(leader.applied()).hasSize(1);
    }

    @Test
    void longLogIsDeliveredInBatchesOfBoundedCount() {
        assertThat(mostDeliveredAtOnceAfterRestart(3 * DeliveryCursor.ENTRIES_MAX + 1, "entry"))
                .isEqualTo(DeliveryCursor.ENTRIES_MAX);
    }

    @Test
    void largeEntriesAreDeliveredInBatchesOfBoundedBytes() {
        assertThat(mostDeliveredAtOnceAfterRestart(5, "x".repeat(DeliveryCursor.BYTES_MAX / 2)))
                .isEqualTo(2);
    }

    /** Uses a single peer, which must deliver all entries again after the restart. */
    private int mostDeliveredAtOnceAfterRestart(int entries, String payload) {
        BroadcastCluster cluster = cluster(1, 2 * entries, 2 * entries);
        cluster.serve();
        for (int i = 0; i < entries; i++) {
            cluster.commit(payload);
        }
        BroadcastHost host = cluster.leader();

        cluster.crash(host);
        host.mostDeliveredAtOnce = 0;
        cluster.restart(host);
        cluster.settle();

        assertThat(host.applied()).hasSize(entries);
        return host.mostDeliveredAtOnce;
    }

    @Test
    void powerFailureOfAllPeersLosesNoDeliveredEntry() {
        BroadcastCluster cluster = serving(3);
        cluster.commit("a");
        cluster.commit("b");
        cluster.hosts().forEach(cluster::crash);

        cluster.startAll();
        cluster.runUntil("all have all", () -> cluster.allServe() && cluster.allDelivered());
        cluster.commit("c");

        assertThat(cluster.canonical()).hasSize(3);
    }

    @Test
    void unreplicatedProposalIsLostWithItsLeader() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost old = cluster.leader();
        cluster.isolate(old);
        old.propose("lost");
        cluster.crash(old);
        runUntilTheOthersServe(cluster, old);
        cluster.commit("b");
        cluster.healAll();

        cluster.restart(old);
        cluster.runUntil("all have all", () -> cluster.allServe() && cluster.allDelivered());

        assertThat(cluster.canonical())
                .extracting(entry -> new String(entry.payload(), StandardCharsets.UTF_8))
                .containsExactly("b");
    }

    @Test
    void sameInputsProduceTheSameEffects() {
        assertThat(traceOfARun()).isEqualTo(traceOfARun());
    }

    private List<String> traceOfARun() {
        BroadcastCluster cluster = serving(3);
        cluster.commit("a");
        cluster.crash(cluster.leader());
        cluster.ticks(30);
        return cluster.hosts().stream()
                .flatMap(host -> host.trace.stream())
                .map(effect -> effect instanceof Effect.Persist ? "persist" : effect.toString())
                .map(text -> text.replaceAll("\\[B@[0-9a-f]+", "bytes"))
                .toList();
    }

    // ---- leader changes

    @Test
    void afterTheLeaderCrashesTheOthersElectANewOneAndGoOn() {
        BroadcastCluster cluster = serving(3);
        Zxid before = cluster.commit("a");
        BroadcastHost old = cluster.leader();

        cluster.crash(old);
        runUntilTheOthersServe(cluster, old);
        Zxid after = cluster.commit("b");
        cluster.restart(old);
        cluster.runUntil("all have all", () -> cluster.allServe() && cluster.allDelivered());

        assertThat(old.appliedZxids()).startsWith(before).endsWith(after);
        assertThat(after).isGreaterThan(before);
    }

    @Test
    void fivePeersTolerateTwoCrashes() {
        BroadcastCluster cluster = serving(5);
        cluster.commit("a");
        for (int i = 0; i < 2; i++) {
            cluster.crash(cluster.leader());
            cluster.runUntil(
                    "another leads",
                    () -> cluster.hosts().stream()
                            .anyMatch(host -> host.isUp() && host.isServing() && host.role() == Role.LEADING));
        }

        cluster.commit("b");

        assertThat(cluster.leader().applied()).hasSize(2);
    }

    @Test
    void leaderWithoutQuorumStepsDownAndTheOthersKeepServing() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost old = cluster.leader();
        cluster.isolate(old);

        cluster.runUntil("it steps down", () -> old.role() == Role.LOOKING);
        runUntilTheOthersServe(cluster, old);

        assertThat(old.isServing()).isFalse();
        assertThat(old.propose("refused")).isNull();
    }

    /** The leader never misses its followers for long, but their answers get older and older. */
    @Test
    void leaderWhoseQuorumAnswersWithAGrowingDelayIsReplaced() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost old = cluster.leader();
        List<BroadcastHost> followers = cluster.followers();
        cluster.ticks(2 * PING_TICKS);
        cluster.silent = (_, to) -> to.equals(old.id());

        for (int round = 0; round < 100 && old.isServing(); round++) {
            for (BroadcastHost follower : followers) {
                cluster.link(follower.id(), old.id()).deliverOne(follower.id(), PeerMessage.Lane.LIVE);
            }
            cluster.ticks(2 * PING_TICKS);
        }

        assertThat(old.traced(Effect.Disconnect.class))
                .extracting(Effect.Disconnect::reason)
                .contains("heartbeat timeout: a quorum of followers answers only with a long delay");
        runUntilTheOthersServe(cluster, old);
        assertThat(cluster.leader()).isNotSameAs(old);
    }

    @Test
    void peerPartitionedOnlyFromTheLeaderDoesNotDeposeIt() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();
        long epoch = leader.status().epoch();
        cluster.cut(leader, cluster.follower());

        cluster.ticks(100);
        cluster.commit("a");

        assertThat(leader.status().epoch()).isEqualTo(epoch);
        assertThat(leader.applied()).hasSize(1);
    }

    @Test
    void leaderWithStalledDiskStepsDown() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost old = cluster.leader();
        old.diskHeld = true;
        old.propose("a");

        cluster.runUntil(
                "another leads",
                () -> cluster.hosts().stream()
                        .anyMatch(host -> host != old && host.isServing() && host.role() == Role.LEADING));

        assertThat(cluster.canonical()).hasSize(1);
    }

    @Test
    void proposalIsRejectedOnFollowersAndWhenTooManyAreInFlight() {
        BroadcastCluster cluster = cluster(3, 1000, 2);
        cluster.serve();
        BroadcastHost leader = cluster.leader();

        assertThat(cluster.follower().broadcast().availability()).isEqualTo(Availability.NOT_LEADING);
        assertThat(cluster.follower().propose("no")).isNull();
        assertThat(leader.propose("a")).isNotNull();
        assertThat(leader.propose("b")).isNotNull();
        assertThat(leader.broadcast().availability()).isEqualTo(Availability.FULL);
        assertThat(leader.propose("c")).isNull();

        cluster.settle();
        assertThat(leader.broadcast().availability()).isEqualTo(Availability.READY);
    }

    @Test
    void onlyConnectedFollowersCountTowardsAQuorumsValue() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();
        List<BroadcastHost> followers = cluster.followers();
        ToLongFunction<PeerId> value = id -> id.equals(followers.get(0).id()) ? 5 : 9;
        assertThat(leader.broadcast().highestOfQuorum(value)).isEqualTo(9);
        assertThat(followers.get(0).broadcast().highestOfQuorum(value)).isNegative();

        cluster.crash(followers.get(1));
        cluster.ticks(2 * PING_TICKS);

        assertThat(leader.broadcast().highestOfQuorum(value)).isEqualTo(5);
    }

    @Test
    void leaderTracksWhetherAQuorumHasDiskSpace() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();
        List<BroadcastHost> followers = cluster.followers();

        followers.get(0).handle(new Input.DiskSpace(DiskSpaceLevel.LOW));
        cluster.ticks(2 * PING_TICKS);
        assertThat(leader.broadcast().hasDiskSpace()).isTrue();

        followers.get(1).handle(new Input.DiskSpace(DiskSpaceLevel.NONE));
        cluster.ticks(2 * PING_TICKS);
        assertThat(followers.get(0).broadcast().hasDiskReserve()).isTrue();
        assertThat(leader.broadcast().hasDiskSpace()).isFalse();
        assertThat(cluster.allServe()).isTrue();

        followers.get(0).handle(new Input.DiskSpace(DiskSpaceLevel.PLENTY));
        cluster.ticks(2 * PING_TICKS);
        assertThat(leader.broadcast().hasDiskSpace()).isTrue();

        leader.handle(new Input.DiskSpace(DiskSpaceLevel.LOW));
        assertThat(leader.broadcast().hasDiskSpace()).isFalse();
        cluster.commit("what cannot wait");
    }

    @Test
    void withOneFollowerDownTheOtherFollowersDiskSpaceDecides() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();
        List<BroadcastHost> followers = cluster.followers();

        cluster.crash(followers.get(0));
        cluster.ticks(2 * PING_TICKS);
        assertThat(leader.broadcast().hasDiskSpace()).isTrue();
        followers.get(1).handle(new Input.DiskSpace(DiskSpaceLevel.LOW));
        cluster.ticks(2 * PING_TICKS);

        assertThat(leader.broadcast().hasDiskSpace()).isFalse();
    }

    @Test
    void leaderLowOnDiskTransfersLeadershipIfTheOthersHaveSpace() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost old = cluster.leader();
        old.propose("a");

        old.handle(new Input.DiskSpace(DiskSpaceLevel.LOW));
        cluster.runUntil("another leads", () -> cluster.allServe() && cluster.leader() != old);

        assertThat(cluster.leader().broadcast().hasDiskSpace()).isTrue();
        cluster.commit("b");
        cluster.runUntil("all deliver", cluster::allDelivered);
        assertThat(old.applied()).as("what it had proposed is not lost").hasSize(2);
    }

    @Test
    void leaderTransferPicksAFollowerWithDiskSpace() {
        BroadcastCluster cluster = serving(5);
        BroadcastHost old = cluster.leader();
        BroadcastHost full = cluster.followers().get(3);
        full.handle(new Input.DiskSpace(DiskSpaceLevel.LOW));
        cluster.ticks(2 * PING_TICKS);

        old.handle(new Input.DiskSpace(DiskSpaceLevel.LOW));
        cluster.runUntil("another leads", () -> cluster.allServe() && cluster.leader() != old);

        assertThat(cluster.leader()).isNotSameAs(full);
    }

    @Test
    void leaderLowOnDiskStaysIfNoQuorumHasSpace() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();
        cluster.follower().handle(new Input.DiskSpace(DiskSpaceLevel.LOW));
        cluster.ticks(2 * PING_TICKS);

        leader.handle(new Input.DiskSpace(DiskSpaceLevel.LOW));
        cluster.ticks(4 * PING_TICKS);

        assertThat(cluster.leader()).isSameAs(leader);
        assertThat(leader.broadcast().availability()).isEqualTo(Availability.READY);
        assertThat(leader.broadcast().hasDiskSpace()).isFalse();
    }

    /** The follower is then useless to its leader, but a full disk would prevent it from even restarting. */
    @Test
    void followerWithFullDiskAppendsNothingUntilSpaceIsFreed() {
        BroadcastCluster cluster = serving(3);
        cluster.commit("a");
        BroadcastHost full = cluster.follower();
        full.handle(new Input.DiskSpace(DiskSpaceLevel.NONE));
        cluster.ticks(20);
        assertThat(full.broadcast().hasDiskReserve()).isFalse();
        assertThat(full.isServing()).isTrue();
        Zxid had = full.broadcast().lastLogged();
        long batches = full.disk().lastEmitted();
        full.trace.clear();

        cluster.commit("b");
        cluster.ticks(100);
        cluster.commit("c");
        cluster.ticks(100);

        assertThat(full.isServing()).isFalse();
        assertThat(full.broadcast().lastLogged()).isEqualTo(had);
        assertThat(full.disk().lastEmitted()).isEqualTo(batches);
        assertThat(full.traced(Effect.Disconnect.class))
                .hasSizeBetween(2, 200 / (5 * PING_TICKS))
                .allSatisfy(gone -> assertThat(gone.reason())
                        .isEqualTo("this peer's disk is too full to store data from the leader. Free up disk space"));

        full.handle(new Input.DiskSpace(DiskSpaceLevel.PLENTY));
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());
        assertThat(full.applied()).hasSize(3);
    }

    /** The snapshot would be written to the same disk. */
    @Test
    void followerWithFullDiskFetchesNoSnapshotUntilSpaceIsFreed() {
        BroadcastCluster cluster = cluster(3, 2, 1000);
        cluster.serve();
        BroadcastHost away = leftBehindTheHistory(cluster);
        away.handle(new Input.DiskSpace(DiskSpaceLevel.NONE));
        away.trace.clear();
        cluster.healAll();

        cluster.ticks(200);

        assertThat(away.traced(Effect.FetchSnapshot.class)).isEmpty();
        assertThat(away.traced(Effect.Disconnect.class))
                .extracting(Effect.Disconnect::reason)
                .contains("this peer's disk is too full to store data from the leader. Free up disk space");

        away.handle(new Input.DiskSpace(DiskSpaceLevel.PLENTY));
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());
        assertThat(away.traced(Effect.InstallSnapshot.class)).hasSize(1);
        assertThat(away.applied()).hasSize(10);
    }

    /** The cause of the failure is likely to persist for a while. */
    @Test
    void followerBacksOffAfterAFailedSnapshotTransfer() {
        BroadcastCluster cluster = cluster(3, 2, 1000);
        cluster.serve();
        BroadcastHost away = leftBehindTheHistory(cluster);
        away.fetchesFail = true;
        away.trace.clear();
        cluster.healAll();

        cluster.ticks(200);

        assertThat(away.traced(Effect.FetchSnapshot.class)).hasSizeBetween(2, 200 / (5 * PING_TICKS));
        away.fetchesFail = false;
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());
        assertThat(away.applied()).hasSize(10);
    }

    /** Otherwise writes that outran one snapshot transfer would outrun every retry. */
    @Test
    void writesAreThrottledAfterOutrunningASnapshotTransfer() {
        BroadcastCluster cluster = cluster(3, 2, 1000);
        cluster.serve();
        BroadcastHost away = leftBehindTheHistory(cluster);
        away.fetchHeld = true;
        cluster.healAll();
        BroadcastHost leader = cluster.leader();
        cluster.runUntil("the state is fetched", () -> fetches(away) == 1);

        String value = "v".repeat(10_000);
        int written = 0;
        while (written < 200 && !wasOutrun(leader)) {
            assertThat(leader.broadcast().transfersAllowWrites()).isTrue();
            cluster.commit(value);
            written++;
            cluster.ticks(1);
        }
        leader.trace.clear();
        leader.checkpoint();
        cluster.runUntil("it is fetched again", () -> fetches(away) == 2);
        for (int i = 0; i < 1000; i++) {
            if (leader.broadcast().transfersAllowWrites()) {
                cluster.commit(value);
                written++;
            }
            cluster.ticks(i % 10 == 0 ? 1 : 0);
        }

        assertThat(leader.broadcast().transfersAllowWrites()).isFalse();
        assertThat(wasOutrun(leader)).isFalse();
        away.fetchHeld = false;
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());
        assertThat(away.applied()).hasSize(10 + written);
        assertThat(fetches(away)).as("what it lacked after the state was sent").isEqualTo(2);
        cluster.ticks(1);
        assertThat(leader.broadcast().transfersAllowWrites()).isTrue();
    }

    @Test
    void writesAreNeverThrottledForAnObserversSnapshotTransfer() {
        BroadcastCluster cluster = cluster(3, 2, 1000);
        cluster.serve();
        BroadcastHost leader = cluster.leader();
        BroadcastHost observer = cluster.follower();
        TreeSet<PeerId> voters = new TreeSet<>(cluster.ids);
        voters.remove(observer.id());
        TreeMap<PeerId, String> places = new TreeMap<>();
        cluster.ids.forEach(peer -> places.put(peer, "peer" + peer + ":1:2"));
        cluster.hosts().forEach(host -> host.handle(new Input.MemberListStored(voters, places)));
        cluster.runUntil(
                "two vote", () -> leader.broadcast().members().quorum().voters().equals(voters));
        leftBehindTheHistory(cluster).fetchHeld = true;
        cluster.healAll();

        String value = "v".repeat(10_000);
        for (int i = 0; i < 2_000 && fetches(observer) < 3; i++) {
            assertThat(leader.broadcast().transfersAllowWrites()).isTrue();
            cluster.commit(value);
            leader.checkpoint();
            cluster.ticks(1);
        }

        assertThat(fetches(observer)).as("writes outran two transfers").isEqualTo(3);
        observer.fetchHeld = false;
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());
    }

    private static int fetches(BroadcastHost host) {
        return host.traced(Effect.FetchSnapshot.class).size();
    }

    private static boolean wasOutrun(BroadcastHost leader) {
        return leader.traced(Effect.Disconnect.class).stream()
                .anyMatch(
                        closed -> closed.reason()
                                .equals(
                                        "snapshot transfer aborted: the log written during the transfer grew too large to retain"));
    }

    /** An earlier recovery has raised the epochs, as a restore or a few restarts of the leader do too. */
    @Test
    void peerThatHasOnlyMissedAChangeOfTheVotersKeepsNoOldState() {
        BroadcastCluster cluster = cluster(3, 2, 1000);
        cluster.serve();
        cluster.commit("a");
        cluster.ticks(5);
        cluster.hosts().forEach(cluster::crash);
        cluster.host(1).disk().acceptsLoss = true;
        cluster.restart(cluster.host(1));
        cluster.runUntil("it serves alone", cluster.host(1)::isServing);
        List<BroadcastHost> others = List.of(cluster.host(2), cluster.host(3));
        others.forEach(cluster::restart);
        cluster.runUntil(
                "all vote", () -> others.stream().allMatch(host -> committedVoters(host) == 3 && host.isServing()));
        cluster.ticks(20);
        BroadcastHost away = cluster.host(1);
        cluster.crash(away);
        TreeMap<PeerId, String> members = new TreeMap<>();
        cluster.ids.forEach(id -> members.put(id, "peer" + id + ":1:2"));
        others.forEach(
                host -> host.handle(new Input.MemberListStored(new TreeSet<>(cluster.ids.subList(1, 3)), members)));
        cluster.runUntil(
                "two vote", () -> others.stream().allMatch(host -> committedVoters(host) == 2 && host.isServing()));
        for (int i = 0; i < 10; i++) {
            cluster.commit("w" + i);
            cluster.ticks(2);
        }
        others.forEach(BroadcastHost::checkpoint);
        away.lineage = Lineage.HAS_LAST_CHANGE;

        cluster.restart(away);
        cluster.runUntil("all serve", cluster::allServe);

        assertThat(away.traced(Effect.InstallSnapshot.class))
                .extracting(Effect.InstallSnapshot::keepOld)
                .containsExactly(false);
    }

    private static int committedVoters(BroadcastHost host) {
        return host.disk().memory().members().committed().peers().size();
    }

    /** A follower is partitioned while ten writes are committed, and needs a snapshot when it returns. */
    @ParameterizedTest
    @CsvSource({
        "CONSISTENT, false, false",
        "UNKNOWN, false, true",
        "CONSISTENT, true, true",
        "HAS_LAST_CHANGE, false, false",
        "HAS_LAST_CHANGE, true, true"
    })
    void stateReplacedByASnapshotIsKeptOnlyIfDataMayHaveBeenLost(Lineage found, boolean lossAccepted, boolean kept) {
        BroadcastCluster cluster = cluster(3, 2, 1000);
        cluster.serve();
        cluster.commit("a");
        BroadcastHost away = cluster.follower();
        List<BroadcastHost> others =
                cluster.hosts().stream().filter(host -> host != away).toList();
        cluster.hosts().forEach(cluster::crash);
        others.get(0).disk().acceptsLoss = lossAccepted;
        cluster.restart(others.get(0));
        if (lossAccepted) {
            cluster.runUntil("it serves alone", others.get(0)::isServing);
        }
        cluster.restart(others.get(1));
        cluster.runUntil("two serve", () -> others.stream().allMatch(BroadcastHost::isServing));
        for (int i = 0; i < 10; i++) {
            cluster.commit("w" + i);
            cluster.ticks(2);
        }
        others.forEach(BroadcastHost::checkpoint);
        away.lineage = found;
        away.fetchHeld = true;
        cluster.restart(away);
        cluster.ticks(20);
        cluster.crash(away); // it has stored the new configuration but not yet the snapshot
        away.fetchHeld = false;

        cluster.restart(away);
        cluster.runUntil("all serve", cluster::allServe);

        assertThat(away.traced(Effect.InstallSnapshot.class))
                .extracting(Effect.InstallSnapshot::keepOld)
                .containsExactly(kept);
    }

    private static BroadcastHost leftBehindTheHistory(BroadcastCluster cluster) {
        BroadcastHost away = cluster.follower();
        cluster.isolate(away);
        for (int i = 0; i < 10; i++) {
            cluster.commit("w" + i);
        }
        cluster.hosts().forEach(BroadcastHost::checkpoint);
        return away;
    }

    @Test
    void leaderTransferPicksACaughtUpFollower() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost old = cluster.leader();
        cluster.commit("a");
        old.propose("b");
        old.trace.clear();

        old.handle(new Input.TransferLeadership());
        assertThat(old.broadcast().availability()).isEqualTo(Availability.HANDING_OVER);
        assertThat(old.propose("refused")).isNull();
        cluster.settle();

        assertThat(old.traced(Effect.LeaderTransferDone.class)).hasSize(1);
        assertThat(cluster.leader()).isNotSameAs(old);
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());
        assertThat(old.applied()).hasSize(2);
    }

    @Test
    void leaderTransferGoesToTheNamedPeer() {
        BroadcastCluster cluster = serving(3);
        for (int turn = 0; turn < 3; turn++) {
            BroadcastHost old = cluster.leader();
            PeerId successor = cluster.follower().id();
            old.propose("a" + turn);

            assertThat(old.broadcast().whyNoLeaderTransfer(successor)).isNull();
            assertThat(old.broadcast().whyNoLeaderTransfer(null)).isNull();
            old.handle(new Input.TransferLeadership(successor));
            cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());

            assertThat(cluster.leader().id()).isEqualTo(successor);
        }
    }

    @Test
    void leaderTransferPicksAnotherPeerIfTheNamedOneLags() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost old = cluster.leader();
        BroadcastHost slow = cluster.followers().get(0);
        PeerId named = slow.id();
        slow.diskHeld = true;
        old.propose("a");

        old.handle(new Input.TransferLeadership(named));
        cluster.ticks(HAND_OVER_TICKS_MAX);
        slow.diskHeld = false;
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());

        assertThat(cluster.leader().id()).isNotEqualTo(named).isNotEqualTo(old.id());
    }

    @Test
    void impossibleLeaderTransferReportsTheReason() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();
        BroadcastHost gone = cluster.follower();
        PeerId id = gone.id();

        assertThat(gone.broadcast().whyNoLeaderTransfer(null)).isEqualTo("this peer is not the leader");
        assertThat(leader.broadcast().whyNoLeaderTransfer(leader.id()))
                .isEqualTo("peer " + leader.id() + " leads already");
        assertThat(leader.broadcast().whyNoLeaderTransfer(new PeerId(9)))
                .startsWith("there is no peer 9 in the ensemble; the other peers are ");
        assertThat(serving(1).leader().broadcast().whyNoLeaderTransfer(null)).isEqualTo("there is no other peer");
        cluster.crash(gone);
        cluster.settle();
        assertThat(leader.broadcast().whyNoLeaderTransfer(id))
                .isEqualTo("peer " + id + " is not connected to the leader, or is not following it");
    }

    @Test
    void leaderTransferEndsInTimeEvenIfNoFollowerCatchesUp() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost old = cluster.leader();
        cluster.followers().forEach(follower -> follower.diskHeld = true);
        old.propose("a");
        old.trace.clear();

        old.handle(new Input.TransferLeadership());
        cluster.ticks(HAND_OVER_TICKS_MAX + 1);

        assertThat(old.traced(Effect.LeaderTransferDone.class)).hasSize(1);
    }

    @Test
    void leaderTransferOnAFollowerCompletesImmediately() {
        BroadcastHost follower = serving(3).follower();
        follower.trace.clear();

        follower.handle(new Input.TransferLeadership());

        assertThat(follower.trace).containsExactly(new Effect.LeaderTransferDone());
    }

    @Test
    void leaderTransferOnASinglePeerCompletesImmediately() {
        BroadcastHost alone = serving(1).leader();
        alone.trace.clear();

        alone.handle(new Input.TransferLeadership());

        assertThat(alone.traced(Effect.LeaderTransferDone.class)).hasSize(1);
    }

    // ---- the early commit

    private BroadcastCluster committingEarly(int peers) {
        BroadcastCluster cluster = cluster(peers);
        cluster.serve();
        cluster.swallowed = (to, message) -> isNamed(message, "Ack") || isNamed(message, "Accepted");
        return cluster;
    }

    @Test
    void aFollowerCommitsBeforeItsLeaderAndEveryReadIndexCoversThat() {
        BroadcastCluster cluster = committingEarly(3);
        BroadcastHost leader = cluster.leader();

        Zxid zxid = cluster.commit("a");
        assertThat(cluster.follower().appliedZxids()).contains(zxid);
        assertThat(leader.appliedZxids()).doesNotContain(zxid);

        leader.requestReadIndex(1, cluster.follower().id());
        assertThat(leader.traced(Effect.ReadIndexReady.class))
                .as("without a ping")
                .hasSize(1);
        leader.requestReadIndex(2);
        cluster.settle();
        assertThat(leader.traced(Effect.ReadIndexReady.class))
                .containsExactly(new Effect.ReadIndexReady(1, zxid), new Effect.ReadIndexReady(2, zxid));
    }

    @Test
    void anEarlyCommitWaitsForTheLeadersDiskAndSurvivesTheLeader() {
        BroadcastCluster cluster = committingEarly(3);
        BroadcastHost leader = cluster.leader();
        BroadcastHost early = cluster.followers().get(0);
        BroadcastHost ignorant = cluster.followers().get(1);
        cluster.isolate(ignorant);
        leader.diskHeld = true;

        Zxid zxid = cluster.commit("a");
        assertThat(early.appliedZxids()).doesNotContain(zxid);
        leader.diskHeld = false;
        cluster.settle();
        assertThat(early.appliedZxids()).contains(zxid);

        cluster.crash(early);
        cluster.crash(leader);
        cluster.swallowed = (to, message) -> false;
        cluster.restart(leader);
        cluster.healAll();
        cluster.runUntil("the others have it", () -> ignorant.appliedZxids().contains(zxid));
    }

    @Test
    void twoOfFiveVotersNeitherCommitNorConfirmARead() {
        BroadcastCluster cluster = committingEarly(5);

        Zxid zxid = cluster.commit("a");
        cluster.leader().requestReadIndex(1, cluster.follower().id());

        assertThat(cluster.follower().appliedZxids()).doesNotContain(zxid);
        assertThat(cluster.leader().traced(Effect.ReadIndexReady.class)).isEmpty();
    }

    // ---- read indexes

    @Test
    void aReadIndexIsAnsweredWithinOneRound() {
        BroadcastCluster cluster = serving(3);
        Zxid zxid = cluster.commit("a");
        BroadcastHost leader = cluster.leader();

        leader.requestReadIndex(1);
        leader.requestReadIndex(2);
        cluster.settle();

        assertThat(leader.traced(Effect.ReadIndexReady.class))
                .containsExactly(new Effect.ReadIndexReady(1, zxid), new Effect.ReadIndexReady(2, zxid));
    }

    @Test
    void aReadIndexOfALonePeerIsAnsweredAtOnce() {
        BroadcastCluster cluster = serving(1);

        cluster.leader().requestReadIndex(1);

        assertThat(cluster.leader().traced(Effect.ReadIndexReady.class)).hasSize(1);
    }

    @Test
    void aReadIndexIsLostWithTheLeadership() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();
        cluster.isolate(leader);

        leader.requestReadIndex(1);
        cluster.settle();
        assertThat(leader.traced(Effect.ReadIndexReady.class)).isEmpty();

        cluster.runUntil("it steps down", () -> leader.role() == Role.LOOKING);
        assertThat(leader.traced(Effect.ReadIndexLost.class)).containsExactly(new Effect.ReadIndexLost(1));
    }

    @Test
    void aFollowerHasNoReadIndex() {
        BroadcastHost follower = serving(3).follower();

        follower.requestReadIndex(7);

        assertThat(follower.traced(Effect.ReadIndexLost.class)).containsExactly(new Effect.ReadIndexLost(7));
    }

    @Test
    void quorumHeardTickDoesNotAdvanceWhileFollowersAreSilent() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost leader = cluster.leader();
        cluster.ticks(5);
        long heard = leader.broadcast().quorumHeardTick();
        assertThat(heard).isPositive();
        assertThat(cluster.follower().broadcast().quorumHeardTick()).isEqualTo(-1);

        cluster.swallowed = (to, message) -> to.equals(leader.id());
        cluster.ticks(5);

        assertThat(leader.broadcast().quorumHeardTick()).isBetween(heard, heard + PING_TICKS);
    }

    // ---- catching up

    @Test
    void restartedPeerCatchesUpFromTheLog() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost away = cluster.follower();
        cluster.crash(away);
        cluster.commit("a");
        cluster.commit("b");
        away.trace.clear();

        cluster.restart(away);
        cluster.runUntil("all have all", () -> cluster.allServe() && cluster.allDelivered());

        assertThat(away.traced(Effect.FetchSnapshot.class)).isEmpty();
        assertThat(away.traced(Effect.Synchronized.class))
                .allSatisfy(how -> assertThat(how.mode()).isEqualTo(Effect.SyncMode.DIFF));
    }

    @Test
    void peerBehindTheRetainedLogGetsASnapshot() {
        BroadcastCluster cluster = cluster(3, 0, 1000);
        cluster.serve();
        BroadcastHost away = cluster.follower();
        cluster.crash(away);
        cluster.commit("a");
        cluster.commit("b");
        cluster.hosts().stream().filter(BroadcastHost::isUp).forEach(BroadcastHost::checkpoint);
        cluster.commit("c");
        away.trace.clear();

        cluster.restart(away);
        cluster.runUntil("all have all", () -> cluster.allServe() && cluster.allDelivered());

        assertThat(away.traced(Effect.InstallSnapshot.class)).hasSize(1);
        assertThat(away.traced(Effect.Synchronized.class))
                .anySatisfy(how -> assertThat(how.mode()).isEqualTo(Effect.SyncMode.SNAP));
    }

    @Test
    void failedSnapshotFetchIsRetried() {
        BroadcastCluster cluster = cluster(3, 0, 1000);
        cluster.serve();
        BroadcastHost away = cluster.follower();
        cluster.crash(away);
        cluster.commit("a");
        cluster.hosts().stream().filter(BroadcastHost::isUp).forEach(BroadcastHost::checkpoint);
        away.fetchHeld = true;
        cluster.restart(away);
        cluster.ticks(3);
        Effect.FetchSnapshot fetch = away.traced(Effect.FetchSnapshot.class).get(0);

        away.handle(new Input.SnapshotFetchFailed(fetch.transfer(), "the other end is gone"));
        away.fetchHeld = false;
        cluster.runUntil("all have all", () -> cluster.allServe() && cluster.allDelivered());

        assertThat(away.traced(Effect.InstallSnapshot.class)).hasSize(1);
    }

    @Test
    void unexpectedFetchedSnapshotIsDiscarded() {
        BroadcastHost host = serving(3).follower();
        host.disk().writeFile("state-5", BroadcastDisk.State.EMPTY);
        host.trace.clear();

        host.handle(new Input.SnapshotFetched(5, "state-5", Zxid.ZERO, 0, 0));

        assertThat(host.traced(Effect.DiscardSnapshot.class)).containsExactly(new Effect.DiscardSnapshot(5, "state-5"));
    }

    @Test
    void unexpectedSnapshotPinIsReleased() {
        BroadcastHost host = serving(3).leader();
        host.trace.clear();

        host.handle(new Input.SnapshotPinned(9, Zxid.ZERO, 0, 0));

        assertThat(host.traced(Effect.ReleaseSnapshot.class)).containsExactly(new Effect.ReleaseSnapshot(9));
    }

    // ---- bootstrap and data loss

    @Test
    void bootstrapWaitsForAllConfiguredPeers() {
        BroadcastCluster cluster = cluster(3);
        cluster.host(1).start();
        cluster.host(2).start();
        cluster.connectAll();

        cluster.ticks(50);

        assertThat(cluster.host(1).status().membership()).isEqualTo(Membership.NONE);
        assertThat(cluster.host(1).role()).isEqualTo(Role.LOOKING);
        assertThat(cluster.host(1).status().note())
                .isEqualTo("no ensemble yet: bootstrap starts when peers 1, 2, 3 are all up; waiting for: 3");
    }

    @Test
    void ensembleIdComesFromTheLowestPeer() {
        BroadcastCluster cluster = serving(3);

        assertThat(cluster.hosts()).allSatisfy(host -> {
            assertThat(host.disk().membership()).isEqualTo(Membership.FOUNDED);
            assertThat(host.disk().recover().ensembleId()).isEqualTo(1001);
        });
    }

    @Test
    void bootstrapTakesTwoDurableSteps() {
        BroadcastCluster cluster = cluster(3);
        cluster.host(2).diskHeld = true;
        cluster.startAll();
        cluster.ticks(5);

        // Peer 2's FOUNDING record is not durable yet, so no other peer may learn of it.
        assertThat(cluster.host(1).status().membership()).isEqualTo(Membership.FOUNDING);
        assertThat(cluster.host(3).status().membership()).isEqualTo(Membership.FOUNDING);
        assertThat(cluster.host(3).status().note())
                .isEqualTo("bootstrapping an ensemble; waiting for agreement from: 2");

        cluster.host(2).diskHeld = false;
        cluster.runUntil("founded", cluster::allServe);
        assertThat(marks(cluster.host(2))).containsExactly(Membership.FOUNDING, Membership.FOUNDED);
    }

    @Test
    void namedFoundersBootstrapWithoutTheOtherPeers() {
        BroadcastCluster cluster = cluster(3);
        cluster.founders = Set.of(new PeerId(2), new PeerId(3));
        cluster.host(2).start();
        cluster.host(3).start();
        cluster.connectAll();

        cluster.ticks(5);
        assertThat(cluster.host(2).status().note()).contains("after a timeout").endsWith("existing ensemble: 1");
        cluster.runUntil(
                "both serve",
                () -> cluster.host(2).isServing() && cluster.host(3).isServing());

        assertThat(cluster.host(2).disk().recover().ensembleId()).isEqualTo(1002);
    }

    @Test
    void nonFounderJoinsAsLearnerAndBecomesAVoter() {
        BroadcastCluster cluster = cluster(3);
        cluster.founders = Set.of(new PeerId(2), new PeerId(3));
        cluster.serve();

        cluster.runUntil("it votes", () -> cluster.host(1).disk().membership() == Membership.FOUNDED);

        assertThat(marks(cluster.host(1))).containsExactly(Membership.LEARNER, Membership.FOUNDED);
        assertThat(marks(cluster.host(2))).containsExactly(Membership.FOUNDING, Membership.FOUNDED);
    }

    @Test
    void founderDoesNotBootstrapWithoutTheOtherFounders() {
        BroadcastCluster cluster = cluster(3);
        cluster.founders = Set.of(new PeerId(2), new PeerId(3));
        cluster.host(1).start();
        cluster.host(2).start();
        cluster.connectAll();

        cluster.ticks(50);

        assertThat(cluster.host(1).status().membership()).isEqualTo(Membership.NONE);
        assertThat(cluster.host(2).status().membership()).isEqualTo(Membership.NONE);
    }

    @Test
    void wipedFounderRejoinsAsLearnerWhileTheOtherFoundersAreDown() {
        BroadcastCluster cluster = cluster(3);
        cluster.founders = Set.of(new PeerId(2), new PeerId(3));
        cluster.startAll();
        cluster.runUntil(
                "all vote",
                () -> cluster.hosts().stream().allMatch(host -> host.disk().membership() == Membership.FOUNDED));
        cluster.crash(cluster.host(2));
        cluster.crash(cluster.host(3));
        cluster.host(2).wipe();

        cluster.restart(cluster.host(2));
        cluster.ticks(10);

        assertThat(cluster.host(2).status().membership()).isEqualTo(Membership.LEARNER);
    }

    @Test
    void fewerFoundersThanAQuorumAreRefused() {
        BroadcastCluster cluster = cluster(3);
        cluster.founders = Set.of(new PeerId(2));

        assertThatThrownBy(() -> cluster.host(2).start())
                .hasMessageContaining(
                        "the bootstrapping peers [2] (--found) must be a quorum of the ensemble [1, 2, 3]");
    }

    private static List<Membership> marks(BroadcastHost host) {
        return host.traced(Effect.Persist.class).stream()
                .map(Effect.Persist::record)
                .filter(MembershipMark.class::isInstance)
                .map(record -> ((MembershipMark) record).membership())
                .toList();
    }

    @Test
    void crashBetweenBootstrapStepsIsRecoveredFromABootstrappedPeer() {
        BroadcastCluster cluster = cluster(3);
        BroadcastHost late = cluster.host(3);
        cluster.startAll();
        for (int steps = 0; late.disk().membership() != Membership.FOUNDING; steps++) {
            assertThat(steps).isLessThan(100);
            cluster.hosts().forEach(BroadcastHost::persistOne);
            cluster.links().forEach(link -> {
                link.deliverOne(link.pair.low(), PeerMessage.Lane.LIVE);
                link.deliverOne(link.pair.high(), PeerMessage.Lane.LIVE);
            });
        }
        cluster.settle();
        cluster.crash(late);
        late.disk().forget(Membership.FOUNDING);

        cluster.restart(late);
        cluster.runUntil("all serve", cluster::allServe);

        assertThat(late.disk().membership()).isEqualTo(Membership.FOUNDED);
    }

    @Test
    void aWipedPeerIsALearnerUntilAQuorumWithoutItIsConfirmed() {
        BroadcastCluster cluster = serving(3);
        cluster.commit("a");
        BroadcastHost wiped = cluster.follower();
        BroadcastHost other = cluster.followers().get(1);
        cluster.crash(wiped);
        wiped.wipe();
        wiped.trace.clear();
        // The leader and the wiped peer are not a quorum, because the wiped peer has lost what it acknowledged.
        cluster.crash(other);
        cluster.restart(wiped);
        cluster.ticks(60);

        assertThat(wiped.status().membership()).isEqualTo(Membership.LEARNER);
        assertThat(wiped.isServing()).isFalse();
        assertThat(cluster.hosts()).noneMatch(host -> host.isUp() && host.isServing());

        cluster.restart(other);
        cluster.runUntil("all serve", cluster::allServe);
        cluster.runUntil("it votes again", () -> wiped.disk().membership() == Membership.FOUNDED);
        assertThat(wiped.appliedZxids()).containsExactlyElementsOf(other.appliedZxids());
    }

    @Test
    void aLearnersAckDoesNotCount() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost wiped = cluster.follower();
        BroadcastHost other = cluster.followers().get(1);
        cluster.crash(wiped);
        wiped.wipe();
        cluster.swallowed = (to, message) -> isNamed(message, "Admit");
        cluster.restart(wiped);
        cluster.runUntil("the learner serves", wiped::isServing);

        other.diskHeld = true;
        int before = cluster.canonical().size();
        cluster.commit("b");

        assertThat(wiped.broadcast().lastLogged())
                .isEqualTo(cluster.leader().broadcast().lastLogged());
        assertThat(cluster.canonical()).hasSize(before);

        other.diskHeld = false;
        cluster.settle();
        assertThat(cluster.canonical()).hasSize(before + 1);
    }

    @Test
    void learnerIsPromotedOnlyByAHeartbeatRoundStartedAfterItCaughtUp() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost wiped = cluster.follower();
        cluster.crash(wiped);
        wiped.wipe();
        Set<PeerMessage> ofVoters = Collections.newSetFromMap(new IdentityHashMap<>());
        cluster.observer = new BroadcastCluster.Observer() {
            @Override
            public void left(PeerId from, PeerId to, PeerMessage message) {
                if (!from.equals(wiped.id())) {
                    ofVoters.add(message);
                }
            }
        };
        cluster.swallowed = (to, message) -> isNamed(message, "Pong") && ofVoters.contains(message);
        cluster.restart(wiped);
        cluster.runUntil("the learner serves", wiped::isServing);
        cluster.ticks(PING_TICKS + 1);
        assertThat(wiped.status().membership()).isEqualTo(Membership.LEARNER);

        cluster.swallowed = (to, message) -> false;
        cluster.ticks(2 * PING_TICKS + 1);
        assertThat(wiped.status().membership()).isEqualTo(Membership.FOUNDED);
    }

    @Test
    void promotedLearnerCountsTowardsTheQuorum() {
        BroadcastCluster cluster = serving(3);
        BroadcastHost wiped = cluster.follower();
        BroadcastHost other = cluster.followers().get(1);
        cluster.crash(wiped);
        wiped.wipe();
        cluster.restart(wiped);
        cluster.runUntil("it votes again", () -> wiped.isUp() && wiped.disk().membership() == Membership.FOUNDED);
        cluster.ticks(3);

        cluster.crash(other);
        int before = cluster.canonical().size();
        cluster.commit("b");

        assertThat(cluster.canonical()).hasSize(before + 1);
    }

    @Test
    void peerWithUntrustedDataRecoversAsALearner() {
        BroadcastCluster cluster = serving(3);
        cluster.commit("a");
        BroadcastHost suspect = cluster.follower();
        cluster.crash(suspect);
        suspect.disk().forget(Membership.LEARNER);
        cluster.commit("b");

        cluster.restart(suspect);
        cluster.runUntil("it votes again", () -> suspect.disk().membership() == Membership.FOUNDED);

        assertThat(suspect.applied()).hasSize(2);
    }

    @Test
    void peersOfDifferentEnsemblesDisconnectWithAClearReason() {
        BroadcastCluster cluster = cluster(2);
        cluster.host(1).disk().found(11);
        cluster.host(2).disk().found(22);
        cluster.startAll();
        cluster.ticks(3);

        assertThat(cluster.host(1).traced(Effect.Disconnect.class))
                .anySatisfy(effect -> assertThat(effect.reason())
                        .isEqualTo("peer 2 belongs to ensemble 16, but this peer belongs to ensemble b"));
        assertThat(cluster.hosts()).noneMatch(BroadcastHost::isServing);
    }
}
