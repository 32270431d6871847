package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.server.front.Outbox;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Tells the replica how many bytes of a connection's watch items have been sent, so that the replica can produce more.
 * Items are not tracked one by one. Instead, this class subtracts the connection's unsent bytes from the item bytes not
 * yet reported. A positive result is a lower bound on the item bytes sent. Confined to the connection's event loop.
 */
final class SentItemsReporter {
    /**
     * The minimum number of sent bytes that is worth reporting to the replica. Delaying smaller reports cannot stall a
     * stream, because the replica lets each connection have twice this many unreported bytes.
     */
    private static final int REPORT_BYTES_MIN = ItemSize.ALLOWANCE_BYTES / 2;

    /**
     * The interval at which a connection with unsent items is checked for progress. Polling is needed because Netty
     * does not signal progress within a partly written frame.
     */
    private static final long POLL_MILLIS = 250;

    /** The minimum number of bytes that a client must read to count as making progress. */
    private static final int PROGRESS_BYTES_MIN = 32 << 10;

    private static final int STALLED_POLLS = 4;

    private final Channel channel;
    private final UnsentBytes unsent;
    private final Outbox outbox;
    private final LongConsumer report;

    /** The total {@link ItemSize} of the items that have not yet been reported to the replica as sent. */
    private long outstanding;

    /** Whether items may still be in the pipeline's buffer, where {@link UnsentBytes} does not see them. */
    private boolean flushDue;

    private boolean polling;
    private long sentAtLastProgress;
    private int pollsWithoutProgress;

    /**
     * Creates the reporter of one connection.
     *
     * @param report receives the number of item bytes that have been sent. A value of 0 means that the client is still
     *     reading, but too few item bytes have been sent to report
     */
    SentItemsReporter(Channel channel, UnsentBytes unsent, Outbox outbox, LongConsumer report) {
        this.channel = channel;
        this.unsent = unsent;
        this.outbox = outbox;
        this.report = report;
    }

    /**
     * Adds {@code bytes} to the unreported item bytes, and runs {@code send}, which encodes or drops those items. Call
     * this from an outbox task.
     */
    void track(long bytes, Runnable send) {
        outstanding += bytes;
        flushDue = isWaiting();
        try {
            send.run();
        } finally {
            if (flushDue) {
                outbox.flushLater(this::flushed); // runs after the flush that the pipeline has just scheduled
            }
        }
    }

    private void flushed() {
        if (flushDue) {
            flushDue = false;
            update(unsent.unsent());
            if (isWaiting() && !polling) {
                sentAtLastProgress = unsent.sent();
                pollLater();
            }
        }
    }

    /**
     * Whether enough bytes of watch items are outstanding that the replica must be notified when they have been sent.
     */
    boolean isWaiting() {
        return outstanding >= REPORT_BYTES_MIN;
    }

    /** Whether the client has not been reading for a second or more. */
    boolean isStalled() {
        return isWaiting() && pollsWithoutProgress >= STALLED_POLLS;
    }

    void update(long unsentBytes) {
        long sent = outstanding - unsentBytes;
        if (sent >= REPORT_BYTES_MIN && !flushDue) {
            outstanding = unsentBytes;
            pollsWithoutProgress = 0;
            report.accept(sent);
        }
    }

    private void pollLater() {
        polling = true;
        Future<?> unused = channel.eventLoop().schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        polling = false;
        update(unsent.unsent());
        if (!isWaiting() || !channel.isActive()) {
            return;
        }
        long sent = unsent.sent();
        if (sent - sentAtLastProgress >= PROGRESS_BYTES_MIN) {
            sentAtLastProgress = sent;
            pollsWithoutProgress = 0;
            report.accept(0);
        } else {
            pollsWithoutProgress++;
        }
        pollLater();
    }
}
