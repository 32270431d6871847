package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One version of a znode, in the result of {@code subtree.past}.
 *
 * @param stat its {@code cversion}, {@code numChildren} and {@code pzxid} are those that the znode had when this version
 *     was replaced, because a change among the children makes no new version
 * @param data the requested range of the data; null if the data is null or was not requested
 * @param acl null means open to all. Password digests are masked unless {@link PastEntry#admin} is true
 * @param ttlMillis null if the znode has no TTL
 * @param sequence the highest number that the znode's counter of sequential children has reached
 */
public record PastZnode(
        Stat stat,
        byte @Nullable [] data,
        @Nullable List<Acl> acl,
        boolean container,
        @Nullable Long ttlMillis,
        int sequence)
        implements WithData {
    @JsonIgnore
    public boolean isEphemeral() {
        return stat.ephemeralOwner().value() != 0;
    }

    /** Whether both are persistent, ephemeral or containers, or have the same TTL. */
    public boolean hasKindOf(PastZnode other) {
        return container == other.container
                && Objects.equals(ttlMillis, other.ttlMillis)
                && isEphemeral() == other.isEphemeral();
    }

    public PastZnode withData(byte @Nullable [] other) {
        return new PastZnode(stat, other, acl, container, ttlMillis, sequence);
    }

    @Override
    public String toString() {
        return "PastZnode[stat=" + stat + ", data=" + ZnodeData.describe(data) + ", acl=" + acl + ", container="
                + container + ", ttlMillis=" + ttlMillis + ", sequence=" + sequence + "]";
    }
}
