package io.fluxkeeper.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.server.front.PartialFrameBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that frames are delivered only when there is capacity, and that end of input follows the last frame. */
class FrameReaderTest {
    private static final int UNFINISHED_MAX = 1_000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final PartialFrameBudget unfinished = new PartialFrameBudget(UNFINISHED_MAX);
    private final List<String> told = new ArrayList<>();
    private int room;

    private final FrameReader reader = new FrameReader(
            0xfffff,
            new FrameReader.Gate() {
                @Override
                public boolean admits(ByteBuf in, int offset, int bytes) {
                    return room-- > 0;
                }

                @Override
                public void onEndOfInput() {
                    told.add("over");
                }
            },
            unfinished.new FrameAccount(channel, told::add));

    FrameReaderTest() {
        channel.pipeline().addLast(reader);
    }

    /** Creates a reader whose connection admits frames according to the predicate. */
    static FrameReader reader(EmbeddedChannel channel, IntPredicate admits) {
        FrameReader.Gate gate = new FrameReader.Gate() {
            @Override
            public boolean admits(ByteBuf in, int offset, int bytes) {
                return admits.test(bytes);
            }

            @Override
            public void onEndOfInput() {
                // nothing is left to do
            }
        };
        return new FrameReader(
                0xfffff, gate, new PartialFrameBudget(Long.MAX_VALUE).new FrameAccount(channel, why -> {}));
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private static ByteBuf frames(int count) {
        ByteBuf frames = Unpooled.buffer();
        for (int i = 0; i < count; i++) {
            frames.writeInt(4).writeInt(i);
        }
        return frames;
    }

    private List<Integer> read() {
        List<Integer> read = new ArrayList<>();
        for (ByteBuf frame = channel.readInbound(); frame != null; frame = channel.readInbound()) {
            read.add(frame.readInt());
            frame.release();
        }
        return read;
    }

    @Test
    void backPressuredFramesAreDeliveredInOrderBeforeEndOfInput() {
        room = 2;
        channel.writeInbound(frames(5));
        assertThat(read()).containsExactly(0, 1);
        channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        assertThat(told).isEmpty();
        room = 1;
        reader.resume();
        assertThat(read()).containsExactly(2);
        assertThat(told).isEmpty();
        room = 9;
        reader.resume();
        assertThat(read()).containsExactly(3, 4);
        assertThat(told).containsExactly("over");
    }

    @Test
    void pausedConnectionRequestsNoMoreInput() {
        AtomicInteger reads = new AtomicInteger();
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext context) {
                reads.incrementAndGet();
            }
        });

        channel.pipeline().fireChannelRead(frames(1));
        reader.autoRead(false);
        channel.pipeline().fireChannelReadComplete();
        assertThat(reads).hasValue(0);

        reader.autoRead(true);
        assertThat(reads).hasValue(1);
    }

    @Test
    void incompleteFrameBytesAreBounded() {
        room = 9;
        channel.writeInbound(Unpooled.buffer().writeInt(2_000).writeZero(100));
        assertThat(unfinished.counted()).isPositive().isLessThan(UNFINISHED_MAX);
        channel.writeInbound(Unpooled.buffer().writeZero(1_500));
        assertThat(told).singleElement().asString().contains("incomplete frames");
        assertThat(unfinished.counted()).isZero();
        assertThat(read()).isEmpty();
    }

    @Test
    void tlsHandshakeIsNamedAsSuch() {
        assertThatThrownBy(() -> channel.writeInbound(Unpooled.buffer().writeInt(0x16030301)))
                .hasMessageContaining("the client uses TLS");
    }
}
