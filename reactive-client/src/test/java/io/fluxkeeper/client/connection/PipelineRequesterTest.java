package io.fluxkeeper.client.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MessageCodec;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.DemandLimit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.exceptions.CustomRSocketException;
import io.rsocket.util.ByteBufPayload;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Tests how a link sends requests over the pipeline, and how it handles valid and invalid responses. */
class PipelineRequesterTest {
    private static final MessageCodec CODEC = CompactCodec.INSTANCE;
    private static final byte[] SYNCED = CODEC.write(new ServerReply.Synced(Zxid.of(1, 5)));

    private final ClientLoop loop = ClientLoop.next(null);
    private final Peer peer = new Peer();
    private final Link link = new Link(new Address("a", 1), peer, loop, List.of());
    private final ConcurrentLinkedQueue<String> heard = new ConcurrentLinkedQueue<>();

    @AfterEach
    void close() {
        onLoop(link::close);
    }

    /** Runs a task on the event loop, and waits for it and for the tasks that it queued. */
    private void onLoop(Runnable turn) {
        CompletableFuture.runAsync(turn, loop).join();
        CompletableFuture.runAsync(() -> {}, loop).join();
    }

    private Exchange<?> sync(String name) {
        return link.request(Routes.ZNODE_SYNC, new ClientRequest.Sync(ReadStamp.NONE), 3, new Ear(name));
    }

    private Exchange<?> set(String name, int dataBytes) {
        return link.request(
                Routes.ZNODE_SET,
                new ClientRequest.SetData(ZnodePath.of("/" + name), new byte[dataBytes], -1, null),
                3,
                new Ear(name));
    }

    @Test
    void requestsOfOneLoopIterationAreBatchedIntoOnePayload() {
        onLoop(() -> {
            sync("a");
            set("b", 10);
            assertThat(peer.sent).isEmpty();
        });
        onLoop(() -> sync("c"));
        assertThat(peer.sent).containsExactly(List.of("znode.sync", "znode.set"), List.of("znode.sync"));
        assertThat(peer.routes).containsExactly("pipeline.compact");
    }

    /** A request that waited for the pipeline could be overtaken by one sent on a separate stream. */
    @Test
    void requestsBypassThePipelineUntilThePeerGrantsDemand() {
        peer.demand = 1;
        onLoop(() -> {
            set("a", 40_000);
            set("b", 40_000);
            set("c", 100_000);
        });
        onLoop(() -> sync("d"));
        onLoop(() -> peer.outgoing.request(Integer.MAX_VALUE));
        onLoop(() -> sync("e"));
        assertThat(peer.sent)
                .containsExactly(
                        List.of("znode.set"),
                        List.of("alone: znode.set"),
                        List.of("alone: znode.set"),
                        List.of("alone: znode.sync"),
                        List.of("znode.sync"));
    }

    @Test
    void outOfOrderResponsesAreMatchedToTheirRequests() {
        onLoop(() -> {
            sync("a");
            set("b", 10);
            sync("c");
        });
        onLoop(() -> peer.answer(
                entry(3, 0, SYNCED),
                entry(2, ErrorCode.NO_NODE.wireCode(), refusal(ErrorCode.NO_NODE)),
                entry(1, 0, SYNCED)));
        assertThat(heard).containsExactly("c: reply 3", "b: NO_NODE 3", "a: reply 3");
        assertThat(peer.closed).isFalse();
    }

    @Test
    void orderIsPreservedAcrossPipelinedAndSeparateRequests() {
        onLoop(() -> {
            sync("a");
            link.request(
                    Routes.ZNODE_CHILDREN,
                    new ClientRequest.Children(ZnodePath.of("/"), null, null, ReadStamp.NONE),
                    3,
                    new Ear("b"));
            sync("c");
            set("d", 100_000);
            sync("e");
        });
        assertThat(peer.sent)
                .containsExactly(
                        List.of("znode.sync"),
                        List.of("alone: znode.children"),
                        List.of("znode.sync"),
                        List.of("alone: znode.set"),
                        List.of("znode.sync"));
    }

    /**
     * Only znode operations share the pipeline. A listing that may need to
     * be cancelled gets a separate stream.
     */
    @Test
    void znodeReadsAndWritesArePipelinedAndOtherRequestsAreNot() {
        Set<String> alone = new TreeSet<>();
        Set<String> together = new TreeSet<>();
        for (Routes.Route<?, ?> route : CompactCodec.ROUTES) {
            Peer other = new Peer();
            onLoop(() -> new Link(new Address("a", 1), other, loop, List.of())
                    .request(route, new ClientRequest.Sync(ReadStamp.NONE), 3, new Ear("a")));
            String sent = other.sent.get(0).get(0);
            (sent.startsWith("alone: ") ? alone : together).add(route.name());
        }
        assertThat(together)
                .containsExactly(
                        "acl.set",
                        "subtree.delete",
                        "znode.create",
                        "znode.delete",
                        "znode.exists",
                        "znode.get",
                        "znode.list",
                        "znode.multi",
                        "znode.reads",
                        "znode.set",
                        "znode.sync",
                        "znode.when");
        assertThat(alone).hasSize(CompactCodec.ROUTES.size() - together.size());
    }

