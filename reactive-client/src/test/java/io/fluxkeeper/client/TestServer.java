package io.fluxkeeper.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.netty.buffer.ByteBufUtil;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketServer;
import io.rsocket.exceptions.CustomRSocketException;
import io.rsocket.metadata.CompositeMetadata;
import io.rsocket.metadata.RoutingMetadata;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.netty.server.CloseableChannel;
import io.rsocket.transport.netty.server.TcpServerTransport;
import io.rsocket.util.DefaultPayload;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * A scripted peer: {@code server.expect(Create.class).reply(new Created(…))}. It speaks the real API over TCP on
 * 127.0.0.1. A request stays pending until the test responds to it.
 */
final class TestServer implements AutoCloseable {
    private static final ApiCodec CODEC = ApiCodec.of(ApiCodec.Format.CBOR);

    /** Filled by an event loop, which must not block on a lock. */
    private final BlockingQueue<Received<?>> received = new LinkedTransferQueue<>();

    private final List<RSocket> connections = new CopyOnWriteArrayList<>();
    private volatile @Nullable String dataMimeType;
    private volatile List<ServerReply.Member> members = List.of();
    private volatile boolean listening;
    private volatile boolean answersTiming = true;
    private volatile boolean answersSyncs = true;
    private @Nullable CloseableChannel channel;
    private int port;

    static TestServer start() {
        TestServer server = new TestServer();
        server.listen();
        return server;
    }

