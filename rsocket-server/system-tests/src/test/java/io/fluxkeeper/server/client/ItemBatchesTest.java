package io.fluxkeeper.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.peer.LeakCollector;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.rsocket.RSocket;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.util.DefaultPayload;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Tests which items share a payload, and that sharing never changes the order of a connection's messages. */
@Tag("slow")
class ItemBatchesTest {
    private static final Zxid ZXID = Zxid.of(3, 9);
    private static final Stat STAT = new Stat(ZXID, ZXID, 1, 1, 0, 0, 0, SessionId.NONE, 0, 0, ZXID);

    private final ApiServer server = new ApiServer(ClientLimits.DEFAULT);
    private final RSocket client = server.connect();

    /** Each payload that has arrived, as its stream's name and its items' ordinals. */
    private final List<String> payloads = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        server.close();
        LeakCollector.requireNoLeak();
    }

    @Test
    void consecutiveItemsShareAPayloadOnlyIfTheClientAcceptsBatches() {
        long a = watch("a", true);
        long b = watch("b", false);
        server.mailbox.drain(out -> {
            out.emit(a, changes(1, 2));
            out.emit(a, changes(3));
            out.emit(b, changes(1, 2));
        });
        expect("a [1, 2, 3]", "b 1", "b 2");
    }

    @Test
    void messagesOfOneConnectionKeepTheirOrder() {
        long a = watch("a", true);
        long b = watch("b", true);
        client.requestResponse(ApiServer.request("znode.sync", "{}")).subscribe(reply -> payloads.add("reply"));
        client.requestChannel(Flux.just(DefaultPayload.create(
                        Unpooled.wrappedBuffer(PipelineClient.entry(1, "znode.sync", "{}")),
                        ApiServer.routing("pipeline"))))
                .subscribe(reply -> payloads.add("pipelined"));
        await().until(() -> server.mailbox.told(ReplicaInput.Requested.class).size() == 2);
        List<ReplicaInput.Requested> asked = server.mailbox.told(ReplicaInput.Requested.class);
        server.mailbox.drain(out -> {
            out.emit(a, changes(1));
            out.emit(b, changes(1));
            out.emit(a, changes(2, 3));
            out.reply(asked.get(0).handle(), new ServerReply.Synced(ZXID));
            out.emit(a, changes(4));
            out.reply(asked.get(1).handle(), new ServerReply.Synced(ZXID));
            out.emit(a, changes(5));
            out.end(a, ServerReply.Refused.of(ZXID, ErrorCode.NOT_SERVING, "stopping"));
        });
        expect("a [1]", "b [1]", "a [2, 3]", "reply", "a [4]", "pipelined", "a [5]", "a ended");
    }

    @Test
    void aBatchIsBoundedAndALargeItemTravelsAlone() {
        long a = watch("a", true);
        int seventh = PipelineFormat.PAYLOAD_BYTES_MAX / 7;
        server.mailbox.drain(out -> {
            IntStream.rangeClosed(1, 8).forEach(ordinal -> out.emit(a, List.of(change(ordinal, seventh))));
            out.emit(a, List.of(change(9, PipelineFormat.PAYLOAD_BYTES_MAX), change(10, 1)));
        });
        expect("a [1, 2, 3, 4, 5, 6]", "a [7, 8]", "a 9", "a [10]");
    }

    private void expect(String... expected) {
        await().until(() ->
                payloads.size() >= expected.length || payloads.toString().contains(expected[expected.length - 1]));
        assertThat(payloads).containsExactly(expected);
    }

    /** Opens a watch, and returns the replica's number for it. */
    private long watch(String name, boolean batches) {
        int before = server.mailbox.told(ReplicaInput.Subscribed.class).size();
        CompositeByteBuf metadata = (CompositeByteBuf) ApiServer.routing("watch");
        if (batches) {
            CompositeMetadataCodec.encodeAndAddMetadata(
                    metadata, ByteBufAllocator.DEFAULT, PipelineFormat.ITEM_BATCHES, Unpooled.EMPTY_BUFFER);
        }
        client.requestStream(DefaultPayload.create(
                        Unpooled.copiedBuffer("{\"path\":\"/a\"}", StandardCharsets.UTF_8), metadata))
                .subscribe(
                        payload -> payloads.add(name + " " + ordinals(ByteBufUtil.getBytes(payload.sliceData()))),
                        error -> payloads.add(name + " ended"));
        await().until(() -> server.mailbox.told(ReplicaInput.Subscribed.class).size() > before);
        return server.mailbox.told(ReplicaInput.Subscribed.class).get(before).subscription();
    }

    private static String ordinals(byte[] payload) {
        if (!CompactCodec.beginsBatch(payload[0])) {
            WatchItem item = ApiCodec.of(ApiCodec.Format.JSON).readReply(WatchItem.class, payload, 0, payload.length);
            return String.valueOf(((WatchItem.Changed) item).ordinal());
        }
        List<Integer> ordinals = new ArrayList<>();
        for (BinaryReader batch = new BinaryReader(payload); batch.remaining() > 0; ) {
            ordinals.add(((WatchItem.Changed) CompactCodec.readItem(batch)).ordinal());
        }
        return ordinals.toString();
    }

    private static List<WatchItem> changes(int... ordinals) {
        return IntStream.of(ordinals).mapToObj(ordinal -> change(ordinal, 1)).toList();
    }

    private static WatchItem change(int ordinal, int dataBytes) {
        return new WatchItem.Changed(
                ZXID, ordinal, false, EventType.DATA_CHANGED, ZnodePath.of("/a"), STAT, new byte[dataBytes]);
    }
}