    private static int entryBytes(String name, int dataBytes) {
        ClientRequest set = new ClientRequest.SetData(ZnodePath.of("/" + name), new byte[dataBytes], -1, null);
        return 3 + 4 + 1 + "znode.set".length() + CODEC.write(set).length;
    }

    @Test
    void fullPayloadIsFlushedBeforeTheNextRequest() {
        onLoop(() -> {
            set("a", 30_000);
            set("b", 30_000);
            set("c", 30_000);
            set("d", 65_000);
            sync("e");
            int full = 65_536 - (entryBytes("f", 65_000) - 65_000);
            set("f", full);
            set("g", full + 1);
        });
        assertThat(peer.sent)
                .containsExactly(
                        List.of("znode.set", "znode.set"),
                        List.of("znode.set"),
                        List.of("znode.set", "znode.sync"),
                        List.of("znode.set"),
                        List.of("alone: znode.set"));
        assertThat(peer.bytes).allMatch(bytes -> bytes <= 65_536).contains(65_536);
    }

    @Test
    void anyResponseToACancelledRequestIsIgnored() {
        onLoop(() -> {
            sync("a").cancel();
            sync("b").cancel();
            sync("c").cancel();
            sync("d");
        });
        onLoop(() -> peer.answer(
                entry(1, 0, SYNCED),
                entry(2, ErrorCode.NOT_SERVING.wireCode(), refusal(ErrorCode.NOT_SERVING)),
                entry(4, 0, SYNCED)));
        assertThat(peer.closed).isFalse();
        onLoop(() -> peer.incoming.tryEmitError(new ClosedChannelException()));
        assertThat(heard).containsExactly("d: reply 3");
    }

    @Test
    void throwingSubscriberDoesNotAffectOtherResponses() {
        onLoop(() -> {
            sync("throws");
            sync("b");
            sync("throws too");
            sync("d");
        });
        onLoop(() -> peer.answer(entry(1, 0, SYNCED), entry(2, 0, SYNCED)));
        assertThat(heard).containsExactly("throws: reply 3", "b: reply 3");
        onLoop(() -> peer.incoming.tryEmitError(new ClosedChannelException()));
        assertThat(heard).contains("throws too: lost: null", "d: lost: null");
    }

    @Test
    void disconnectsFromAPeerThatStopsAcceptingRequests() {
        onLoop(() -> sync("a"));
        onLoop(() -> peer.outgoing.cancel());
        onLoop(() -> sync("b"));
        onLoop(() -> {});
        assertThat(heard)
                .containsExactlyInAnyOrder(
                        "a: lost: the peer no longer accepts requests", "b: lost: the peer no longer accepts requests");
        assertThat(peer.closed).isTrue();
        assertThat(link.violation()).isNull();
    }

    /** RSocket raises this exception for an ERROR frame with an unknown code. */
    @Test
    void disconnectsOnAnyChannelFailure() {
        onLoop(() -> sync("a"));
        onLoop(() -> peer.incoming.tryEmitError(new IllegalArgumentException("an unknown code")));
        assertThat(heard).containsExactly("a: lost: an unknown code");
        assertThat(peer.closed).isTrue();
    }

    @Test
    void disconnectsOnAnUnsolicitedResponse() {
        byte[] sound = entry(1, 0, SYNCED);
        byte[] longer = sound.clone();
        longer[2]++;
        byte[] shorter = {0, 0, 7, 0, 0, 0, 1, 0, 0, 0};
        for (byte[] wrong : List.of(entry(9, 0, SYNCED), longer, shorter, new byte[] {0, 0})) {
            Peer other = new Peer();
            Link left = new Link(new Address("a", 1), other, loop, List.of());
            heard.clear();
            onLoop(() -> left.request(Routes.ZNODE_SYNC, new ClientRequest.Sync(ReadStamp.NONE), 3, new Ear("a")));
            onLoop(() -> other.answer(wrong));
            onLoop(() -> {});
            assertThat(heard)
                    .containsExactly(
                            "a: lost: protocol violation: the peer sent a malformed response or a response to an unknown request");
            assertThat(other.closed).isTrue();
            assertThat(left.violation())
                    .hasMessage(
                            "protocol violation: the peer sent a malformed response or a response to an unknown request");
        }
    }

