package io.fluxkeeper.core.state;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;

/**
 * Executes the reads of one request and limits the total size of their results. The limit also bounds the work that one
 * request can cause.
 */
public final class ReadAllowance {
    /** A result up to this size is always returned, because the error that would replace it is no smaller. */
    private static final int ALWAYS_RETURNED_BYTES = 128;

    private final StateMachine state;
    private final List<Identity> identities;
    private final int bytesMax;
    private int left;

    /**
     * The size limit for the next listing. A listing must be scanned up to this limit before it can be rejected as too
     * large. Each rejection therefore halves the limit, so that all rejected listings together scan at most twice
     * {@link #bytesMax}.
     */
    private int listingBytesMax;

    /** @param identities the identities of the client */
    public ReadAllowance(StateMachine state, int bytesMax, List<Identity> identities) {
        this.state = state;
        this.identities = identities;
        this.bytesMax = bytesMax;
        this.left = bytesMax;
        this.listingBytesMax = bytesMax;
    }

    /** Returns the read's result, or {@code REPLY_TOO_LARGE} if the result exceeds the remaining allowance. */
    public ServerReply read(ClientRequest.ReadRequest request) {
        boolean listing = request instanceof ClientRequest.Children;
        ServerReply reply = state.read(request, listing ? Math.min(left, listingBytesMax) : left, identities);
        if (listing && reply instanceof ServerReply.Refused refused && refused.code() == ErrorCode.REPLY_TOO_LARGE) {
            listingBytesMax /= 2;
        }
        long bytes = reply.readBytes();
        // The read above can exceed its limit, because an ACL and the first name of a listing are always returned. So
        // check the size again here, unless no earlier result has used any of the allowance.
        if (left < bytesMax && bytes > Math.max(left, ALWAYS_RETURNED_BYTES)) {
            return ServerReply.Refused.of(
                    state.applied(),
                    ErrorCode.REPLY_TOO_LARGE,
                    "the results of these reads exceed " + bytesMax + " bytes; send fewer reads in one request");
        }
        left = (int) Math.max(0, left - bytes);
        return reply;
    }
}
