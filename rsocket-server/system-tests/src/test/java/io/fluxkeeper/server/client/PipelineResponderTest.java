package io.fluxkeeper.server.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.client.ApiServer.ask;
import static io.fluxkeeper.server.client.ApiServer.refusal;
import static io.fluxkeeper.server.client.ApiServer.request;
import static io.fluxkeeper.server.client.PipelineClient.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.client.PipelineClient.Answer;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.peer.LeakCollector;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.frame.ErrorFrameCodec;
import io.rsocket.frame.PayloadFrameCodec;
import io.rsocket.frame.RequestChannelFrameCodec;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Tests batched requests and responses against {@code docs/reference/pipeline.md}, and with hostile clients. */
@Tag("slow")
class PipelineResponderTest {
    private static final Zxid ZXID = Zxid.of(3, 9);
    private static final Stat STAT = new Stat(ZXID, ZXID, 1, 1, 0, 0, 0, SessionId.NONE, 0, 0, ZXID);

    /** Session 5, cxid 3, acked 2, in the compact form. */
    private static final String STAMP = "000000000000000500000000000000030000000000000002";

    private ApiServer server;
    private RSocket client;

    @BeforeEach
    void start() {
        serve(ClientLimits.DEFAULT);
    }

    private void serve(ClientLimits limits) {
        server = new ApiServer(limits);
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        client = server.connect();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** Waits for the given number of requests, and leaves them unanswered. */
    private List<ReplicaInput.Requested> hold(int requests) {
        await().until(() -> server.mailbox.told(ReplicaInput.Requested.class).size() == requests);
        return server.mailbox.told(ReplicaInput.Requested.class);
    }

    private void holdAnswers() {
        server.mailbox.script((input, out) -> {});
    }

    @Test
    void responsesOfOneBatchAreSentInOrderInOnePayload() {
        holdAnswers();
        PipelineClient pipeline = new PipelineClient(client)
                .send(entry(7, "znode.sync", "{}"), entry(-8, "znode.get", "{\"path\":\"/a\"}"))
                .send(entry(9, "znode.delete", "{\"path\":\"/a\"}"));
        List<ReplicaInput.Requested> asked = hold(3);
        assertThat(asked)
                .extracting(each -> each.request().getClass())
                .isEqualTo(List.of(ClientRequest.Sync.class, ClientRequest.GetData.class, ClientRequest.Delete.class));
        server.mailbox.drain(out -> {
            out.reply(
                    asked.get(2).handle(), ServerReply.Refused.at(ZXID, ErrorCode.NO_NODE, "/a", "/a does not exist"));
            out.reply(asked.get(0).handle(), new ServerReply.Synced(ZXID));
        });
        assertThat(pipeline.await(2))
                .containsExactly(
                        new Answer(
                                9,
                                0x301,
                                "{\"code\":\"NO_NODE\",\"zxid\":\"" + ZXID.value()
                                        + "\",\"path\":\"/a\",\"message\":\"/a does not exist\"}"),
                        new Answer(7, 0, "{\"zxid\":\"" + ZXID.value() + "\"}"));
        assertThat(pipeline.payloads).hasSize(1);
        server.mailbox.drain(out -> out.reply(asked.get(1).handle(), new ServerReply.Data(ZXID, null, STAT)));
        assertThat(pipeline.await(3).get(2).number()).isEqualTo(-8);
    }

    @Test
    void immediateRejectionDoesNotAffectOtherRequestsInThePayload() {
        PipelineClient pipeline = new PipelineClient(client)
                .send(
                        entry(1, "znode.fly", "{}"),
                        entry(2, "znode.get", "{\"path\":"),
                        entry(3, "watch", "{\"path\":\"/a\"}"),
                        entry(4, "", "{}"),
                        entry(5, "pipeline", "{}"),
                        entry(6, "znode.sync", "{}"));
        List<Answer> answers = pipeline.await(6);
        assertThat(answers).extracting(Answer::number).containsExactly(1, 2, 3, 4, 5, 6);
        assertThat(answers).extracting(Answer::code).containsExactly(0x30c, 0x30d, 0x30d, 0x30d, 0x30d, 0);
        assertThat(answers.get(2).json()).contains("watch is a request-stream, not a request-response");
        assertThat(answers.get(3).json()).contains("the first routing tag is empty");
        assertThat(answers.get(4).json()).contains("pipeline is a request-channel");
        assertThat(server.mailbox.told(ReplicaInput.Requested.class)).hasSize(1);
    }

    @Test
    void permanentlyRejectedWriteConsumesItsCxid() {
        server.mailbox.script((input, out) -> {
            if (input instanceof ReplicaInput.InvalidWrite invalid) {
                out.reply(invalid.handle(), ServerReply.Refused.of(ZXID, invalid.code(), invalid.message()));
            }
        });
        List<Answer> answers = new PipelineClient(client)
                .send(entry(
                        1,
                        "znode.set",
                        "{\"stamp\":{\"session\":5,\"cxid\":3,\"acked\":2},\"path\":\"/a\",\"color\":1}"))
                .await(1);
        assertThat(answers.get(0).error()).isEqualTo(ErrorCode.MALFORMED);
        ReplicaInput.InvalidWrite told =
                server.mailbox.told(ReplicaInput.InvalidWrite.class).get(0);
        assertThat(told.stamp()).isEqualTo(new WriteStamp(new SessionId(5), 3, 2));
    }

    @Test
    void requestSizeLimitAlsoAppliesInThePipeline() {
        server.close();
        serve(ClientLimits.DEFAULT.withRequestBytesMax(1_024));
        List<Answer> answers = new PipelineClient(client)
                .send(entry(1, "znode.set", "{\"path\":\"/" + "a".repeat(1_024) + "\"}"), entry(2, "znode.sync", "{}"))
                .await(2);
        assertThat(answers.get(0).error()).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(answers.get(1).code()).isZero();
    }

    @Test
    void malformedPayloadEndsTheChannelAndNoneOfItIsExecuted() {
        byte[] sound = entry(1, "znode.sync", "{}");
        byte[] tooShort = {0, 0, 4, 0, 0, 0, 2};
        for (byte[] wrong :
                List.of(new byte[] {1}, new byte[] {0, 0}, new byte[] {0, 0, 9, 0, 0, 0, 2, 1}, tooShort, new byte[] {
                    (byte) 0xff, (byte) 0xff, (byte) 0xff
                })) {
            PipelineClient pipeline = new PipelineClient(client);
            pipeline.send(sound, wrong);
            ServerReply.Refused refused = pipeline.awaitRefusal();
            assertThat(refused.code()).isEqualTo(ErrorCode.MALFORMED);
            assertThat(refused.message())
                    .isEqualTo(
                            "a pipeline payload must be a list of entries: length (3 bytes), request number (4 bytes), route tag, data");
        }
        assertThat(server.mailbox.told(ReplicaInput.Requested.class)).isEmpty();
        assertThat(ask(client, "znode.sync", "{}")).contains("zxid");
    }

    @Test
    void aPayloadThatIsTooLargeEndsTheChannelAndTheConnectionLives() {
        PipelineClient pipeline = new PipelineClient(client).send(entry(1, "znode.set", "a".repeat(65_536)));
        ServerReply.Refused refused = pipeline.awaitRefusal();
        assertThat(refused.code()).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(refused.message()).isEqualTo("a pipeline payload must have at most 65536 bytes, not 65553");
        int others = entry(1, "znode.sync", "{}").length;
        assertThat(new PipelineClient(client)
                        .send(entry(1, "znode.sync", "{" + " ".repeat(65_536 - others) + "}"))
                        .await(1)
                        .get(0)
                        .code())
                .isZero();
    }

    @Test
    void aConnectionHasOnePipelineAtATime() {
        PipelineClient first = new PipelineClient(client).send(entry(1, "znode.sync", "{}"));
        first.await(1);
        ServerReply.Refused refused =
                new PipelineClient(client).send(entry(1, "znode.sync", "{}")).awaitRefusal();
        assertThat(refused.code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(refused.message())
                .isEqualTo("this connection already has a request-channel; only one may be open at a time");
        first.complete().awaitCompletion();
        PipelineClient second = new PipelineClient(client).send(entry(1, "znode.sync", "{}"));
        second.await(1);
        second.cancel();
        ask(client, "znode.sync", "{}"); // ensures that the cancel has arrived
        assertThat(new PipelineClient(client).send(entry(1, "znode.sync", "{}")).await(1))
                .hasSize(1);
    }

    /** The example of {@code docs/reference/pipeline.md}, byte by byte. */
    @Test
    void theCompactFormIsAsDocumented() throws Exception {
        server.mailbox.answer(requested -> new ServerReply.Existence(ZXID, null));
        Payload reply = client.requestChannel(Flux.concat(
                        Mono.just(DefaultPayload.create(
                                Unpooled.wrappedBuffer(documented("request pipeline.compact")),
                                ApiServer.routing("pipeline.compact"))),
                        Mono.never()))
                .blockFirst(SOON);
        assertThat(ByteBufUtil.getBytes(reply.sliceData())).isEqualTo(documented("reply"));
        assertThat(server.mailbox.told(ReplicaInput.Requested.class))
                .singleElement()
                .extracting(ReplicaInput.Requested::request)
                .isEqualTo(new ClientRequest.Exists(ZnodePath.of("/a"), ReadStamp.NONE));
    }

    private static byte[] documented(String block) throws IOException {
        String document = Files.readString(Path.of("docs/reference/pipeline.md"));
        String from = document.substring(document.indexOf("```hex " + block + "\n"));
        String lines = from.substring(from.indexOf('\n'), from.indexOf("\n```"));
        return HexFormat.of().parseHex(lines.replaceAll("#.*", "").replaceAll("\\s", ""));
    }

    @Test
    void malformedCompactRequestGetsAnErrorResponse() {
        PipelineClient pipeline = new PipelineClient(client)
                .sendTo(
                        "pipeline.compact",
                        PipelineClient.list(
                                entry(1, "znode.sync", "{}"),
                                entry(2, "watch", new byte[8]),
                                entry(3, "znode.sync", new byte[25])));
        List<Answer> answers = pipeline.await(3);
        assertThat(answers).extracting(Answer::number).containsExactly(1, 2, 3);
        assertThat(answers.get(0).error()).isEqualTo(ErrorCode.MALFORMED);
        assertThat(answers.get(1).error()).isEqualTo(ErrorCode.MALFORMED);
        assertThat(answers.get(1).json()).contains("watch is a request-stream, not a request-response");
        assertThat(answers.get(2).code()).isZero();
    }

    @Test
    void permanentlyRejectedCompactWriteConsumesItsCxid() {
        byte[] unknownOperation = HexFormat.of().parseHex(STAMP + "63");
        new PipelineClient(client)
                .sendTo("pipeline.compact", PipelineClient.list(entry(1, "znode.delete", unknownOperation)));
        await().until(() ->
                !server.mailbox.told(ReplicaInput.InvalidWrite.class).isEmpty());
        ReplicaInput.InvalidWrite told =
                server.mailbox.told(ReplicaInput.InvalidWrite.class).get(0);
        assertThat(told.stamp()).isEqualTo(new WriteStamp(new SessionId(5), 3, 2));
        assertThat(told.message()).isEqualTo("the data is not in the compact format: operation kind 99 is unknown");
    }

    @Test
    void onlyPipelineRoutesAreChannelsAndTheyAllowNoOtherInteraction() {
        PipelineClient get = new PipelineClient(client).sendTo("znode.get", new byte[0]);
        assertThat(get.awaitRefusal().message())
                .isEqualTo("znode.get is not a request-channel; only pipeline and pipeline.compact are");
        assertThat(new PipelineClient(client)
                        .sendTo("znode.fly", new byte[0])
                        .awaitRefusal()
                        .code())
                .isEqualTo(ErrorCode.UNKNOWN_ROUTE);
        assertThat(refusal(client.requestResponse(request("pipeline", ""))).message())
                .isEqualTo("route pipeline is a request-channel; call it with RSocket's requestChannel");
        assertThat(refusal(client.requestStream(request("pipeline", "")).next()).message())
                .isEqualTo("route pipeline is a request-channel; call it with RSocket's requestChannel");
    }

    @Test
    void channelWithBoundedDemandIsRejected() {
        Flux<Payload> one = Flux.just(request("pipeline", ""));
        ServerReply.Refused refused =
                refusal(client.requestChannel(one).limitRate(4).next());
        assertThat(refused.code()).isEqualTo(ErrorCode.MALFORMED);
        assertThat(refused.message())
                .isEqualTo(
                        "a request-channel must request unlimited responses: its initial request n must be 2147483647,"
                                + " not 4");
    }

    @Test
    void channelCompletesAfterItsLastResponse() {
        holdAnswers();
        PipelineClient pipeline = new PipelineClient(client)
                .send(entry(1, "znode.sync", "{}"), entry(2, "znode.sync", "{}"))
                .complete();
        List<ReplicaInput.Requested> asked = hold(2);
        server.mailbox.drain(out -> out.reply(asked.get(0).handle(), new ServerReply.Synced(ZXID)));
        pipeline.await(1);
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        ask(client, "znode.sync", "{}"); // a stray frame would have arrived before this response
        assertThat(pipeline.isComplete()).isFalse();
        server.mailbox.drain(out -> out.reply(asked.get(1).handle(), new ServerReply.Synced(ZXID)));
        pipeline.awaitCompletion();
        assertThat(pipeline.await(2)).hasSize(2);
    }

    /** The server releases the pin on its own, so the release must not count against request limits or in metrics. */
    @Test
    void pinOfAnAbandonedListingIsReleased() {
        server.close();
        serve(requestsMax(2));
        for (int cycle = 0; cycle < 3; cycle++) {
            holdAnswers();
            int before = server.mailbox.told(ReplicaInput.Requested.class).size();
            PipelineClient pipeline = new PipelineClient(client)
                    .send(entry(1, "znode.children", "{\"path\":\"/\",\"limit\":1,\"pin\":0}"));
            ReplicaInput.Requested listing = hold(before + 1).get(before);
            pipeline.cancel();
            // Once the server responds to a later request, it has processed the cancel.
            server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
            ask(client, "znode.sync", "{}");
            server.mailbox.drain(out ->
                    out.reply(listing.handle(), new ServerReply.ChildNames(ZXID, List.of("a"), true, STAT, 77L)));
            assertThat(hold(before + 3).get(before + 2).request()).isEqualTo(new ClientRequest.Unpin(77));
            ask(client, "znode.sync", "{}"); // ordered after that response
        }
        holdAnswers();
        List<Answer> answers = new PipelineClient(client)
                .send(entry(1, "znode.sync", "{}"), entry(2, "znode.sync", "{}"), entry(3, "znode.sync", "{}"))
                .await(1);
        assertThat(answers.get(0).number()).isEqualTo(3);
        assertThat(answers.get(0).error()).isEqualTo(ErrorCode.TOO_BUSY);
        assertThat(server.meters
                        .get("fluxkeeper.client.requests")
                        .tags("route", "znode.children", "outcome", "OK")
                        .timer()
                        .count())
                .isEqualTo(3);
    }

    private static ClientLimits requestsMax(int requestsMax) {
        ClientLimits d = ClientLimits.DEFAULT;
        return new ClientLimits(
                d.requestBytesMax(),
                d.connectionsMax(),
                d.connectionsPerAddressMax(),
                d.handshakesMax(),
                d.setupTimeout(),
                requestsMax,
                d.unansweredBytesMax(),
                d.unfinishedBytesMax(),
                d.watchBytesMax(),
                d.keepAliveIntervalMin(),
                d.keepAliveIntervalMax(),
                d.keepAliveLifetimeMax(),
                d.streamBytesHigh(),
                d.unsentBytesHigh(),
                d.unsentBytesMax());
    }

    @Test
    void duplicateResponseIsIgnored() {
        holdAnswers();
        PipelineClient pipeline = new PipelineClient(client).send(entry(1, "znode.sync", "{}"));
        ReplicaInput.Requested asked = hold(1).get(0);
        server.mailbox.drain(out -> {
            out.reply(asked.handle(), new ServerReply.Synced(ZXID));
            out.reply(asked.handle(), new ServerReply.Synced(ZXID));
        });
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        pipeline.send(entry(2, "znode.sync", "{}"));
        assertThat(pipeline.await(2)).extracting(Answer::number).containsExactly(1, 2);
    }

    /** Otherwise the client would wait for the response until it times out. */
    @Test
    void unencodableResponseClosesTheConnectionAfterEarlierResponses() {
        holdAnswers();
        PipelineClient pipeline = new PipelineClient(client)
                .send(
                        entry(1, "znode.sync", "{}"),
                        entry(2, "znode.sync", "{}"),
                        entry(3, "znode.children", "{\"path\":\"/\"}"));
        List<ReplicaInput.Requested> asked = hold(3);
        List<String> broken = new AbstractList<>() {
            @Override
            public String get(int index) {
                throw new IllegalStateException("a defect");
            }

            @Override
            public int size() {
                return 1;
            }
        };
        server.mailbox.drain(out -> {
            out.reply(asked.get(0).handle(), new ServerReply.Synced(ZXID));
            out.reply(asked.get(2).handle(), new ServerReply.ChildNames(ZXID, broken, true, STAT, null));
            out.reply(asked.get(1).handle(), new ServerReply.Synced(ZXID));
        });
        pipeline.awaitError();
        assertThat(pipeline.await(1)).extracting(Answer::number).containsExactly(1);
    }

    @Test
    void pendingResponsesAreFlushedBeforeClose() {
        holdAnswers();
        PipelineClient pipeline = new PipelineClient(client).send(entry(1, "znode.sync", "{}"));
        ReplicaInput.Requested asked = hold(1).get(0);
        server.mailbox.drain(out -> {
            out.reply(asked.handle(), new ServerReply.Synced(ZXID));
            out.close(asked.connection(), "enough");
        });
        pipeline.awaitError();
        assertThat(pipeline.await(1)).hasSize(1);
    }

    /** Immediate rejections bypass the replica, so its batches must find nothing left to flush. */
    @Test
    void rejectedPayloadsAreNotRetained() {
        PipelineClient pipeline = new PipelineClient(client);
        for (int number = 0; number < 1_000; number++) {
            pipeline.send(entry(number, "znode.fly", "{}"));
        }
        pipeline.await(1_000);
        assertNothingUnflushed();
        pipeline.send(entry(1, "znode.sync", "{}")).await(1_001);
        ask(client, "znode.sync", "{}");
        assertNothingUnflushed();
    }

    private void assertNothingUnflushed() {
        assertThat(server.mailbox.port)
                .extracting("outboxes")
                .asInstanceOf(InstanceOfAssertFactories.MAP)
                .values()
                .isNotEmpty()
                .extracting("unflushed")
                .allMatch(pipelines -> ((List<?>) pipelines).isEmpty());
    }

    @Test
    void responsesAreSplitAtThePayloadLimit() {
        holdAnswers();
        PipelineClient pipeline = new PipelineClient(client);
        for (int number = 1; number <= 5; number++) {
            pipeline.send(entry(number, "znode.get", "{\"path\":\"/a\"}"));
        }
        List<ReplicaInput.Requested> asked = hold(5);
        int[] sizes = {100, 30_000, 30_000, 300_000, 100}; // base64 makes them a third longer
        server.mailbox.drain(out -> {
            for (int i = 0; i < sizes.length; i++) {
                out.reply(asked.get(i).handle(), new ServerReply.Data(ZXID, new byte[sizes[i]], STAT));
            }
        });
        pipeline.await(5);
        assertThat(pipeline.payloads.stream()
                        .map(payload -> payload.stream().map(Answer::number).toList()))
                .containsExactly(List.of(1, 2), List.of(3), List.of(4), List.of(5));
    }

    @Test
    void responsesThatExactlyFillAPayloadAreNotSplit() {
        holdAnswers();
        String children = "{\"path\":\"/\"}";
        PipelineClient pipeline = new PipelineClient(client);
        for (int number = 1; number <= 4; number++) {
            pipeline.send(entry(number, "znode.children", children));
        }
        List<ReplicaInput.Requested> asked = hold(4);
        int entry = 3 + 4 + 4 + ApiCodec.of(ApiCodec.Format.JSON).write(names(100)).length;
        server.mailbox.drain(out -> {
            out.reply(asked.get(0).handle(), names(100));
            out.reply(asked.get(1).handle(), names(65_536 - 2 * entry + 100));
        });
        server.mailbox.drain(out -> {
            out.reply(asked.get(2).handle(), names(100));
            out.reply(asked.get(3).handle(), names(65_536 - 2 * entry + 101));
        });
        pipeline.await(4);
        assertThat(pipeline.payloads).extracting(List::size).containsExactly(2, 1, 1);
    }

    private static ServerReply.ChildNames names(int letters) {
        return new ServerReply.ChildNames(ZXID, List.of("a".repeat(letters)), false, STAT, null);
    }

    /** Responses and stream items on a connection arrive in the order in which the replica produced them. */
    @Test
    void itemsAndAnswersKeepTheirOrder() {
        holdAnswers();
        Queue<String> came = new ConcurrentLinkedQueue<>();
        Sinks.Many<Payload> requests = Sinks.many().unicast().onBackpressureBuffer();
        client.requestChannel(requests.asFlux())
                .subscribe(payload -> came.add("answers of " + payload.getData().remaining() + " bytes"), e -> {});
        byte[] three = PipelineClient.list(
                entry(1, "znode.sync", "{}"),
                entry(2, "znode.sync", "{}"),
                entry(3, "znode.sync", "{}"),
                entry(4, "znode.sync", "{}"));
        requests.tryEmitNext(DefaultPayload.create(Unpooled.wrappedBuffer(three), ApiServer.routing("pipeline")))
                .orThrow();
        client.requestStream(request("watch", "{\"path\":\"/a\"}"))
                .subscribe(item -> came.add("item"), e -> came.add("end"));
        client.requestResponse(request("znode.sync", "{}")).subscribe(reply -> came.add("reply"));
        List<ReplicaInput.Requested> asked = hold(5);
        long watch = server.mailbox.told(ReplicaInput.Subscribed.class).get(0).subscription();
        await().until(() -> !server.mailbox.told(ReplicaInput.Demanded.class).isEmpty());
        WatchItem item = new WatchItem.Changed(ZXID, 0, true, EventType.CREATED, ZnodePath.of("/a"), null, null);
        server.mailbox.drain(out -> {
            out.reply(asked.get(0).handle(), new ServerReply.Synced(ZXID));
            out.emit(watch, List.of(item));
            out.reply(asked.get(1).handle(), new ServerReply.Synced(ZXID));
            out.reply(asked.get(4).handle(), new ServerReply.Synced(ZXID));
            out.reply(asked.get(2).handle(), new ServerReply.Synced(ZXID));
            out.end(watch, ServerReply.Refused.of(ZXID, ErrorCode.SUBSCRIBER_STALLED, "the end"));
            out.reply(asked.get(3).handle(), new ServerReply.Synced(ZXID));
        });
        await().until(() -> came.size() == 7);
        int answer = 3 + 4 + 4 + ("{\"zxid\":\"" + ZXID.value() + "\"}").length();
        String answers = "answers of " + answer + " bytes";
        assertThat(came).containsExactly(answers, "item", answers, "reply", answers, "end", answers);
    }

    @Test
    void pipelinedRequestsCountAgainstTheConnectionLimit() {
        holdAnswers();
        int max = ClientLimits.DEFAULT.requestsMax();
        PipelineClient pipeline = new PipelineClient(client);
        List<byte[]> entries = new ArrayList<>();
        for (int number = 1; number <= max + 1; number++) {
            entries.add(entry(number, "znode.sync", "{}"));
        }
        pipeline.send(entries.subList(0, 1_000).toArray(byte[][]::new));
        pipeline.send(entries.subList(1_000, 2_000).toArray(byte[][]::new));
        pipeline.send(entries.subList(2_000, max + 1).toArray(byte[][]::new));
        Answer busy = pipeline.await(1).get(0);
        assertThat(busy.number()).isEqualTo(max + 1);
        assertThat(busy.json()).contains("TOO_BUSY", "unanswered requests");
        assertThat(server.meters
                        .get("fluxkeeper.client.requests")
                        .tags("route", "znode.sync", "outcome", "TOO_BUSY")
                        .timer()
                        .count())
                .isEqualTo(1);
    }

    private static final UnpooledByteBufAllocator HEAP = UnpooledByteBufAllocator.DEFAULT;

    private static ByteBuf open(int streamId, boolean inPieces, boolean complete) {
        return RequestChannelFrameCodec.encode(
                HEAP,
                streamId,
                inPieces,
                complete,
                Integer.MAX_VALUE,
                ApiServer.routing("pipeline"),
                Unpooled.wrappedBuffer(entry(1, "znode.sync", "{}")));
    }

    private static ByteBuf payload(int streamId, boolean inPieces, int metadataBytes) {
        return PayloadFrameCodec.encode(
                HEAP,
                streamId,
                inPieces,
                false,
                true,
                Unpooled.wrappedBuffer(new byte[metadataBytes]),
                Unpooled.wrappedBuffer(entry(1, "znode.sync", "{}")));
    }

    /** Sends the frames and returns everything received. The last frame must make the server close the connection. */
    private String said(ByteBuf... frames) throws Exception {
        try (RawClient raw = new RawClient(server.listening.tcpAddress())) {
            raw.setup();
            for (ByteBuf frame : frames) {
                raw.frame(frame);
            }
            return raw.readToTheEnd();
        }
    }

    @Test
    void fragmentedPayloadClosesTheConnectionWithAReason() throws Exception {
        assertThat(said(payload(3, true, 0), open(1, false, false), payload(1, true, 0)))
                .endsWith("a PAYLOAD frame is fragmented: send it without fragmentation");
    }

    @Test
    void payloadWithoutNextOrCompleteFlagClosesTheConnectionWithAReason() throws Exception {
        ByteBuf neither = Unpooled.wrappedBuffer(new byte[] {0, 0, 0, 1, 0x28, 0});
        assertThat(said(open(1, false, false), neither))
                .endsWith("a PAYLOAD frame must have the NEXT or the COMPLETE flag");
    }

    @Test
    void payloadFrameWithExcessiveOverheadClosesTheConnectionWithAReason() throws Exception {
        server.close();
        serve(ClientLimits.DEFAULT.withRequestBytesMax(1_024));
        assertThat(said(open(1, false, false), payload(1, false, 70_000)))
                .endsWith("a frame of type PAYLOAD must have 6..66560 bytes, not 70029");
    }

    @Test
    void channelWithAnEvenStreamIdClosesTheConnectionWithAReason() throws Exception {
        for (int streamId : List.of(0, 2)) {
            assertThat(said(open(streamId, false, false)))
                    .endsWith("a client's REQUEST_CHANNEL must have a positive odd stream id, not " + streamId);
        }
    }

    @Test
    void channelRejectedOnOpenDoesNotOccupyThePipelineSlot() throws Exception {
        holdAnswers();
        try (RawClient raw = new RawClient(server.listening.tcpAddress())) {
            raw.setup().watch(1).frame(open(1, false, false)); // the watch already uses this stream id
            raw.frame(open(3, true, false)).frame(open(5, false, false));
            ReplicaInput.Requested asked = hold(1).get(0);
            server.mailbox.drain(out -> {
                out.reply(asked.handle(), new ServerReply.Synced(ZXID));
                out.close(asked.connection(), "enough");
            });
            assertThat(raw.readToTheEnd())
                    .contains("MALFORMED", "the request is fragmented", "{\"zxid\":\"" + ZXID.value() + "\"}");
        }
    }

    /** Otherwise RSocket would log each such error. */
    @Test
    void errorFrameAfterRequestCompletionIsIgnored() throws Exception {
        holdAnswers();
        Queue<Throwable> dropped = new ConcurrentLinkedQueue<>();
        Hooks.onErrorDropped(dropped::add);
        try (RawClient raw = new RawClient(server.listening.tcpAddress())) {
            raw.setup().frame(open(1, false, true));
            for (int i = 0; i < 10; i++) {
                raw.frame(ErrorFrameCodec.encode(HEAP, 1, new IllegalStateException("x")));
            }
            raw.request(3, "znode.sync");
            List<ReplicaInput.Requested> asked = hold(2);
            server.mailbox.drain(out -> {
                out.reply(asked.get(0).handle(), new ServerReply.Synced(ZXID));
                out.close(asked.get(0).connection(), "enough");
            });
            assertThat(raw.readToTheEnd()).contains("{\"zxid\":\"" + ZXID.value() + "\"}");
        } finally {
            Hooks.resetOnErrorDropped();
        }
        assertThat(dropped).isEmpty();
    }

    @Test
    void pipelineWorksOverWebSocket() {
        assertThat(new PipelineClient(server.connectWebSocket())
                        .send(entry(1, "znode.sync", "{}"))
                        .await(1))
                .hasSize(1);
    }

    @Test
    void noBufferIsLeaked() {
        LeakCollector.requireNoLeak();
        for (int i = 0; i < 20; i++) {
            RSocket own = server.connect();
            PipelineClient pipeline =
                    new PipelineClient(own).send(entry(1, "znode.sync", "{}"), entry(2, "znode.fly", "{}"));
            pipeline.await(2);
            if (i % 3 == 0) {
                pipeline.send(new byte[] {1});
                pipeline.awaitRefusal();
            } else if (i % 3 == 1) {
                pipeline.cancel();
                ask(own, "znode.sync", "{}");
            }
            own.dispose();
        }
        LeakCollector.requireNoLeak();
    }
}