    /** Starts accepting connections. After a restart it uses the same port as before. */
    void listen() {
        listening = true;
        channel = RSocketServer.create((setup, sending) -> {
                    dataMimeType = setup.dataMimeType();
                    connections.add(sending);
                    // stop() misses a connection that was accepted before it, but whose SETUP frame arrives after it.
                    if (!listening) {
                        sending.dispose();
                    }
                    return Mono.just(new Script(connections.size()));
                })
                .bindNow(TcpServerTransport.create("127.0.0.1", port));
        port = channel.address().getPort();
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    /** The number of connections accepted so far. */
    int connectionCount() {
        return connections.size();
    }

    String dataMimeType() {
        return dataMimeType;
    }

    /** Closes all connections, but keeps accepting new ones. */
    void drop() {
        connections.forEach(RSocket::dispose);
    }

    /** Closes all connections and stops listening. */
    void stop() {
        listening = false;
        if (channel != null) {
            channel.dispose();
            channel.onClose().block();
            channel = null;
        }
        drop();
    }

    @Override
    public void close() {
        stop();
    }

    /** Waits for the next request and asserts that it has the given type. */
    <Q extends ClientRequest> Received<Q> expect(Class<Q> type) {
        try {
            Received<?> next = received.poll(SOON.toSeconds(), TimeUnit.SECONDS);
            assertThat(next).as("a request: " + type.getSimpleName()).isNotNull();
            assertThat(next.request).isInstanceOf(type);
            @SuppressWarnings("unchecked")
            Received<Q> expected = (Received<Q>) next;
            return expected;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    /** Leaves all status requests to the test, also those that the client could use to time this peer. */
    void scriptStatusRequests() {
        answersTiming = false;
    }

    /** Leaves the syncs of a client without a session to the test. */
    void scriptSyncs() {
        answersSyncs = false;
    }

    /** Sets the addresses of the members, whose ids count from 1. */
    void listMembers(String... addresses) {
        members = IntStream.range(0, addresses.length)
                .mapToObj(i -> new ServerReply.Member(new PeerId(i + 1), addresses[i], "voter", true))
                .toList();
    }

    /** Asserts that no unexpected request has arrived. */
    void expectNothing() {
        assertThat(received).extracting(each -> each.request).isEmpty();
    }

    /** A received request, with methods to respond to it. */
    static final class Received<Q extends ClientRequest> {
        final Q request;
        /** The number of the connection that carried the request, starting at 1. */
        final int connection;

        private final AtomicLong demand = new AtomicLong();
        private volatile boolean cancelled;
        private volatile @Nullable MonoSink<Payload> one;
        private volatile @Nullable FluxSink<Payload> many;

        private Received(Q request, int connection) {
            this.request = request;
            this.connection = connection;
        }

        void reply(ServerReply reply) {
            one.success(DefaultPayload.create(CODEC.write(reply)));
        }

        void refuse(ServerReply.Refused refused) {
            Throwable error = new CustomRSocketException(refused.code().wireCode(), ApiCodec.writeError(refused));
            if (many != null) {
                many.error(error);
            } else {
                one.error(error);
            }
        }

        /** Responds with raw bytes that need not be a valid API message. */
        void replyBytes(byte[] bytes) {
            one.success(DefaultPayload.create(bytes));
        }

        void send(WatchItem item) {
            many.next(DefaultPayload.create(CODEC.write(item)));
        }

        /** The total number of items that the client has requested on the wire. */
        long demand() {
            return demand.get();
        }

        void awaitDemand(long items) {
            await().untilAsserted(() -> assertThat(demand.get()).isEqualTo(items));
        }

        void awaitCancelled() {
            await().until(() -> cancelled);
        }
    }

    private final class Script implements RSocket {
        private final int connection;

        /** Whether the client has asked for a session or a status here. Further status requests only time the peer. */
        private volatile boolean greeted;

        Script(int connection) {
            this.connection = connection;
        }

        @Override
        public Mono<Payload> requestResponse(Payload payload) {
            return one(read(payload));
        }

        private Mono<Payload> one(Received<?> next) {
            if (next.request instanceof ClientRequest.ListMembers) { // the client polls this in every test
                return Mono.just(DefaultPayload.create(CODEC.write(new ServerReply.Members(Zxid.ZERO, null, members))));
            }
            if (next.request instanceof ClientRequest.Sync sync && sync.stamp().session() == null && answersSyncs) {
                return Mono.just(DefaultPayload.create(CODEC.write(new ServerReply.Synced(Zxid.ZERO))));
            }
            boolean asksStatus = next.request instanceof ClientRequest.EnsembleStatus;
            if (asksStatus && greeted && answersTiming) {
                return Mono.just(DefaultPayload.create(CODEC.write(ClientFixture.status(1, Zxid.ZERO))));
            }
            if (asksStatus || next.request instanceof ClientRequest.OpenSession) {
                greeted = true;
            }
            return Mono.create(sink -> {
                next.one = sink;
                sink.onCancel(() -> next.cancelled = true);
                received.add(next);
            });
        }

        @Override
        public Flux<Payload> requestChannel(Publisher<Payload> payloads) {
            return PipelineScript.serve(payloads, (route, data) -> one(read(route, data)));
        }

        @Override
        public Flux<Payload> requestStream(Payload payload) {
            Received<?> next = read(payload);
            return Flux.create(sink -> {
                next.many = sink;
                sink.onCancel(() -> next.cancelled = true);
                sink.onRequest(next.demand::addAndGet);
                received.add(next);
            });
        }

        private Received<?> read(Payload payload) {
            try {
                return read(routeOf(payload), ByteBufUtil.getBytes(payload.sliceData()));
            } finally {
                payload.release();
            }
        }

        private Received<?> read(String route, byte[] data) {
            try {
                return new Received<>(
                        CODEC.readRequest(Routes.named(route).request(), data, 0, data.length), connection);
            } catch (Exception notOurs) {
                throw new AssertionError(notOurs);
            }
        }

        private static String routeOf(Payload payload) {
            for (CompositeMetadata.Entry entry : new CompositeMetadata(payload.sliceMetadata(), false)) {
                if (WellKnownMimeType.MESSAGE_RSOCKET_ROUTING.getString().equals(entry.getMimeType())) {
                    return new RoutingMetadata(entry.getContent()).iterator().next();
                }
            }
            throw new AssertionError("no route");
        }
    }
}
