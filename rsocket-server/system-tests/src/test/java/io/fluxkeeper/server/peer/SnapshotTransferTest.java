package io.fluxkeeper.server.peer;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.peer.TestPeer.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.store.StateMeta;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.netty.resources.LoopResources;

/** Tests snapshot transfer from peer 1 to peer 2 and in reverse, since both directions share one connection. */
@Tag("slow")
class SnapshotTransferTest {
    private static final Zxid APPLIED = Zxid.of(3, 20_000);

    private static LoopResources loops;

    private final Map<Integer, InetSocketAddress> addresses = TestPeer.addresses();
    private final TestPeer.Options options = new TestPeer.Options();
    private TestPeer one;
    private TestPeer two;

    @BeforeAll
    static void openLoops() {
        LeakCollector.requireNoLeak();
        loops = LoopResources.create("test-transfer", 2, true);
    }

    @AfterAll
    static void closeLoops() {
        LeakCollector.requireNoLeak();
        loops.disposeLater(Duration.ZERO, Duration.ofSeconds(5)).block(SOON);
    }

    @BeforeEach
    void startPeers() {
        options.peers = 2;
        startPeers(Duration.ofMinutes(1));
    }

    private void startPeers(Duration stateTransferMax) {
        options.timing = TestPeer.timing(TestPeer.TIMING.connectTimeout(), stateTransferMax);
        addresses.clear();
        one = new TestPeer(1, loops, options).start(addresses);
        two = new TestPeer(2, loops, options).start(addresses);
        PeerLinksTest.awaitUp(one, two);
    }

    @AfterEach
    void nothingIsLeftOpen() {
        one.close();
        two.close();
        for (TestPeer peer : List.of(one, two)) {
            await().until(() -> peer.stores.openPins.get() == 0 && peer.stores.openReceivers.get() == 0);
            assertThat(peer.stores.failure).isEmpty();
        }
    }

    @Test
    void snapshotOfTwentyThousandRowsArrivesVerifiedAndReadyToServe() {
        transferSucceeds(one, two);
    }

    @Test
    void diallingPeerCanSendTheSnapshot() {
        transferSucceeds(two, one);
    }

    /**
     * Tests rows around the 2 MiB frame limit: one just below it, preceded by small rows in its chunk, then two above.
     */
    @Test
    void rowsLargerThanAnyFrameArriveWhole() {
        SortedMap<String, byte[]> rows = new TreeMap<>();
        for (int row = 0; row < 250; row++) {
            rows.put(String.format("/row/%03d", row), new byte[1_000]);
        }
        rows.put("/row/250", value(1_900_000));
        rows.put("/row/251", value(3_200_000));
        rows.put("/row/252", value(5_000_000));
        rows.put("/row/253", value(0));
        StateMeta meta = one.stores.fill(rows, APPLIED);
        offer(one, two, 5);
        fetch(two, one, 5, meta);
        await().until(() -> fetched(two) != null
                || !two.mailbox.of(Input.SnapshotFetchFailed.class).isEmpty());
        assertThat(two.mailbox.of(Input.SnapshotFetchFailed.class)).isEmpty();
        SortedMap<String, byte[]> came =
                two.stores.files.get(fetched(two).input().file());
        assertThat(came.keySet()).isEqualTo(rows.keySet());
        assertThat(came).allSatisfy((key, value) -> assertThat(value).isEqualTo(rows.get(key)));
    }

    private static byte[] value(int size) {
        byte[] value = new byte[size];
        new SplittableRandom(size).nextBytes(value);
        return value;
    }

