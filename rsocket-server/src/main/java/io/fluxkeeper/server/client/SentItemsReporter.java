package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.server.front.Outbox;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Tells the replica how many bytes of a connection's watch items have been sent, so that the replica can produce more.
 * Items are not tracked one by one. Instead, this class compares the item bytes that it has not reported yet with the
 * connection's unsent bytes. If the item bytes are larger, at least the difference must have been sent. Confined to the
 * connection's event loop.
 */
final class SentItemsReporter {
    /**
     * Sent bytes are reported to the replica only once they add up to this amount. Waiting cannot stall a stream,
     * because the replica allows every connection twice this amount of unreported bytes.
     */
    private static final int REPORT_BYTES_MIN = ItemSize.ALLOWANCE_BYTES / 2;

    /** Netty does not signal the progress of a partly written frame, so a backlog is polled. */
    private static final long POLL_MILLIS = 250;

    /** A client that reads fewer bytes than this is not considered to be making progress. */
    private static final int PROGRESS_BYTES_MIN = 32 << 10;

    private static final int STALLED_POLLS = 4;

    private final Channel channel;
    private final UnsentBytes unsent;
    private final Outbox outbox;
    private final LongConsumer report;

    /** The {@link ItemSize} of the items that have not been reported. */
    private long outstanding;

    /** Whether items may still be in the pipeline's buffer, where {@link UnsentBytes} does not see them. */
    private boolean flushDue;

    private boolean polling;
    private long sentAtLastProgress;
    private int pollsWithoutProgress;

    /**
     * Creates the reporter of one connection.
     *
     * @param report receives the item bytes that have been sent, or 0 if the client is reading but no credit is due yet
     */
    SentItemsReporter(Channel channel, UnsentBytes unsent, Outbox outbox, LongConsumer report) {
        this.channel = channel;
        this.unsent = unsent;
        this.outbox = outbox;
        this.report = report;
    }

    /** Runs a task that encodes or drops items of the given size. Call from an outbox task. */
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

    /** Whether enough item bytes are outstanding that a report to the replica will be due once they are sent. */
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
