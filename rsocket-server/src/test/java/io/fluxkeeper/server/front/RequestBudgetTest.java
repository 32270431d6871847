package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.memory.FairShare;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The rules by which connections share {@link RequestBudget}. */
class RequestBudgetTest {
    private static final int MAX = 8 << 20;

    private long nanos;
    private final RequestBudget budget = new RequestBudget(MAX, () -> nanos);
    private final UnreadResponses unread = new UnreadResponses(Long.MAX_VALUE);

    private RequestBudget.ConnectionShare connect() {
        return budget.open(OutputMeter.install(new EmbeddedChannel(), 0, unread));
    }

    private static void fill(RequestBudget.ConnectionShare connection, int cost) {
        boolean taken = true;
        while (taken) {
            taken = connection.tryAcquire(cost, false);
        }
    }

    @Test
    void oneConnectionLeavesRoomForTheLargestRequestOfAnother() {
        fill(connect(), 300);

        assertThat(connect().tryAcquire(ClientLimits.DEFAULT.requestBytesMax(), false))
                .isTrue();
    }

    @Test
    void anyNumberOfConnectionsLeavesRoomForOneSmallRequest() {
        for (int i = 0; i < 3_000; i++) {
            fill(connect(), 300);
        }

        assertThat(budget.counted()).isBetween(FairShare.unreserved(MAX), (long) MAX);
        assertThat(connect().tryAcquire(RequestBudget.ALLOWANCE_BYTES, false)).isTrue();
    }

    @Test
    void oneOversizedRequestAtATimeIsAdmittedAlongsideSmallOnes() {
        assertThat(connect().tryAcquire(100_000, false)).isTrue();

        assertThat(connect().tryAcquire(2L * MAX, false)).isTrue();

        assertThat(connect().tryAcquire(2L * MAX, false)).isFalse();
        assertThat(connect().tryAcquire(100_000, false)).isTrue();
    }

    @Test
    void aClosedConnectionIsChargedUntilTheReplicaHasDroppedItsRequests() {
        RequestBudget.ConnectionShare connection = connect();
        connection.tryAcquire(1 << 20, false);

        Runnable dropped = connection.close();

        assertThat(budget.counted()).isPositive();
        dropped.run();
        assertThat(budget.counted()).isZero();
    }

    @Test
    void budgetIsFullyReleasedInAnyCompletionOrder() {
        record Request(int cost, boolean outlives) {}
        SplittableRandom random = new SplittableRandom(49);
        for (int round = 0; round < 200; round++) {
            RequestBudget.ConnectionShare connection = connect();
            List<Request> pending = new ArrayList<>();
            for (int step = 0; step < 100; step++) {
                Request request = new Request(random.nextInt(1 << random.nextInt(8, 25)), random.nextBoolean());
                if (random.nextInt(3) == 0 && !pending.isEmpty()) {
                    Request done = pending.remove(random.nextInt(pending.size()));
                    connection.release(done.cost(), done.outlives());
                } else if (connection.tryAcquire(request.cost(), request.outlives())) {
                    pending.add(request);
                }
                assertThat(budget.counted()).isBetween(0L, (long) MAX);
            }
            connection.close().run();
            pending.forEach(done -> connection.release(done.cost(), done.outlives()));
            assertThat(budget.counted()).isZero();
        }
    }

    @Test
    void nonReadingConnectionIsClosedAfterStarvingOthersOfBudget() {
        EmbeddedChannel jammed = new EmbeddedChannel() {
            @Override
            protected void doWrite(ChannelOutboundBuffer waiting) {}
        };
        jammed.freezeTime();
        fill(budget.open(OutputMeter.install(jammed, 0, unread)), 300);
        ChannelFuture _ = jammed.writeAndFlush(Unpooled.wrappedBuffer(new byte[100]));
        fill(connect(), 300);
        RequestBudget.ConnectionShare victim = connect();

        for (long millis = 0; millis <= RequestBudget.STALL.toMillis(); millis += OutputMeter.SAMPLE_MILLIS) {
            assertThat(jammed.isOpen()).isTrue();
            assertThat(victim.tryAcquire(2 << 20, false)).isFalse();
            jammed.advanceTimeBy(OutputMeter.SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
            jammed.runPendingTasks();
            nanos += TimeUnit.MILLISECONDS.toNanos(OutputMeter.SAMPLE_MILLIS);
        }

        assertThat(jammed.isOpen()).isFalse();
        assertThat(unread.evictions()).isOne();
    }
}
