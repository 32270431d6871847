package io.fluxkeeper.client;

import io.fluxkeeper.core.znode.Acl;
import java.util.List;

/**
 * A znode's access control list.
 *
 * @param entries the ACL entries; a single {@link Acl#OPEN} entry if access is unrestricted
 * @param version the ACL version, for conditional changes
 */
public record ZnodeAcl(List<Acl> entries, int version) {
    public ZnodeAcl {
        entries = List.copyOf(entries);
    }
}
