package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.server.front.Outbox;
import io.fluxkeeper.server.front.OutputMeter;
import java.util.function.LongConsumer;

/**
 * Tells the replica how many bytes of a connection's watch items have been sent, so that the replica can produce more.
 * Items are not tracked one by one. Instead, this class subtracts the connection's unsent bytes from the item bytes not
 * yet reported. A positive result is a lower bound on the item bytes sent. Confined to the connection's event loop.
 */
final class SentItemsReporter implements OutputMeter.Listener {
    /**
     * The minimum number of sent bytes that is worth reporting to the replica. Delaying smaller reports cannot stall a
     * stream, because the replica lets each connection have twice this many unreported bytes.
     */
    private static final int REPORT_BYTES_MIN = ItemSize.ALLOWANCE_BYTES / 2;

    private final OutputMeter meter;
    private final Outbox outbox;
    private final LongConsumer report;

    /** The total {@link ItemSize} of the items that have not yet been reported to the replica as sent. */
    private long outstanding;

    /** Whether items may still be in the pipeline's buffer, where {@link UnsentBytes} does not see them. */
    private boolean flushDue;

    /**
     * Creates the reporter of one connection.
     *
     * @param report receives the number of item bytes that have been sent. A value of 0 means that the client is still
     *     reading, but too few item bytes have been sent to report
     */
    SentItemsReporter(OutputMeter meter, Outbox outbox, LongConsumer report) {
        this.meter = meter;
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
            update(meter.backlog());
        }
    }

    /**
     * Whether enough bytes of watch items are outstanding that the replica must be notified when they have been sent.
     */
    boolean isWaiting() {
        return outstanding >= REPORT_BYTES_MIN;
    }

    void update(long unsentBytes) {
        long sent = outstanding - unsentBytes;
        if (sent >= REPORT_BYTES_MIN && !flushDue) {
            outstanding = unsentBytes;
            report.accept(sent);
        }
    }

    @Override
    public void sampled(boolean progressed) {
        update(meter.backlog());
        if (progressed && isWaiting()) {
            report.accept(0);
        }
    }
}
