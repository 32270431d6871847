package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.watch.ZooKeeperWatches;
import io.fluxkeeper.core.znode.Acl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory that a pending request holds. Its wire size is only part of that: a list decodes to about ten
 * times its size, and each write is logged with all identities of its client.
 */
public final class RequestCost {
    /** The memory of the objects that carry a request to the replica and back. */
    private static final int REQUEST_BYTES = 256;

    /** The memory of a decoded operation, condition, read or ACL entry. */
    private static final int ENTRY_BYTES = 128;

    private static final int STRING_BYTES = 48;

    /**
     * The memory charged for a request to list clients. The whole page of clients is built at once, and stays in memory
     * until the client has read it.
     */
    private static final int CLIENT_PAGE_BYTES = 256 << 10;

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
        if (request instanceof ClientRequest.GetData || request instanceof ClientRequest.SetData) {
            return 0;
        } else if (request instanceof ClientRequest.Create create) {
            return ofAcl(create.acl(), identityBytes);
        } else if (request instanceof ClientRequest.SetAcl set) {
            return ofAcl(set.acl(), identityBytes);
        } else if (request instanceof ClientRequest.Multi multi) {
            return ofOperations(multi.operations(), identityBytes);
        } else if (request instanceof ClientRequest.When when) {
            return when.when().size() * ENTRY_BYTES
                    + ofOperations(when.then(), identityBytes)
                    + ofOperations(when.otherwise(), identityBytes);
        } else if (request instanceof ClientRequest.MultiRead reads) {
            return reads.reads().size() * ENTRY_BYTES;
        }
        return request instanceof ClientRequest.ListClients ? CLIENT_PAGE_BYTES : 0;
    }

    /**
     * Returns the memory of a ZooKeeper request's decoded lists, which is charged in addition to {@link #base}.
     *
     * @param entries the number of operations in a multi. They take memory even if the multi is rejected, because the
     *     response must list every operation
     */
    public static long decoded(FifoRequest request, int entries) {
        long bytes = (long) entries * ENTRY_BYTES;
        if (request instanceof FifoRequest.Write write) {
            for (int i = 0; i < write.operations().size(); i++) {
                // No identity bytes are added, because the ACL's auth entries have already been expanded.
                bytes += ofAcl(write.operations().get(i).newAcl(), 0);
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

    private static int ofOperations(List<Operation> operations, int identityBytes) {
        int bytes = operations.size() * ENTRY_BYTES;
        for (Operation operation : operations) {
            bytes += ofAcl(operation.newAcl(), identityBytes);
            bytes += operation instanceof RecipeOperation.Leave leave
                    ? leave.keep().size() * ENTRY_BYTES
                    : 0;
        }
        return bytes;
    }

    /**
     * The memory of an ACL. An {@code auth} entry expands to all of the client's identities, so the size of those
     * identities is added, capped at the size limit of an ACL.
     */
    private static int ofAcl(@Nullable List<Acl> acl, int identityBytes) {
        if (acl == null) {
            return 0;
        }
        int bytes = Math.min(identityBytes, 2 * Operation.ACL_CHARACTERS_MAX);
        for (Acl entry : acl) {
            bytes += ENTRY_BYTES + entry.identity().id().length();
        }
        return bytes;
    }
}
