package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.request.DecodedCost;
import io.fluxkeeper.core.replica.request.RequestKinds;
import io.fluxkeeper.core.watch.ZooKeeperWatches;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory that a pending request holds. Its wire size is only part of that: a list decodes to about ten
 * times its size, and each write is logged with all identities of its client.
 */
public final class RequestCost {
    /** The memory of the objects that carry a request to the replica and back. */
    private static final int REQUEST_BYTES = 256;

    private static final int STRING_BYTES = 48;

    private RequestCost() {}

    /**
     * The memory of any pending request, excluding its decoded lists.
     *
     * @param identityBytes from {@link Admission.Ticket#identityBytes}
     */
    public static int base(int wireBytes, int identityBytes) {
        return REQUEST_BYTES + wireBytes + identityBytes;
    }

    /**
     * Returns the memory of a request's decoded lists, which is charged in addition to {@link #base}.
     *
     * @param request null if it could not be decoded
     */
    public static int decoded(@Nullable ClientRequest request, int identityBytes) {
        return request == null ? 0 : RequestKinds.of(request).cost().bytes(request, identityBytes);
    }

    /**
     * Returns the memory of a ZooKeeper request's decoded lists, which is charged in addition to {@link #base}.
     *
     * @param entries the number of operations in a multi. They take memory even if the multi is rejected, because the
     *     response must list every operation
     */
    public static long decoded(FifoRequest request, int entries) {
        long bytes = (long) entries * DecodedCost.ENTRY_BYTES;
        if (request instanceof FifoRequest.Write write) {
            for (int i = 0; i < write.operations().size(); i++) {
                // No identity bytes are added, because the ACL's auth entries have already been expanded.
                bytes += DecodedCost.ofAcl(write.operations().get(i).newAcl(), 0);
            }
        } else if (request instanceof FifoRequest.Restore restore) {
            ZooKeeperWatches.RestoredWatches paths = restore.watched();
            long count = (long) paths.data().size()
                    + paths.absent().size()
                    + paths.children().size()
                    + paths.persistent().size()
                    + paths.recursive().size();
            bytes += count * STRING_BYTES;
        }
        return bytes;
    }
}
