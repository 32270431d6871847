package io.fluxkeeper.server.loop;

/**
 * The capacities and quotas of the {@link Mailbox}'s queues (lanes). The internal lane is unbounded, because
 * completions must not be lost; it grows only with the work in flight in the journal and the store. The log lane is
 * limited by the links' flow control.
 *
 * @param liveInputsMax the capacity of the live lane, which holds pings, votes and forwarded requests; on overflow, the
 *     sending link is closed
 * @param clientInputsMax the capacity of the clients' lane; on overflow, requests get {@code TOO_BUSY}
 * @param batchInputsMax the number of inputs after which a batch ends; a batch with a tick may handle more (see
 *     {@link ReplicaMailbox})
 * @param laneQuota the number of inputs handled from one lane before the next lane is served
 */
public record MailboxBounds(int liveInputsMax, int clientInputsMax, int batchInputsMax, int laneQuota) {
    public static final MailboxBounds DEFAULT = new MailboxBounds(10_000, 10_000, 4_096, 256);

    public MailboxBounds {
        requirePositive(liveInputsMax, "liveInputsMax");
        requirePositive(clientInputsMax, "clientInputsMax");
        requirePositive(batchInputsMax, "drainInputsMax");
        requirePositive(laneQuota, "laneQuota");
    }

    private static void requirePositive(int value, String name) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " must be at least 1, not " + value);
        }
    }
}
