package io.fluxkeeper.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.front.PartialFrameBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests, in virtual time, how large frames wait for memory. */
class WaitingFramesTest {
    private static final int BUDGET = 4 << 20;
    private static final int FRAME = 500_000;
    private static final int READ = 2_000;

    private final PartialFrameBudget budget = new PartialFrameBudget(BUDGET);
    private final List<Sender> senders = new ArrayList<>();

    private final class Sender implements FrameReader.Gate {
        final EmbeddedChannel channel = new EmbeddedChannel();
        final FrameReader reader =
                new FrameReader(0xfffff, this, budget.new FrameAccount(channel, why -> closed = why));
        final ByteBuf unsent = Unpooled.buffer();
        String closed = "";
        boolean admitted = true;
        boolean unreadResponses;
        int readsPerTick = Integer.MAX_VALUE;
        int readsLeft;

        /** Whether the bytes that are sent during a pause can be read at once after it. */
        boolean buffersInSocket;

        Sender(int length, int sent) {
            channel.freezeTime();
            channel.pipeline().addLast(reader);
            unsent.writeInt(length).writeZero(sent);
            senders.add(this);
        }

        boolean read() {
            channel.runPendingTasks();
            boolean reads = unsent.isReadable() && channel.config().isAutoRead() && readsLeft > 0;
            if (reads) {
                readsLeft--;
                channel.writeInbound(unsent.readBytes(Math.min(READ, unsent.readableBytes())));
            }
            return reads;
        }

        boolean isDelivered() {
            return !channel.inboundMessages().isEmpty();
        }

        @Override
        public boolean admits(ByteBuf in, int offset, int bytes) {
            return admitted;
        }

        @Override
        public boolean hasUnreadResponses() {
            return unreadResponses;
        }

        @Override
        public void onEndOfInput() {}
    }

    private List<Sender> senders(int count, int sent) {
        return Stream.generate(() -> new Sender(FRAME, sent)).limit(count).toList();
    }

    /** Lets the senders take turns, in ticks of a tenth of a second. */
    private void run(int seconds) {
        run(10 * seconds, () -> {});
    }

    private void run(int ticks, Runnable beforeEachTick) {
        for (int tick = 0; tick < ticks; tick++) {
            beforeEachTick.run();
            senders.forEach(
                    sender -> sender.readsLeft = sender.readsPerTick + (sender.buffersInSocket ? sender.readsLeft : 0));
            for (boolean busy = true; busy; ) {
                busy = false;
                for (Sender sender : senders) {
                    busy |= sender.read();
                }
                assertThat(budget.counted()).isLessThanOrEqualTo(BUDGET);
            }
            senders.forEach(sender -> sender.channel.advanceTimeBy(100, TimeUnit.MILLISECONDS));
        }
    }

    @AfterEach
    void allMemoryReturns() {
        senders.forEach(sender -> sender.channel.finishAndReleaseAll());
        assertThat(budget.counted()).isZero();
    }

    @Test
    void framesThatDoNotFitTogetherAllArrive() {
        List<Sender> writers = senders(30, FRAME);
        run(1);
        assertThat(writers).allMatch(writer -> writer.isDelivered() && writer.closed.isEmpty());
    }

    @Test
    void announcedFramesDelayNobodyAndMayTakeTheirTime() {
        List<Sender> idle = senders(200, 0);
        run(5);
        Sender writer = new Sender(FRAME, FRAME);
        run(1);
        assertThat(writer.isDelivered()).isTrue();
        assertThat(idle).allMatch(sender -> sender.closed.isEmpty());
    }

    @Test
    void aBacklogOfStalledSendersDoesNotStarveALaterOne() {
        List<Sender> stalled = senders(40, FRAME - 1);
        run(1);
        Sender small = new Sender(5_000, 5_000);
        Sender large = new Sender(FRAME, FRAME);
        run(1);
        assertThat(small.isDelivered()).isTrue();
        run(3);
        assertThat(large.isDelivered()).isTrue();
        assertThat(stalled).anyMatch(sender -> sender.closed.contains("oldest of the slow ones"));
    }

    @Test
    void manyLaterSendersPassABacklogOfStalledOnesTogether() {
        senders(40, FRAME - 1);
        run(1);
        List<Sender> writers = senders(10, FRAME);
        run(3);
        assertThat(writers).allMatch(Sender::isDelivered);
    }

