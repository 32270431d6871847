package io.fluxkeeper.core.replica.request;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationKind;
import io.fluxkeeper.core.znode.Acl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates the memory that a pending request holds beyond its wire size. */
public final class DecodedCost {
    /** The memory of a decoded operation, condition, read or ACL entry. */
    public static final int ENTRY_BYTES = 128;

    /**
     * The memory charged for a request to list clients or their load. The whole page of clients is built at once, and stays in memory
     * until the client has read it.
     */
    private static final int CLIENT_PAGE_BYTES = 256 << 10;

    private DecodedCost() {}

    static int none(ClientRequest request, int identityBytes) {
        return 0;
    }

    static int ofCreate(ClientRequest.Create request, int identityBytes) {
        return ofAcl(request.acl(), identityBytes);
    }

    static int ofSetAcl(ClientRequest.SetAcl request, int identityBytes) {
        return ofAcl(request.acl(), identityBytes);
    }

    static int ofCheckAcl(ClientRequest.CheckAcl request, int identityBytes) {
        return ofAcl(request.acl(), identityBytes);
    }

    static int ofMulti(ClientRequest.Multi request, int identityBytes) {
        return ofOperations(request.operations(), identityBytes);
    }

    static int ofWhen(ClientRequest.When request, int identityBytes) {
        return request.when().size() * ENTRY_BYTES
                + ofOperations(request.then(), identityBytes)
                + ofOperations(request.otherwise(), identityBytes);
    }

    static int ofMultiRead(ClientRequest.MultiRead request, int identityBytes) {
        return request.reads().size() * ENTRY_BYTES;
    }

    static int ofListClients(ClientRequest.ListClients request, int identityBytes) {
        return CLIENT_PAGE_BYTES;
    }

    static int ofMeasureLoad(ClientRequest.MeasureLoad request, int identityBytes) {
        return CLIENT_PAGE_BYTES;
    }

    static int ofRelay(ClientRequest.Relay request, int identityBytes) {
        ClientRequest relayed = request.relayed();
        return relayed instanceof ClientRequest.ListClients || relayed instanceof ClientRequest.MeasureLoad
                ? CLIENT_PAGE_BYTES
                : 0;
    }

    private static int ofOperations(List<Operation> operations, int identityBytes) {
        int bytes = 0;
        for (Operation operation : operations) {
            bytes += ofAcl(operation.newAcl(), identityBytes);
            bytes += OperationKind.decodedEntries(operation) * ENTRY_BYTES;
        }
        return bytes;
    }

    /**
     * The memory of an ACL. An {@code auth} entry expands to all of the client's identities, so the size of those
     * identities is added, capped at the size limit of an ACL.
     */
    public static int ofAcl(@Nullable List<Acl> acl, int identityBytes) {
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
