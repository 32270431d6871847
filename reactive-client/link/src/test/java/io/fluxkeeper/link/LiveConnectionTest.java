package io.fluxkeeper.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.rsocket.DuplexConnection;
import io.rsocket.RSocketErrorException;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameType;
import io.rsocket.frame.KeepAliveFrameCodec;
import io.rsocket.frame.SetupFrameCodec;
import io.rsocket.util.DefaultPayload;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Tests liveness detection. The tests advance the event loop's monotonic clock manually. */
class LiveConnectionTest {
    private static final KeepAlive TWO_AND_FOUR = new KeepAlive(Duration.ofSeconds(2), Duration.ofSeconds(4));

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Wire wire = new Wire();
    private final List<String> told = new ArrayList<>();
    private final LiveConnection.Listener listener = new LiveConnection.Listener() {
        @Override
        public void onFirstBytes() {
            told.add("heard");
        }

        @Override
        public void onTimeout(String why) {
            told.add(why);
        }
    };

    @BeforeEach
    void stopTheClock() {
        channel.freezeTime();
    }

    @AfterEach
    void releaseAll() {
        channel.finishAndReleaseAll();
        wire.sent.forEach(ByteBuf::release);
    }

    private LiveConnection dialled() {
        LiveConnection connection = LiveConnection.dialled(wire, channel, TWO_AND_FOUR, listener);
        connection.sendFrame(0, setup(0, 0));
        channel.runPendingTasks();
        return connection;
    }

    private static ByteBuf setup(int interval, int lifetime) {
        return SetupFrameCodec.encode(
                ByteBufAllocator.DEFAULT, false, interval, lifetime, "a/b", "c/d", DefaultPayload.create("hello"));
    }

    private void pass(Duration time) {
        channel.advanceTimeBy(time.toMillis(), TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    private void aByteComes() {
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
    }

    @Test
    void setupFrameCarriesTheRealKeepAliveSettings() {
        dialled();
        ByteBuf setup = wire.sent.get(0);
        assertThat(SetupFrameCodec.keepAliveInterval(setup)).isEqualTo(2_000);
        assertThat(SetupFrameCodec.keepAliveMaxLifetime(setup)).isEqualTo(4_000);
        assertThat(SetupFrameCodec.dataMimeType(setup)).isEqualTo("c/d");
        assertThat(wire.questions()).as("the first word is asked for at once").isEqualTo(1);
    }

    /** A large frame on a slow link takes a minute to arrive, and blocks every KEEPALIVE behind it. */
    @Test
    void anyReceivedByteCountsAsLiveness() {
        dialled();
        for (int second = 0; second < 60; second++) {
            aByteComes();
            pass(Duration.ofSeconds(1));
        }
        assertThat(told).containsExactly("heard");
        assertThat(wire.disposed).isFalse();
    }

    @Test
    void silentRemoteIsPingedAndThenDeclaredDead() {
        dialled();
        aByteComes();
        pass(Duration.ofSeconds(2));
        assertThat(wire.questions()).isEqualTo(1);
        pass(Duration.ofSeconds(2));
        assertThat(wire.questions()).isEqualTo(2);
        assertThat(wire.disposed).isFalse();
        pass(Duration.ofSeconds(2));
        assertThat(told).containsExactly("heard", "nothing was received for 4000 ms");
        assertThat(wire.disposed).isTrue();
    }

    /** Data that the remote end sent during the pause may still be unread in the socket buffer. */
    @Test
    void localProcessPauseDoesNotTimeOutTheConnection() {
        dialled();
        pass(Duration.ofHours(1));
        assertThat(wire.disposed).isFalse();
        aByteComes();
        pass(Duration.ofSeconds(2));
        pass(Duration.ofSeconds(2));
        assertThat(wire.disposed).isFalse();
    }

    @Test
    void keepAlivesAreEchoedAndHiddenFromRSocket() {
        LiveConnection connection = dialled();
        List<FrameType> seen = new ArrayList<>();
        connection.receive().subscribe(frame -> seen.add(FrameHeaderCodec.frameType(frame)));
        ByteBuf data = Unpooled.copiedBuffer(new byte[] {1, 2, 3});
        wire.comes(KeepAliveFrameCodec.encode(ByteBufAllocator.DEFAULT, true, 0, data));
        wire.comes(KeepAliveFrameCodec.encode(ByteBufAllocator.DEFAULT, false, 0, Unpooled.EMPTY_BUFFER));
        ByteBuf answer = wire.sent.get(wire.sent.size() - 1);
        assertThat(KeepAliveFrameCodec.respondFlag(answer)).isFalse();
        assertThat(KeepAliveFrameCodec.data(answer).readableBytes()).isEqualTo(3);
        assertThat(wire.sent).hasSize(3);
        assertThat(seen).isEmpty();
    }

    @Test
    void acceptorUsesItsOwnKeepAliveAndHidesTheRequestedOneFromRSocket() {
        LiveConnection connection = LiveConnection.accepted(wire, channel, wished -> TWO_AND_FOUR, listener);
        List<Integer> seen = new ArrayList<>();
        connection.receive().subscribe(setup -> {
            seen.add(SetupFrameCodec.keepAliveInterval(setup));
            seen.add(SetupFrameCodec.keepAliveMaxLifetime(setup));
        });
        wire.comes(setup(60_000, 300_000));
        channel.runPendingTasks();
        assertThat(seen).as("0 switches RSocket's own keep-alive off").containsExactly(0, 0);
        assertThat(connection.requested()).isEqualTo(new KeepAlive(Duration.ofMinutes(1), Duration.ofMinutes(5)));
        pass(Duration.ofSeconds(2));
        pass(Duration.ofSeconds(2));
        assertThat(wire.disposed).isTrue();
    }

    @Test
    void closesAfterATimeoutIfTheErrorFrameCannotBeSent() {
        LiveConnection connection = dialled();
        connection.sendErrorAndClose(new io.rsocket.exceptions.ConnectionErrorException("goodbye"));
        channel.runPendingTasks();
        assertThat(wire.disposed).isFalse();
        for (int second = 0; second < 4; second++) {
            aByteComes();
            pass(Duration.ofSeconds(1));
        }
        assertThat(wire.disposed).isTrue();
    }

    /** A fake of the underlying connection. */
    private static final class Wire implements DuplexConnection {
        private final List<ByteBuf> sent = new ArrayList<>();
        private final Sinks.Many<ByteBuf> incoming = Sinks.many().unicast().onBackpressureBuffer();
        private boolean disposed;

        void comes(ByteBuf frame) {
            incoming.tryEmitNext(frame);
            frame.release();
        }

        long questions() {
            return sent.stream()
                    .filter(frame -> FrameHeaderCodec.frameType(frame) == FrameType.KEEPALIVE)
                    .filter(KeepAliveFrameCodec::respondFlag)
                    .count();
        }

        @Override
        public void sendFrame(int streamId, ByteBuf frame) {
            sent.add(frame);
        }

        @Override
        public void sendErrorAndClose(RSocketErrorException error) {}

        @Override
        public Flux<ByteBuf> receive() {
            return incoming.asFlux();
        }

        @Override
        public ByteBufAllocator alloc() {
            return ByteBufAllocator.DEFAULT;
        }

        @Override
        public SocketAddress remoteAddress() {
            return InetSocketAddress.createUnresolved("test", 1);
        }

        @Override
        public Mono<Void> onClose() {
            return Mono.never();
        }

        @Override
        public void dispose() {
            disposed = true;
        }

        @Override
        public boolean isDisposed() {
            return disposed;
        }
    }
}