    @Test
    void malformedResponseIsAProtocolViolationAndFailsLaterRequests() {
        onLoop(() -> {
            sync("a");
            sync("b");
        });
        onLoop(() -> peer.answer(entry(1, 0, new byte[] {1}), entry(2, 0, SYNCED)));
        assertThat(heard).hasSize(1).first().asString().startsWith("a: lost: cannot decode the reply as Synced");
        assertThat(peer.closed).isTrue();
        onLoop(() -> peer.incoming.tryEmitError(new ClosedChannelException()));
        onLoop(() -> {});
        assertThat(heard).hasSize(2).contains("b: lost: null");
    }

    /** Later requests use separate streams, which RSocket fails when the connection closes. */
    @Test
    void connectionCloseFailsAllPendingRequests() {
        onLoop(() -> {
            sync("a");
            sync("b");
        });
        onLoop(() -> peer.incoming.tryEmitError(new ClosedChannelException()));
        onLoop(() -> {});
        assertThat(heard).containsExactlyInAnyOrder("a: lost: null", "b: lost: null");
        assertThat(link.violation()).isNull();
        onLoop(() -> sync("c"));
        onLoop(() -> {});
        assertThat(heard).hasSize(2);
        assertThat(peer.sent).containsExactly(List.of("znode.sync", "znode.sync"), List.of("alone: znode.sync"));
    }

    @Test
    void disconnectsWhenThePeerRejectsOrCompletesTheChannel() {
        onLoop(() -> sync("a"));
        onLoop(() -> peer.incoming.tryEmitError(new CustomRSocketException(0x30c, "{}")));
        onLoop(() -> {});
        assertThat(heard).containsExactly("a: lost: {}");
        assertThat(peer.closed).isTrue();

        Peer other = new Peer();
        Link second = new Link(new Address("a", 1), other, loop, List.of());
        onLoop(() -> second.request(Routes.ZNODE_SYNC, new ClientRequest.Sync(ReadStamp.NONE), 3, new Ear("b")));
        onLoop(() -> other.incoming.tryEmitComplete());
        onLoop(() -> {});
        assertThat(heard).contains("b: lost: the peer unexpectedly closed the request channel pipeline.compact");
        assertThat(other.closed).isTrue();
    }

    /** Only the first streams get a dedicated RSocket stream. Subscribers of the others must see the same behaviour. */
    @Test
    void dedicatedAndSharedStreamsBehaveTheSame() {
        byte[] item = Link.CODEC.write(new WatchItem.Bookmark(Zxid.of(1, 5)));
        byte[] refused = refusal(ErrorCode.NO_NODE);

        onLoop(() -> {
            for (int i = 1; i <= Link.OWN_STREAMS_MAX; i++) {
                watch("own " + i);
            }
        });
        onLoop(() -> {
            watch("shared 1");
            watch("shared 2");
        });
        assertThat(peer.streams).hasSize(Link.OWN_STREAMS_MAX);

        onLoop(() -> {
            peer.streams.get(0).tryEmitNext(ByteBufPayload.create(item)).orThrow();
            peer.streams
                    .get(0)
                    .tryEmitError(new CustomRSocketException(ErrorCode.NO_NODE.wireCode(), new String(refused, UTF_8)));
            peer.answer(entry(-1, 0, item), entry(-1, ErrorCode.NO_NODE.wireCode(), refused));
        });
        assertThat(heard)
                .containsExactlyInAnyOrder(
                        "own 1: Bookmark", "own 1: NO_NODE", "shared 1: Bookmark", "shared 1: NO_NODE");

        heard.clear();
        onLoop(() -> peer.answer(entry(-2, 0, new byte[] {1})));
        assertThat(heard)
                .hasSize(1)
                .first()
                .asString()
                .startsWith("shared 2: lost: cannot decode the reply as WatchItem");
        assertThat(peer.closed).isTrue();
        onLoop(() -> peer.streams.get(1).tryEmitNext(ByteBufPayload.create(new byte[] {1})));
        assertThat(heard).hasSize(2).last().asString().startsWith("own 2: lost: cannot decode the reply as WatchItem");
    }

    @Test
    void theItemsOfABatchArriveInOrder() {
        BinaryWriter batch = new BinaryWriter();
        CompactCodec.writeItem(batch, new WatchItem.Reset(Zxid.of(1, 5)));
        CompactCodec.writeItem(batch, new WatchItem.Exact(Zxid.of(1, 5)));
        onLoop(() -> {
            watch("a");
            peer.streams
                    .get(0)
                    .tryEmitNext(ByteBufPayload.create(batch.toByteArray()))
                    .orThrow();
        });
        assertThat(heard).containsExactly("a: Reset", "a: Exact");
    }

