package io.fluxkeeper.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.UnreadResponses;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the accounting of a connection's unsent bytes. */
class UnsentBytesTest {
    private static final int FRAMING_BYTES = 3;
    private static final int FRAME_BYTES = 50;

    /** With per-frame overhead these exceed our high-water mark, although their bytes are far below Netty's. */
    private static final int FRAMES = 300;

    private final List<Boolean> told = new ArrayList<>();
    private final Channel channel = new Channel();
    private final UnsentBytes unsent = new UnsentBytes(
            channel,
            FRAMING_BYTES,
            ClientLimits.DEFAULT,
            new UnreadResponses(Long.MAX_VALUE),
            new UnsentBytes.Watermarks() {
                @Override
                public void congested(boolean congested) {
                    told.add(congested);
                }

                @Override
                public void overflow(long unsentBytes) {
                    throw new AssertionError(unsentBytes + " unsent bytes");
                }
            });

    /** A channel whose socket is temporarily unwritable. */
    private static final class Channel extends EmbeddedChannel {
        private boolean jammed;

        @Override
        protected void doWrite(ChannelOutboundBuffer waiting) throws Exception {
            if (!jammed) {
                super.doWrite(waiting);
            }
        }
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void congestionClearsWhenManySmallFramesAreFinallyFlushed() {
        channel.pipeline().addLast(unsent);
        for (int round = 1; round <= 2; round++) {
            channel.jammed = true;
            for (int i = 0; i < FRAMES; i++) {
                unsent.queue(FRAME_BYTES);
                ChannelFuture _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[FRAMING_BYTES + FRAME_BYTES]));
            }
            assertThat(channel.isWritable()).isTrue();
            assertThat(told).last().isEqualTo(true);

            channel.jammed = false;
            channel.unsafe().flush(); // as the event loop does for a writable socket: bypasses all handlers

            assertThat(unsent.meter.backlog()).isZero();
            assertThat(told).hasSize(2 * round).last().isEqualTo(false);
        }
    }
}