    private void transferSucceeds(TestPeer giver, TestPeer taker) {
        StateMeta meta = giver.stores.fill(20_000, APPLIED);
        offer(giver, taker, 5);
        assertThat(giver.mailbox.of(Input.SnapshotPinned.class))
                .containsExactly(new Input.SnapshotPinned(5, APPLIED, meta.chain(), meta.digest()));
        fetch(taker, giver, 5, meta);
        await().until(() -> fetched(taker) != null);
        ReplicaInput.StateFetched fetched = fetched(taker);
        assertThat(fetched.input())
                .isEqualTo(new Input.SnapshotFetched(5, fetched.input().file(), APPLIED, meta.chain(), meta.digest()));
        assertThat(fetched.state()).isNotNull();
        assertThat(taker.stores.files.get(fetched.input().file())).hasSize(20_000);
        await().until(() ->
                giver.mailbox.of(Input.SnapshotReleased.class).equals(List.of(new Input.SnapshotReleased(5))));

        taker.transfer(new Effect.InstallSnapshot(5, fetched.input().file(), APPLIED, meta.digest(), false));
        await().until(() ->
                taker.stores.installed.equals(List.of(fetched.input().file())));
        taker.transfer(new Effect.DiscardSnapshot(5, fetched.input().file()));
        await().until(() -> !taker.stores.files.containsKey(fetched.input().file()));
    }

    @Test
    void aLostLinkFailsTheFetchDropsTheFileAndReleasesThePin() {
        CountDownLatch held = beginAndHoldTransfer();
        one.links().disconnect(new PeerId(2), one.mailbox.upLink(2), "the test wants it");
        held.countDown();
        await().until(() -> two.mailbox.of(Input.SnapshotFetchFailed.class).size() == 1);
        await().until(() -> one.mailbox.of(Input.SnapshotReleased.class).size() == 1);
        assertThat(two.stores.files).isEmpty();
        assertThat(fetched(two)).isNull();
    }

    @Test
    void transferAbortedByTheLeaderFailsAtTheFollower() {
        CountDownLatch held = beginAndHoldTransfer();
        one.transfer(new Effect.ReleaseSnapshot(5));
        one.transfer(new Effect.ReleaseSnapshot(5));
        held.countDown();
        await().until(() -> two.mailbox.of(Input.SnapshotFetchFailed.class).size() == 1);
        assertThat(two.mailbox.of(Input.SnapshotFetchFailed.class).get(0).reason())
                .contains("was cancelled");
        assertThat(one.mailbox.of(Input.SnapshotReleased.class)).hasSize(1);
        assertThat(two.stores.files).isEmpty();
    }

    @Test
    void senderReadsNoFurtherThanTheFollowersDemand() {
        StateMeta meta = fillWithChunks(2 * SnapshotWindow.PARTS_FIRST);
        offer(one, two, 5);
        CountDownLatch held = two.stores.holdAfterNext();
        fetch(two, one, 5, meta);
        await().until(() -> one.stores.chunksRead.get() > 0);
        one.stores.settle();
        one.send(2, TestMessage.live(1));
        await().until(() -> two.mailbox.numbers(PeerMessage.Lane.LIVE).size() == 1);
        assertThat(one.stores.chunksRead.get())
                .as("of two parts each, and more")
                .isLessThanOrEqualTo(SnapshotWindow.PARTS_FIRST / 2);
        held.countDown();
        await().until(() -> fetched(two) != null);
        assertThat(one.stores.chunksRead.get()).isGreaterThanOrEqualTo(2 * SnapshotWindow.PARTS_FIRST);
    }

    @Test
    void aTransferThatTakesTooLongFailsAtTheFollowerAndIsReleasedByTheLeader() {
        nothingIsLeftOpen();
        startPeers(Duration.ofMillis(300));
        CountDownLatch held = beginAndHoldTransfer();
        await().until(() -> one.mailbox.of(Input.SnapshotReleased.class).size() == 1);
        held.countDown();
        await().until(() -> two.mailbox.of(Input.SnapshotFetchFailed.class).size() == 1);
        assertThat(two.stores.files).isEmpty();
    }

    @Test
    void unfetchedOfferExpires() {
        nothingIsLeftOpen();
        startPeers(Duration.ofMillis(300));
        one.stores.fill(10, APPLIED);
        offer(one, two, 5);
        await().until(() -> one.mailbox.of(Input.SnapshotReleased.class).size() == 1);
        assertThat(one.stores.openPins.get()).isZero();
    }

