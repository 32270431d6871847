package io.fluxkeeper.server.client;

import static io.fluxkeeper.server.client.PipelineClient.entry;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.client.PipelineClient.Answer;
import io.fluxkeeper.server.front.ClientLimits;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that watches multiplexed over the pipeline behave like ordinary watches and do not affect each other. */
class SharedStreamsResponderTest {
    private static final Zxid ZXID = Zxid.of(3, 9);
    private static final String STARTED = "{\"item\":\"started\",\"zxid\":\"" + ZXID.value() + "\"}";

    private ApiServer server;
    private PipelineClient pipeline;

    @BeforeEach
    void start() {
        serve(ClientLimits.DEFAULT);
    }

    private void serve(ClientLimits limits) {
        server = new ApiServer(limits);
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        pipeline = new PipelineClient(server.connect());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static byte[] open(int number, int items, String route, String json) {
        byte[] data = Unpooled.buffer()
                .writeInt(items)
                .writeByte(route.length())
                .writeBytes((route + json).getBytes(UTF_8))
                .array();
        return entry(number, "stream", Arrays.copyOf(data, 5 + route.length() + json.length()));
    }

    private static byte[] request(int number, int items) {
        return entry(number, "stream.request", ByteBufUtil.getBytes(Unpooled.copyInt(items)));
    }

    /** Waits for the given number of subscriptions, which may arrive in one payload or several. */
    private List<ReplicaInput.Subscribed> subscribed(int count) {
        await().until(() -> allSubscribed().size() == count);
        return allSubscribed();
    }

    private List<ReplicaInput.Subscribed> allSubscribed() {
        return server.mailbox.told(ReplicaInput.SubscribedTogether.class).stream()
                .flatMap(together -> together.streams().stream())
                .toList();
    }

    @Test
    void streamsOpenedInOnePayloadAreSubmittedTogetherBeforeLaterRequests() {
        pipeline.send(
                open(-1, 2, "watch", "{\"path\":\"/a\"}"),
                open(-2, 5, "observe", "{\"path\":\"/b\"}"),
                entry(1, "znode.sync", "{}"));
        pipeline.await(1);
        assertThat(server.mailbox.told).hasSize(2);
        ReplicaInput.SubscribedTogether together =
                server.mailbox.told(ReplicaInput.SubscribedTogether.class).get(0);
        assertThat(together.streams())
                .extracting(each -> each.request().path().value())
                .containsExactly("/a", "/b");
        assertThat(together.demands()).extracting(ReplicaInput.Demanded::items).containsExactly(2L, 5L);
        assertThat(server.mailbox.told).first().isSameAs(together);
    }

    @Test
    void itemsAndErrorsAreTaggedByStreamIdAndShareOnePayload() {
        pipeline.send(open(-1, 2, "watch", "{\"path\":\"/a\"}"), open(-2, 2, "watch", "{\"path\":\"/b\"}"));
        List<ReplicaInput.Subscribed> streams = subscribed(2);
        WatchItem item = new WatchItem.Changed(ZXID, 0, true, EventType.DELETED, ZnodePath.of("/b"), null, null);
        server.mailbox.drain(out -> {
            out.emit(streams.get(0).subscription(), List.of(new WatchItem.Started(ZXID)));
            out.emit(streams.get(1).subscription(), List.of(new WatchItem.Started(ZXID), item));
            out.end(
                    streams.get(0).subscription(),
                    ServerReply.Refused.of(ZXID, ErrorCode.SUBSCRIBER_STALLED, "too slow"));
        });
        List<Answer> answers = pipeline.await(4);
        assertThat(answers).extracting(Answer::number).containsExactly(-1, -2, -2, -1);
        assertThat(answers.get(0)).isEqualTo(new Answer(-1, 0, STARTED));
        assertThat(answers.get(2).json()).contains("\"type\":\"DELETED\",\"path\":\"/b\"");
        assertThat(answers.get(3).error()).isEqualTo(ErrorCode.SUBSCRIBER_STALLED);
        assertThat(pipeline.payloads).hasSize(1);
    }

    @Test
    void demandIsPerStreamAndCancelGetsOneFinalResponse() {
        pipeline.send(open(-1, 1, "watch", "{\"path\":\"/a\"}"), open(-2, 1, "watch", "{\"path\":\"/b\"}"));
        long first = subscribed(2).get(0).subscription();
        pipeline.send(request(-1, 7), request(-9, 7), entry(-1, "stream.cancel", ""), entry(-1, "stream.cancel", ""));
        assertThat(pipeline.await(1)).containsExactly(new Answer(-1, 0, ""));
        assertThat(server.mailbox.told.stream().skip(1).toList())
                .containsExactly(new ReplicaInput.Demanded(first, 7), new ReplicaInput.Cancelled(first));
        server.mailbox.drain(out -> out.emit(first, List.of(new WatchItem.Started(ZXID))));
        pipeline.send(entry(1, "znode.sync", "{}"));
        assertThat(pipeline.await(2).get(1).number()).isEqualTo(1);
        assertThat(server.meters.get("fluxkeeper.client.subscriptions").gauge().value())
                .isOne();
    }

    @Test
    void invalidStreamGetsItsOwnErrorAndOtherStreamsContinue() {
        pipeline.send(
                open(-1, 0, "watch", "{\"path\":\"/a\"}"),
                open(-2, 1, "znode.sync", "{}"),
                open(-3, 1, "watch", "{\"path\":\"a\"}"),
                entry(-4, "stream", ""),
                entry(-5, "stream.pause", ""),
                open(-6, 1, "watch", "{\"path\":\"/a\"}"),
                open(-6, 1, "watch", "{\"path\":\"/a\"}"),
                open(-7, 1, "watch", "{\"path\":\"/a\"}"));
        List<Answer> answers = pipeline.await(6);
        assertThat(answers).extracting(Answer::number).containsExactly(-1, -2, -3, -4, -5, -6);
        assertThat(answers)
                .extracting(Answer::error)
                .containsExactly(
                        ErrorCode.MALFORMED,
                        ErrorCode.MALFORMED,
                        ErrorCode.BAD_ARGUMENTS,
                        ErrorCode.MALFORMED,
                        ErrorCode.UNKNOWN_ROUTE,
                        ErrorCode.MALFORMED);
        subscribed(2);
        await().until(() ->
                server.meters.get("fluxkeeper.client.subscriptions").gauge().value() == 1);
    }

    /** A client that reconnects and resubscribes all its watches must not be rejected as busy. */
    @Test
    void fullMailboxDelaysSubscriptionsInsteadOfRejectingThem() {
        server.mailbox.full(true);
        pipeline.send(open(-1, 1, "watch", "{\"path\":\"/a\"}"), request(-1, 3), entry(1, "znode.sync", "{}"));
        assertThat(pipeline.await(1).get(0).error()).isEqualTo(ErrorCode.TOO_BUSY);
        assertThat(server.mailbox.told).isEmpty();
        server.mailbox.full(false);
        long number = subscribed(1).get(0).subscription();
        await().until(() -> server.mailbox.told.size() == 2);
        assertThat(server.mailbox.told).last().isEqualTo(new ReplicaInput.Demanded(number, 3));
    }

    @Test
    void streamMemoryIsBoundedAndReleasedWithThePipeline() {
        server.close();
        serve(ClientLimits.DEFAULT.withWatchBytesMax(3_500));
        String longPath = "{\"path\":\"/" + "a".repeat(999) + "\"}";
        pipeline.send(open(-1, 1, "watch", longPath), open(-2, 1, "watch", longPath));
        Answer refused = pipeline.await(1).get(0);
        assertThat(refused.number()).isEqualTo(-2);
        assertThat(refused.error()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(refused.json()).contains("3500 bytes (limits.watchBytesMax)");
        subscribed(1);
        pipeline.cancel();
        await().until(() ->
                server.meters.get("fluxkeeper.client.watch.bytes").gauge().value() == 0);
        assertThat(server.mailbox.told(ReplicaInput.Cancelled.class)).hasSize(1);
    }
}
