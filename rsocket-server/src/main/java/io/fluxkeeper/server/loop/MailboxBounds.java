package io.fluxkeeper.server.loop;

/**
 * The capacities and quotas of the mailbox's lanes. The internal lane is unbounded because completions must not be
 * lost; the work in flight in the journal and the store limits it. The log lane is limited by the credit of the links.
 *
 * @param liveInputsMax the capacity of the live lane; on overflow, the sending link is closed
 * @param clientInputsMax the capacity of the clients' lane; on overflow, requests get {@code TOO_BUSY}
 * @param batchInputsMax the inputs handled per batch before its effects are performed, unless a tick needs more (see
 *     ReplicaMailbox)
 * @param laneQuota the inputs handled from one lane before the next lane is served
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