    @Test
    void aStreamIsGivenUpBeforeRSocketWouldStopForwardingItsDemand() {
        List<ItemStream<WatchItem>> stream = new ArrayList<>();
        onLoop(() -> stream.add(watch("a")));
        onLoop(() -> stream.get(0).request(Integer.MAX_VALUE - 2));
        assertThat(heard).isEmpty();
        onLoop(() -> stream.get(0).request(1));
        assertThat(heard).containsExactly("a: lost: " + DemandLimit.REACHED);
        assertThat(peer.streams.get(0).currentSubscriberCount()).isZero();
        assertThat(peer.closed).isFalse();
    }

    private ItemStream<WatchItem> watch(String name) {
        ClientRequest.Watch request = new ClientRequest.Watch(
                ZnodePath.of("/"), WatchScope.ZNODE, null, null, null, null, false, true, null, null);
        return link.stream(Routes.WATCH, request, 1, new StreamEar(name));
    }

    private static byte[] refusal(ErrorCode code) {
        return ApiCodec.writeError(ServerReply.Refused.of(Zxid.ZERO, code, "no"))
                .getBytes(UTF_8);
    }

    private static byte[] entry(int number, int code, byte[] data) {
        return ByteBufUtil.getBytes(Unpooled.buffer()
                .writeMedium(8 + data.length)
                .writeInt(number)
                .writeInt(code)
                .writeBytes(data));
    }

    /** Records the callbacks that it receives. */
    private final class Ear implements ReplyHandler<Object> {
        private final String name;

        Ear(String name) {
            this.name = name;
        }

        @Override
        public void onReply(Object reply, int attempt) {
            heard.add(name + ": reply " + attempt);
            throwIfSo();
        }

        private void throwIfSo() {
            if (name.startsWith("throws")) {
                throw new IllegalStateException("as it is called");
            }
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int attempt) {
            heard.add(name + ": " + refused.code() + " " + attempt);
        }

        @Override
        public void onLost(Throwable cause, int attempt) {
            heard.add(name + ": lost: " + cause.getMessage());
            throwIfSo();
        }
    }

    private final class StreamEar implements StreamHandler<WatchItem> {
        private final String name;

        StreamEar(String name) {
            this.name = name;
        }

        @Override
        public void onItem(WatchItem item) {
            heard.add(name + ": " + item.getClass().getSimpleName());
        }

        @Override
        public void onRefused(ServerReply.Refused refused) {
            heard.add(name + ": " + refused.code());
        }

        @Override
        public void onLost(Throwable cause) {
            heard.add(name + ": lost: " + cause.getMessage());
        }
    }

    /** A fake peer driven by the test. Accessed only on the event loop. */
    private static final class Peer implements RSocket {
        final List<List<String>> sent = new ArrayList<>();
        final List<String> routes = new ArrayList<>();
        final List<Integer> bytes = new ArrayList<>();
        final List<Sinks.Many<Payload>> streams = new ArrayList<>();
        final Sinks.Many<Payload> incoming = Sinks.many().unicast().onBackpressureBuffer();
        long demand = Long.MAX_VALUE;
        volatile boolean closed;

        @Nullable BaseSubscriber<Payload> outgoing;

        void answer(byte[]... entries) {
            incoming.tryEmitNext(ByteBufPayload.create(Unpooled.wrappedBuffer(entries)))
                    .orThrow();
        }

        @Override
        public Flux<Payload> requestChannel(Publisher<Payload> payloads) {
            outgoing = new BaseSubscriber<>() {
                @Override
                protected void hookOnSubscribe(org.reactivestreams.Subscription subscription) {
                    subscription.request(demand);
                }

                @Override
                protected void hookOnNext(Payload payload) {
                    take(payload);
                }
            };
            return incoming.asFlux().doOnSubscribe(subscribed -> payloads.subscribe(outgoing));
        }

        private void take(Payload payload) {
            if (payload.hasMetadata()) {
                routes.add(route(payload));
            }
            List<String> entries = new ArrayList<>();
            ByteBuf data = payload.sliceData();
            bytes.add(data.readableBytes());
            while (data.isReadable()) {
                ByteBuf entry = data.readSlice(data.readUnsignedMedium()).skipBytes(4);
                entries.add(entry.readCharSequence(entry.readUnsignedByte(), US_ASCII)
                        .toString());
            }
            sent.add(entries);
            payload.release();
        }

        @Override
        public Mono<Payload> requestResponse(Payload payload) {
            sent.add(List.of("alone: " + route(payload)));
            payload.release();
            return Mono.never();
        }

        @Override
        public Flux<Payload> requestStream(Payload payload) {
            payload.release();
            Sinks.Many<Payload> items = Sinks.many().unicast().onBackpressureBuffer();
            streams.add(items);
            return items.asFlux();
        }

        private static String route(Payload payload) {
            String metadata = payload.getMetadataUtf8();
            return metadata.substring(
                    metadata.length() - metadata.replaceAll("[^a-z.]", "").length());
        }

        @Override
        public void dispose() {
            closed = true;
        }
    }
}
