package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.jspecify.annotations.Nullable;

/**
 * A member of a group.
 *
 * @param name unique within the group
 * @param data the data that the member publishes, or null
 * @param session the session that owns the member's znode
 * @param joined the czxid of that znode. A member that leaves and rejoins under the same name gets a higher value
 */
public record Member(String name, byte @Nullable [] data, SessionId session, long joined) implements WithData {
    @Override
    public String toString() {
        return "Member[name=" + name + ", data=" + ZnodeData.describe(data) + ", session=" + session + ", joined="
                + joined + "]";
    }
}
