package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.replica.contract.CheckpointBounds;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Change log blocks are flushed to the real state file ahead of the rows. */
class CheckpointerTest {
    private static final CheckpointBounds FEW_BYTES = new CheckpointBounds(1_000, 1_000, 2_000, 1 << 20);
    private static final int WRITES = 40;

    private final FaultyFiles files = new FaultyFiles();

    /** Creates a peer whose checkpoint contains its last writes only as far as they were flushed. */
    private SinglePeerOnDisk busyPeer(int version, CheckpointBounds bounds) throws IOException {
        SinglePeerOnDisk peer = new SinglePeerOnDisk(files, false, version, 0, bounds);
        peer.put("/hot", new byte[0]);
        peer.commit();
        peer.folded.clear();
        for (int i = 1; i <= WRITES; i++) {
            peer.put("/hot", SinglePeerOnDisk.value(i, 100));
        }
        peer.recovered.store().commit();
        return peer;
    }

    @Test
    void blocksFlushedAheadAreReadableButExcludedFromSnapshotsAndLoads() throws IOException {
        SinglePeerOnDisk peer = busyPeer(SemanticsVersion.known(), FEW_BYTES);
        StateStore store = peer.recovered.store();
        assertThat(peer.folded).isNotEmpty().allMatch(delta -> delta.ahead() != null);
        assertThat(store.read(StateTable.CHANGES, store.meta().firstKeyAhead(), 1 << 20)
                        .keys())
                .hasSizeGreaterThan(WRITES / 2);

        StateDigest sent = new StateDigest();
        store.pin().chunks(1_000).forEachRemaining(sent::accept);
        assertThat(sent.value()).isEqualTo(store.meta().digest());

        for (int start = 0; start < 2; start++) { // the second start checks the result of the first
            files.crash(new SplittableRandom(start));
            SinglePeerOnDisk again = new SinglePeerOnDisk(files, false);
            assertThat(again.recovered.log().note()).isEmpty();
            assertThat(again.get("/hot")).isEqualTo(SinglePeerOnDisk.value(WRITES, 100));
            again.commit();
        }
    }

    @Test
    void noBlocksAreFlushedAheadWhileOlderReleasesMayReadTheFile() throws IOException {
        assertThat(busyPeer(SemanticsVersion.BLOCKS_AHEAD - 1, FEW_BYTES).folded)
                .isNotEmpty()
                .allMatch(delta -> delta.ahead() == null);
    }

    @ParameterizedTest
    @CsvSource({"20, 1000000", "1000, 2000"})
    void dirtyRowsAreFlushedAtTheRowLimitOrJournalByteLimit(int rowsMax, long loggedBytesMax) throws IOException {
        assertThat(busyPeer(SemanticsVersion.known(), new CheckpointBounds(0, rowsMax, 1 << 20, loggedBytesMax)).folded)
                .hasSizeBetween(2, 4);
    }

    /** Here a tree is large above 256 znodes, and a tick is one flush interval. */
    @ParameterizedTest
    @CsvSource({"300, 1", "100, 0"})
    void aLargeTreeGetsSmallCommitsAgainSoonAfterABurst(int znodes, int flushes) throws IOException {
        int fewRows = 8;
        SinglePeerOnDisk peer = new SinglePeerOnDisk(
                files, false, SemanticsVersion.known(), 0, new CheckpointBounds(fewRows, 10_000, 1 << 20, 1 << 20));
        for (int i = 0; i < znodes; i++) {
            peer.put("/n" + i, new byte[1]);
        }
        peer.folded.clear();
        while (peer.folded.isEmpty()) {
            tick(peer);
        }
        peer.folded.clear();

        for (int i = 0; i < 2 * fewRows; i++) {
            peer.put("/n" + i, new byte[2]);
        }
        tick(peer);
        assertThat(peer.folded).as("the rate looks high").isEmpty();
        tick(peer);

        assertThat(peer.folded).hasSize(flushes).allMatch(delta -> delta.rowsMax() == 2 * fewRows);
    }

    private static void tick(SinglePeerOnDisk peer) throws IOException {
        peer.take(new ReplicaInput.Consensus(new Input.Tick()));
    }
}