    @Test
    void smallerFramesDoNotWaitForSlowSendersOfLargerOnes() {
        List<Sender> slow = senders(12, FRAME);
        slow.forEach(sender -> sender.readsPerTick = 2);
        run(4);
        List<Sender> writers =
                Stream.generate(() -> new Sender(20_000, 20_000)).limit(30).toList();
        run(1);
        assertThat(writers).allMatch(Sender::isDelivered);
        assertThat(slow).noneMatch(Sender::isDelivered);
        run(90);
        assertThat(slow).allMatch(Sender::isDelivered);
    }

    @Test
    void aTrickleCountsAsAStall() {
        senders(4, 300_000);
        run(1);
        senders.forEach(sender -> {
            sender.unsent.writeZero(FRAME - 300_000);
            sender.readsPerTick = 1;
        });
        Sender writer = new Sender(FRAME, FRAME);
        run(4);
        assertThat(writer.isDelivered()).isTrue();
    }

    @Test
    void framesThatThePeerHoldsBackAreNotStalledUnlessTheirClientDoesNotRead() {
        List<Sender> writers = senders(10, FRAME);
        writers.forEach(writer -> writer.admitted = false);
        run(10);
        assertThat(writers).allMatch(writer -> writer.closed.isEmpty());

        writers.forEach(writer -> writer.unreadResponses = true);
        run(3);
        assertThat(writers).anyMatch(writer -> writer.closed.contains("oldest of the slow ones"));
    }

    /** Starts a sender of a whole frame, which sends its first bytes at once and the rest at this pace. */
    private Sender slowSender(int burstBytes, int readsPerTick) {
        Sender sender = new Sender(FRAME, FRAME);
        sender.readsPerTick = readsPerTick;
        sender.readsLeft = burstBytes / READ;
        sender.buffersInSocket = true;
        return sender;
    }

    @ParameterizedTest(name = "{0} senders at once and {1} a second, with bursts of {2} bytes and {3} reads per tick")
    @CsvSource({
        "0, 10, 0, 4",
        "0, 40, 0, 4",
        "0, 100, 0, 1",
        "0, 10, 100000, 4",
        "0, 10, 100000, 0",
        "0, 10, 0, 8",
        "60, 10, 0, 4",
        "200, 20, 0, 1",
        "14, 10, 70000, 1"
    })
    void slowSendersThatKeepArrivingDoNotDelayAFastOne(int atOnce, int perSecond, int burstBytes, int readsPerTick) {
        IntStream.range(0, atOnce).forEach(each -> slowSender(burstBytes, readsPerTick));
        Runnable arrivals = () -> {
            senders.removeIf(sender -> !sender.closed.isEmpty() && !sender.channel.finishAndReleaseAll());
            IntStream.range(0, perSecond / 10).forEach(each -> slowSender(burstBytes, readsPerTick));
        };
        for (int round = 0; round < 5; round++) {
            run(20, arrivals);
            Sender fast = new Sender(FRAME, FRAME);
            run(8, arrivals);

            assertThat(fast.isDelivered()).as("round %d", round).isTrue();
        }
    }

    @Test
    void sendersThatAreJustFastEnoughDoNotShutOutFasterOnes() {
        List<Sender> crowd =
                IntStream.range(0, 30).mapToObj(_ -> new Sender(FRAME, FRAME)).toList();
        crowd.forEach(sender -> sender.readsPerTick = 20);
        Runnable nextFrames = () -> crowd.stream()
                .filter(sender -> !sender.unsent.isReadable())
                .forEach(sender -> {
                    sender.channel.releaseInbound();
                    sender.unsent.clear().writeInt(FRAME).writeZero(FRAME);
                });
        run(300, nextFrames);

        List<Sender> fast = senders(6, FRAME);
        run(30, nextFrames);

        assertThat(fast).allMatch(Sender::isDelivered);
    }

    @Test
    void aFastSenderThatPausesOnceDoesNotQueueBehindSlowOnes() {
        IntStream.range(0, 20).forEach(each -> slowSender(0, 4));
        run(2);
        Sender fast = new Sender(FRAME, 20_000);
        run(1);

        fast.unsent.writeZero(FRAME - 20_000);
        run(1, () -> {});

        assertThat(fast.isDelivered()).isTrue();
    }

    @Test
    void slowSendersWaitForEachOtherAndOneThatStallsGivesWay() {
        List<Sender> slow =
                IntStream.range(0, 20).mapToObj(each -> slowSender(0, 4)).toList();
        Sender trickle = slowSender(0, 1);

        run(80);

        assertThat(slow).allMatch(Sender::isDelivered);
        assertThat(trickle.closed).contains("stalled");
    }
}
