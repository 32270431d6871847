package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.protocol.ServerReply;

/**
 * Estimates the memory that a read response holds until the client reads it. The replica charges this amount when it
 * builds the response, and the host releases the same amount after sending the response.
 */
public final class ResponseSize {
    /**
     * Responses up to this size are not charged to the response budget. The per-connection limit on outstanding
     * requests already bounds their memory.
     */
    public static final int UNCOUNTED_BYTES_MAX = 1 << 10;

    private ResponseSize() {}

    /** The bytes to charge to the response budget; 0 for most responses. */
    public static long counted(ServerReply reply) {
        long bytes = reply.readBytes();
        return bytes <= UNCOUNTED_BYTES_MAX ? 0 : bytes;
    }
}
