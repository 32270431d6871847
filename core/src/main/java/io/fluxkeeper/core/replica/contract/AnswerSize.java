package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.protocol.ServerReply;

/**
 * What answers to reads take until their clients have taken them, about. Replica and host count the same: the one when it
 * makes an answer, the other when it has sent it.
 */
public final class AnswerSize {
    /** Up to here answers are not counted: the number of a connection's requests bounds them well enough. */
    public static final int UNCOUNTED_BYTES_MAX = 1 << 10;

    private AnswerSize() {}

    /** Bytes that count towards what a client has not taken; 0 for most answers. */
    public static long counted(ServerReply reply) {
        long bytes = reply.readBytes();
        return bytes <= UNCOUNTED_BYTES_MAX ? 0 : bytes;
    }
}
