package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UnreadResponsesTest {
    private static final int MAX = 1 << 20;

    private final UnreadResponses unread = new UnreadResponses(MAX);
    private final List<Client> clients = new ArrayList<>();

    /** A client whose socket accepts only as many frames as the test allows. */
    private static final class Client extends EmbeddedChannel {
        private int mayRead;

        @Override
        protected void doWrite(ChannelOutboundBuffer waiting) {
            for (; mayRead > 0 && !waiting.isEmpty(); mayRead--) {
                waiting.remove();
            }
        }

        void send(int frames, int bytes) {
            for (int i = 0; i < frames; i++) {
                ChannelFuture unused = writeAndFlush(Unpooled.wrappedBuffer(new byte[bytes]));
            }
        }

        /** Simulates the socket becoming writable, which notifies no handler. */
        void read(int frames) {
            mayRead = frames;
            unsafe().flush();
            advanceTimeBy(UnreadResponses.SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
            runPendingTasks();
        }

        boolean isClosed() {
            runPendingTasks();
            return !isOpen();
        }
    }

    private Client connect() {
        Client client = new Client();
        unread.monitor(client, () -> UnreadResponses.pendingIn(client));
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
}
