package io.fluxkeeper.server.streams;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.fault.FaultyProxy;
import io.fluxkeeper.server.front.BufferMemory;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;

/**
 * Tests lazy subscribers, which request only one event, and deaf ones, which request everything but do not read their
 * socket. Both must cost the service little memory, hold up neither writes nor other subscribers, and receive every
 * event once they resume. {@code .ci/long streams} runs it at full size. The benchmark's workload {@code stalled} measures times.
 */
@Tag("slow")
class SlowSubscribersIT {
    private static final int WRITES = Integer.getInteger("slow.writes", 1_500);
    private static final int LAZY = Integer.getInteger("slow.lazy", 10);
    private static final int DEAF = Integer.getInteger("slow.deaf", 12);
    /** How many lazy subscribers resume. If all 1,000 did, they would receive 200 million events. */
    private static final int ASK_ON = Integer.getInteger("slow.askOn", LAZY);

    private static final int IN_FLIGHT = 64;

    /** Large enough that the deaf subscribers' backlog exceeds the memory bound several times. */
    private static final byte[] DATA = new byte[Integer.getInteger("slow.valueBytes", 10_000)];

    private static final long MORE_BYTES_MAX = 64L << 20;

    /** Extra timeout per event in the backlog. */
    private static final long NANOS_AN_EVENT = 10_000;

    @Test
    void slowSubscribersAreCheapAndGetAllEventsWhenDemandResumes() throws Exception {
        long without = bytesAfterWrites(0, 0);
        long with = bytesAfterWrites(LAZY, DEAF);

        assertThat(with - without).as("bytes that the slow subscribers cost").isLessThan(MORE_BYTES_MAX);
    }

