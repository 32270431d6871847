package io.fluxkeeper.client;

import io.fluxkeeper.core.znode.Acl;
import java.util.List;

/**
 * Who may do what with a znode, as it was read.
 *
 * @param entries {@link Acl#OPEN} alone where everybody may do everything
 * @param version of the list, for a change that must not overwrite somebody else's
 */
public record ZnodeAcl(List<Acl> entries, int version) {
    public ZnodeAcl {
        entries = List.copyOf(entries);
    }
}
