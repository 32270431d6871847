package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.AdaptiveByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UnreadResponsesTest {
    private static final int MAX = 1 << 20;

    private final UnreadResponses unread = new UnreadResponses(MAX);
    private final AdaptiveByteBufAllocator pool = new AdaptiveByteBufAllocator(true);
    private final List<Client> clients = new ArrayList<>();

    /** A client whose socket accepts only as many frames as the test allows. */
    private static final class Client extends EmbeddedChannel {
        private int mayRead;
        private OutputMeter meter;

        @Override
        protected void doWrite(ChannelOutboundBuffer waiting) {
            for (; mayRead > 0 && !waiting.isEmpty(); mayRead--) {
                waiting.remove();
            }
        }

        void send(int frames, int bytes) {
            for (int i = 0; i < frames; i++) {
                ChannelFuture _ = writeAndFlush(Unpooled.wrappedBuffer(new byte[bytes]));
            }
        }

        /** Simulates the socket becoming writable, which notifies no handler. */
        void read(int frames) {
            mayRead = frames;
            unsafe().flush();
            advanceTimeBy(OutputMeter.SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
            runPendingTasks();
        }

        boolean isClosed() {
            runPendingTasks();
            return !isOpen();
        }
    }

    private Client connect() {
        Client client = new Client();
        client.config().setAllocator(pool);
        client.meter = OutputMeter.install(client, 512, unread);
        clients.add(client);
        return client;
    }

    @AfterEach
    void close() {
        clients.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @Test
    void theConnectionThatHasNotReadForLongestIsClosedRatherThanTheLargest() {
        Client reader = connect();
        Client stalled = connect();
        Client late = connect();
        reader.send(7, 100_000);
        stalled.send(500, 10);
        reader.read(1);

        late.send(2, 100_000);

        assertThat(stalled.isClosed()).isTrue();
        assertThat(reader.isClosed()).isFalse();
        assertThat(late.isClosed()).isFalse();
        assertThat(unread.counted()).isBetween(700_000L, (long) MAX);
    }

    @Test
    void smallUnreadFramesDoNotHoldOnToThePoolsChunks() {
        Client stalled = connect();
        for (int i = 0; i < 500; i++) {
            ByteBuf frame = pool.directBuffer(4_096).writeZero(10);
            ChannelFuture _ = stalled.writeAndFlush(BacklogBuffers.forQueueing(frame, stalled.alloc()));
            // The responses to other clients use up the rest of the chunk.
            Stream.generate(() -> pool.directBuffer(4_096)).limit(31).toList().forEach(ByteBuf::release);
        }

        assertThat(unread.counted()).isLessThan(MAX);
        assertThat(pool.usedDirectMemory()).isLessThan(MAX);
    }

    @Test
    void onlyALongBacklogLeavesThePoolAndOnlyUntilItIsRead() {
        Client client = connect();
        client.send(5, 100_000);
        assertThat(client.alloc()).isSameAs(pool);

        client.send(100, 10);
        assertThat(client.alloc()).isSameAs(BacklogBuffers.UNPOOLED);

        client.read(105);
        assertThat(client.alloc()).isSameAs(pool);
    }

    @Test
    void aBacklogThatIsReadOrClosedNoLongerCounts() {
        Client reader = connect();
        Client leaver = connect();
        reader.send(3, 100_000);
        leaver.send(3, 100_000);
        assertThat(unread.counted()).isGreaterThan(590_000);

        reader.read(3);
        leaver.finishAndReleaseAll();

        assertThat(unread.counted()).isZero();
    }

    @Test
    void aClientIsStalledWhileItHasABacklogAndReadsTooLittleOfIt() {
        Duration threeSamples = Duration.ofMillis(3 * OutputMeter.SAMPLE_MILLIS);
        Client client = connect();
        client.send(3, 10);
        client.send(2, OutputMeter.PROGRESS_BYTES_MIN);

        client.read(1);
        client.read(1);
        assertThat(client.meter.isStalledFor(threeSamples)).isFalse();
        client.read(1);
        assertThat(client.meter.isStalledFor(threeSamples)).isTrue();
        client.read(1);
        assertThat(client.meter.isStalledFor(threeSamples)).isFalse();
    }

    @Test
    void aClientWithoutABacklogIsNeverStalled() {
        Client client = connect();
        client.send(1, 10);
        for (int sample = 0; sample < 20; sample++) {
            client.read(1);
        }

        client.meter.evictIfDeaf("closing");

        assertThat(client.isClosed()).isFalse();
        assertThat(unread.evictions()).isZero();
    }
}