    /** Returns the heap and buffer memory in use while the slow subscribers are stalled. Then checks that they catch up. */
    private static long bytesAfterWrites(int lazyCount, int deafCount) throws Exception {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1).block(SOON);
        ensemble.ready().block(SOON);
        HostPort peer = ensemble.addresses().get(0);
        FluxkeeperClient client = connect(peer.toString());
        FluxkeeperClient lazyClient = connect(peer.toString());
        List<RSocket> deafClients = new ArrayList<>();
        try (FaultyProxy wire = FaultyProxy.withSmallBuffers(peer.port())) {
            Zxid start = client.raw().create("/a", null).block(SOON).zxid();
            Digest healthy = new Digest(Long.MAX_VALUE);
            client.watch(watchedSince(start)).subscribe(healthy);
            List<Digest> slow = new ArrayList<>();
            for (int i = 0; i < lazyCount; i++) {
                Digest lazy = new Digest(1);
                lazyClient.watch(watchedSince(start)).subscribe(lazy);
                slow.add(lazy);
            }
            List<Digest> deaf = new ArrayList<>();
            for (int i = 0; i < deafCount; i++) {
                RSocket raw = connectRaw(wire.address());
                deafClients.add(raw);
                Digest each = new Digest(Long.MAX_VALUE);
                deaf.add(each);
                watchAll(raw, start).subscribe(each);
            }
            slow.addAll(deaf);
            client.raw().set("/a", DATA).block(SOON);
            await().until(() -> slow.stream().allMatch(each -> each.count.get() >= 1));
            wire.hold(/* toTarget= */ false);

            Flux.range(1, WRITES - 1)
                    .flatMap(_ -> client.raw().set("/a", DATA), IN_FLIGHT)
                    .blockLast(SOON);
            await().until(() -> healthy.count.get() == WRITES);
            long bytes = bytesInUse();
            assertThat(slow)
                    .allSatisfy(each -> assertThat(each.count)
                            .as("events of a stalled subscriber")
                            .hasValue(1));

            wire.heal();
            List<Digest> asking = new ArrayList<>(slow.subList(0, Math.min(ASK_ON, lazyCount)));
            asking.addAll(deaf);
            asking.forEach(each -> each.request(Long.MAX_VALUE));
            await().atMost(SOON.plusNanos(NANOS_AN_EVENT * WRITES * asking.size()))
                    .until(() -> asking.stream().allMatch(each -> each.count.get() == WRITES));
            assertThat(asking).allSatisfy(each -> assertThat(each.digest).isEqualTo(healthy.digest));
            slow.forEach(Digest::cancel);
            return bytes;
        } finally {
            deafClients.forEach(RSocket::dispose);
            client.close().block(SOON);
            lazyClient.close().block(SOON);
            ensemble.close().block(SOON);
        }
    }

    /** Starts from a fixed position, so that no subscriber misses its first change. */
    private static WatchSpec watchedSince(Zxid start) {
        return WatchSpec.znode("/a").includingData().after(start);
    }

    private static FluxkeeperClient connect(String address) {
        FluxkeeperClientBuilder builder =
                FluxkeeperClient.builder().singleSession().addresses(address);
        return builder.sessionTimeout(Duration.ofSeconds(60)).connect().block(SOON);
    }

    /** Returns the minimum of several samples, because a collection may catch short-lived objects still in use. */
    private static long bytesInUse() throws InterruptedException {
        long least = Long.MAX_VALUE;
        for (int look = 0; look < 3; look++) {
            System.gc();
            Runtime runtime = Runtime.getRuntime();
            long heap = runtime.totalMemory() - runtime.freeMemory();
            least = Math.min(least, heap + BufferMemory.directBytes());
        }
        return least;
    }

    private static RSocket connectRaw(String address) {
        int colon = address.indexOf(':');
        return RSocketConnector.create()
                .payloadDecoder(PayloadDecoder.DEFAULT)
                .metadataMimeType(WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString())
                .dataMimeType("application/cbor")
                .keepAlive(Duration.ofMinutes(1), Duration.ofMinutes(2))
                .connect(TcpClientTransport.create(
                        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))))
                .block(SOON);
    }

    /** Requests unbounded demand, unlike our client, which requests in batches. */
    private static Flux<TreeEvent> watchAll(RSocket raw, Zxid start) {
        CompositeByteBuf metadata = ByteBufAllocator.DEFAULT.compositeBuffer();
        CompositeMetadataCodec.encodeAndAddMetadata(
                metadata,
                ByteBufAllocator.DEFAULT,
                WellKnownMimeType.MESSAGE_RSOCKET_ROUTING,
                TaggingMetadataCodec.createTaggingContent(ByteBufAllocator.DEFAULT, List.of("watch")));
        ApiCodec codec = ApiCodec.of(ApiCodec.Format.CBOR);
        byte[] request = codec.write(new ClientRequest.Watch(
                ZnodePath.of("/a"),
                WatchScope.ZNODE,
                null,
                null,
                ChangePosition.after(start),
                null,
                true,
                true,
                null,
                null));
        return raw.requestStream(DefaultPayload.create(Unpooled.wrappedBuffer(request), metadata))
                .mapNotNull(payload -> changeIn(codec, payload));
    }

    private static TreeEvent changeIn(ApiCodec codec, Payload payload) {
        byte[] bytes = new byte[payload.data().readableBytes()];
        payload.data().readBytes(bytes);
        WatchItem item = codec.readReply(WatchItem.class, bytes, 0, bytes.length);
        return item instanceof WatchItem.Changed changed
                ? new TreeEvent.Changed(
                        changed.zxid(), null, changed.type(), changed.path(), changed.stat(), changed.data())
                : null;
    }

    /** Counts the changes and computes a digest of them. */
    private static final class Digest extends BaseSubscriber<TreeEvent> {
        private final long first;
        final AtomicInteger count = new AtomicInteger();
        volatile long digest;

        Digest(long first) {
            this.first = first;
        }

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            request(first);
        }

        @Override
        protected void hookOnNext(TreeEvent event) {
            Zxid zxid = event.zxid();
            digest = digest * 31 + zxid.value();
            count.incrementAndGet();
        }
    }
}
