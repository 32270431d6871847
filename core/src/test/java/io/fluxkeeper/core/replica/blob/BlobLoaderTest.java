package io.fluxkeeper.core.replica.blob;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.replica.SinglePeerOnDisk;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.watch.ZooKeeperWatches;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which requests wait for a blob to be read from disk, and which do not. */
class BlobLoaderTest {
    private static final byte[] FIRST = SinglePeerOnDisk.value(1, 2_000);

    private SinglePeerOnDisk peer;

    @BeforeEach
    void start() throws IOException {
        peer = new SinglePeerOnDisk(new FaultyFiles(), false, 5_000);
        peer.put("/large", FIRST);
        peer.put("/small", new byte[BlobRef.LENGTH_MIN - 1]);
        peer.told.clear();
    }

    private List<String> answered() {
        return peer.told(ReplicaEffect.Reply.class).stream()
                .map(reply -> ((ReplicaHarness.Call) reply.handle()).name())
                .toList();
    }

    @Test
    void blobReadBlocksOnlyLaterReadsOfTheSameConnection() throws IOException {
        peer.take(ReplicaHarness.asks(1, "large", SinglePeerOnDisk.getData("/large")));
        peer.take(ReplicaHarness.asks(1, "behind", SinglePeerOnDisk.getData("/small")));
        peer.take(ReplicaHarness.asks(2, "other", SinglePeerOnDisk.getData("/small")));
        peer.take(ReplicaHarness.asks(3, "same", SinglePeerOnDisk.getData("/large")));
        assertThat(answered()).containsExactly("other");
        assertThat(peer.unread).hasSize(1);

        peer.readValues();

        assertThat(answered()).containsExactly("other", "large", "behind", "same");
    }

    @Test
    void zooKeeperClientReadDoesNotSeeItsLaterPipelinedWrite() throws IOException {
        inLine(new FifoRequest.Connect(Zxid.ZERO, 10_000, null, new byte[16]));
        peer.told.clear();
        inLine(new FifoRequest.Read(
                "/large", SinglePeerOnDisk.getData("/large"), ZooKeeperWatches.WatchKind.DATA, false));
        inLine(new FifoRequest.Write(List.of(new Operation.SetData(ZnodePath.of("/large"), new byte[1], 0)), false));
        peer.readValues();

        peer.told.removeIf(ReplicaEffect.AppliedUpTo.class::isInstance);
        assertThat(peer.told)
                .hasExactlyElementsOfTypes(
                        ReplicaEffect.FifoReply.class, ReplicaEffect.SendEvents.class, ReplicaEffect.FifoReply.class);
        assertThat(((ServerReply.Data)
                                peer.told(ReplicaEffect.FifoReply.class).get(0).reply())
                        .data())
                .isEqualTo(FIRST);
    }

    private void inLine(FifoRequest request) throws IOException {
        peer.take(new ReplicaInput.FifoRequested(1, new ReplicaHarness.Call("line"), request, List.of()));
    }

    @Test
    void cacheKeepsOnlyTheMostRecentlyReadBlobs() throws IOException {
        peer.put("/b", FIRST);
        peer.put("/c", FIRST);
        for (String path : List.of("/large", "/b", "/large", "/c")) {
            peer.get(path);
        }

        peer.take(ReplicaHarness.asks(1, "recent", SinglePeerOnDisk.getData("/large")));
        peer.take(ReplicaHarness.asks(2, "oldest", SinglePeerOnDisk.getData("/b")));

        assertThat(answered()).contains("recent").doesNotContain("oldest");
    }

    /** Each response is tiny but needs the whole blob in the heap. */
    @Test
    void inFlightBytesOfPartialReadsAreBounded() throws IOException {
        int bytes = (int) BlobLoader.IN_FLIGHT_BYTES_MAX / 4;
        for (int i = 0; i < 6; i++) {
            peer.put("/" + i, SinglePeerOnDisk.value(i, bytes));
        }
        peer.told.clear();
        for (int i = 0; i < 6; i++) {
            peer.take(ReplicaHarness.asks(
                    i, "part", new ClientRequest.GetData(ZnodePath.of("/" + i), 70, 5, null, ReadStamp.NONE)));
        }
        assertThat(peer.unread).hasSize(4);

        peer.readValues();

        for (int i = 0; i < 6; i++) {
            assertThat(((ServerReply.Data)
                                    peer.told(ReplicaEffect.Reply.class).get(i).reply())
                            .data())
                    .isEqualTo(Arrays.copyOfRange(SinglePeerOnDisk.value(i, bytes), 70, 75));
        }
    }

    private void observe(String path) throws IOException {
        peer.take(new ReplicaInput.Subscribed(
                1, 1, new ClientRequest.Observe(ZnodePath.of(path), null, null, null, true, null, null), List.of()));
        peer.take(new ReplicaInput.Demanded(1, Long.MAX_VALUE));
    }

    @Test
    void observationLoadsMoreBlobsOnlyAfterSendingEarlierOnes() throws IOException {
        for (int i = 0; i < 5; i++) {
            peer.put("/large/" + i, SinglePeerOnDisk.value(i, 300_000));
        }
        observe("/large");
        assertThat(peer.unread).hasSize(2);
        assertThat(peer.told(ReplicaEffect.Emit.class)).isEmpty();

        peer.readValues();

        List<WatchItem> items = peer.told(ReplicaEffect.Emit.class).stream()
                .flatMap(emit -> emit.items().stream())
                .toList();
        assertThat(items).hasSize(8).last().isInstanceOf(WatchItem.Exact.class);
        assertThat(((WatchItem.Present) items.get(6)).data()).isEqualTo(SinglePeerOnDisk.value(4, 300_000));
    }
}
