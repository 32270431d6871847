package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One parsed line of an exported file.
 *
 * @param acl null for none: a new znode then inherits its parent's ACL, and an existing znode keeps its own
 * @param existingAcl the ACL of the znode that the line overwrites; null if there is none
 */
record ImportedLine(
        String path,
        byte @Nullable [] data,
        @Nullable List<Acl> acl,
        int sequence,
        boolean container,
        @Nullable Long ttlMillis,
        @Nullable List<Acl> existingAcl) {
    boolean isRoot() {
        return path.equals("/");
    }

    ImportedLine withAcl(@Nullable List<Acl> other, @Nullable List<Acl> existing) {
        return new ImportedLine(path, data, other, sequence, container, ttlMillis, existing);
    }

    /** Returns the ACL to set on an existing znode; null if it stays, so that overwriting data needs no ADMIN permission. */
    @Nullable AclText changedAcl() {
        return acl == null || acl.equals(existingAcl) ? null : new AclText(acl);
    }

    CreateSpec spec() {
        return CreateSpec.of(path)
                .data(data)
                .acl(acl)
                .mode(container ? CreateMode.CONTAINER : CreateMode.PERSISTENT)
                .timeToLive(ttlMillis == null ? null : Duration.ofMillis(ttlMillis))
                .withParents();
    }
}
