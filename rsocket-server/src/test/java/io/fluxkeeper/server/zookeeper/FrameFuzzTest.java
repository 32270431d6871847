package io.fluxkeeper.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.front.Identities;
import io.fluxkeeper.server.front.Operators;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every frame must either parse as a request or close the connection with the one expected exception. Use
 * {@code -Dfuzz.frames=1000000} for a long run; {@code -Dfuzz.seed=N -Dfuzz.frames=1} replays one frame.
 */
@Tag("slow")
class FrameFuzzTest {
    private static final long FIRST = Long.getLong("fuzz.seed", 1);
    private static final int FRAMES = Integer.getInteger("fuzz.frames", 20_000);

    /** Parsing a frame may allocate a fixed multiple of the frame's size, plus this many bytes. */
    private static final long ALLOCATED_MAX = 64 << 10;

    private static final int ALLOCATED_TIMES_MAX = 200;

    private static final int[] KINDS = {
        1, 2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 13, 14, 15, 16, 17, 18, 19, 21, 22, 100, 101, 102, 103, 104, 105, 106, 107,
        -11
    };

    private int requests;
    private int refused;

    @Test
    void everyFuzzedFrameYieldsARequestOrOneRejection() {
        for (long seed = FIRST; seed < FIRST + FRAMES; seed++) {
            byte[] bytes = new FrameGenerator(new Random(seed)).frame(KINDS);
            long max = ALLOCATED_MAX + (long) ALLOCATED_TIMES_MAX * bytes.length;
            long allocated = allocatedToRead(bytes, seed);
            if (allocated > max) { // possibly due to one-time class loading
                allocated = allocatedToRead(bytes, seed);
            }
            assertThat(allocated)
                    .as("bytes allocated for one frame; -Dfuzz.seed=%s -Dfuzz.frames=1 replays it", seed)
                    .isLessThan(max);
        }
        System.out.printf("fuzz: frames=%d requests=%d refused=%d%n", FRAMES, requests, refused);
        assertThat(FRAMES < 1_000 || requests > FRAMES / 10 && refused > FRAMES / 10)
                .as("%s requests and %s refusals: both were tried", requests, refused)
                .isTrue();
    }

    private long allocatedToRead(byte[] bytes, long seed) {
        com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        try {
            readAll(bytes);
        } catch (RuntimeException | Error escaped) {
            throw new AssertionError("-Dfuzz.seed=" + seed + " -Dfuzz.frames=1 replays it", escaped);
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private void readAll(byte[] bytes) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline().addLast(FrameReaderTest.reader(channel, size -> true));
        try {
            channel.writeInbound(Unpooled.wrappedBuffer(bytes));
            for (Object in = channel.readInbound(); in != null; in = channel.readInbound()) {
                if (in instanceof ByteBuf frame) {
                    read(frame);
                }
            }
        } catch (DecoderException wrapped) {
            if (!(wrapped.getCause() instanceof MalformedFrameException)) {
                throw wrapped;
            }
            refused++;
        } catch (MalformedFrameException why) {
            assertThat(why.getMessage()).doesNotContain("\n").hasSizeLessThan(300);
            refused++;
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    /** The connection can be null, because it is not used until a response is sent. */
    @SuppressWarnings("NullAway")
    private void read(ByteBuf frame) {
        try {
            ZooKeeperRequestReader reader =
                    new ZooKeeperRequestReader(null, new Identities(InetAddress.getLoopbackAddress(), Operators.NONE));
            assertThat(reader.read(new JuteReader(frame), 0).request()).isNotNull();
            requests++;
        } finally {
            frame.release();
        }
    }
}