    @Test
    void offerOnAClosedLinkIsReleasedImmediatelyAndAFetchOnItFails() {
        one.transfer(new Effect.PinSnapshot(new PeerId(2), 99, 5));
        await().until(() -> one.mailbox.of(Input.SnapshotReleased.class).size() == 1);
        assertThat(one.mailbox.of(Input.SnapshotPinned.class)).isEmpty();
        two.transfer(new Effect.FetchSnapshot(new PeerId(1), 99, 6, APPLIED, 0));
        assertThat(two.mailbox.of(Input.SnapshotFetchFailed.class))
                .containsExactly(new Input.SnapshotFetchFailed(6, "the link to peer 1 is down"));
    }

    @Test
    void fetchWithoutAnOfferIsRejectedWithAReason() {
        StateMeta meta = one.stores.fill(10, APPLIED);
        fetch(two, one, 8, meta);
        await().until(() -> two.mailbox.of(Input.SnapshotFetchFailed.class).size() == 1);
        offer(one, two, 5);
        fetch(two, one, 5, new StateMeta(Zxid.of(3, 1), 0, meta.digest()));
        await().until(() -> two.mailbox.of(Input.SnapshotFetchFailed.class).size() == 2);
        assertThat(two.mailbox.of(Input.SnapshotFetchFailed.class))
                .extracting(Input.SnapshotFetchFailed::reason)
                .containsExactly(
                        "snapshot transfer 8 was not offered on this link",
                        "transfer 5 is a snapshot at 3:20000, not 3:1 as requested");
        assertThat(two.stores.files).isEmpty();
    }

    @Test
    void aFullDiskFailsTheTransferAndNotThePeer() {
        StateMeta meta = one.stores.fill(10, APPLIED);
        offer(one, two, 5);
        two.stores.diskFull = true;
        fetch(two, one, 5, meta);
        await().until(() -> two.mailbox.of(Input.SnapshotFetchFailed.class).size() == 1);
        assertThat(two.mailbox.of(Input.SnapshotFetchFailed.class).get(0).reason())
                .contains("no space left");
    }

    @Test
    void snapshotWithADigestMismatchIsRejected() {
        StateMeta meta = one.stores.fill(5_000, APPLIED);
        offer(one, two, 5);
        one.stores.files.get("in-use").put("/row/0000000", new byte[1]);
        fetch(two, one, 5, meta);
        await().until(() -> two.mailbox.of(Input.SnapshotFetchFailed.class).size() == 1);
        assertThat(two.mailbox.of(Input.SnapshotFetchFailed.class).get(0).reason())
                .contains("digest");
        assertThat(two.stores.files).isEmpty();
    }

    /** Each chunk has one row. */
    private StateMeta fillWithChunks(int count) {
        byte[] value = value(SnapshotSender.CHUNK_BYTES);
        SortedMap<String, byte[]> rows = new TreeMap<>();
        for (int row = 0; row < count; row++) {
            rows.put(String.format("/row/%03d", row), value);
        }
        return one.stores.fill(rows, APPLIED);
    }

    /** Starts a transfer. Peer 2 does not consume the first chunks until the latch is released. */
    private CountDownLatch beginAndHoldTransfer() {
        StateMeta meta = fillWithChunks(2 * SnapshotWindow.PARTS_FIRST);
        offer(one, two, 5);
        CountDownLatch held = two.stores.holdAfterNext();
        fetch(two, one, 5, meta);
        await().until(() -> one.stores.chunksRead.get() > 0);
        return held;
    }

    private static ReplicaInput.StateFetched fetched(TestPeer peer) {
        return peer.mailbox.all().stream()
                .filter(ReplicaInput.StateFetched.class::isInstance)
                .map(ReplicaInput.StateFetched.class::cast)
                .findFirst()
                .orElse(null);
    }

    private static void offer(TestPeer giver, TestPeer taker, long transfer) {
        giver.transfer(new Effect.PinSnapshot(new PeerId(taker.id), giver.mailbox.upLink(taker.id), transfer));
        await().until(() -> !giver.mailbox.of(Input.SnapshotPinned.class).isEmpty());
    }

    private static void fetch(TestPeer taker, TestPeer giver, long transfer, StateMeta meta) {
        taker.transfer(new Effect.FetchSnapshot(
                new PeerId(giver.id), taker.mailbox.upLink(giver.id), transfer, meta.applied(), meta.digest()));
    }
}
