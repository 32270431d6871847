package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class TimeSlicedReadsTest {
    private long now;
    private final RecvByteBufAllocator.ExtendedHandle handle = new TimeSlicedReads(() -> now).newHandle();

    /**
     * Runs one read cycle of a connection that always has more data.
     *
     * @return the number of bytes read
     */
    private int turn(long nanosPerByte) {
        handle.reset(new EmbeddedChannel().config());
        int total = 0;
        do {
            int bytes = handle.guess();
            handle.attemptedBytesRead(bytes);
            handle.lastBytesRead(bytes);
            handle.incMessagesRead(1);
            now += bytes * nanosPerByte;
            total += bytes;
        } while (handle.continueReading(() -> true));
        handle.readComplete();
        return total;
    }

    @Test
    void aConnectionWithCostlyRequestsIsReadInSmallPiecesUntilTheyAreCheapAgain() {
        assertThat(turn(1)).isGreaterThan(500_000);

        assertThat(turn(5_000)).as("the first costly read ends the turn").isEqualTo(65_536);
        assertThat(turn(5_000)).isEqualTo(TimeSlicedReads.SLICE_NANOS / 5_000);
        turn(1_000_000);
        assertThat(turn(1_000_000)).isEqualTo(TimeSlicedReads.READ_BYTES_MIN);

        assertThat(turn(1)).isGreaterThan(500_000);
    }
}
