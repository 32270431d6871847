package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.jspecify.annotations.Nullable;

/**
 * A member of a group.
 *
 * @param name the only one of its name
 * @param data what it says of itself; null if nothing
 * @param session which it is there for as long as it lives
 * @param joined grows with each one that joins, and tells one time of being there from another
 */
public record Member(String name, byte @Nullable [] data, SessionId session, long joined) implements WithData {
    @Override
    public String toString() {
        return "Member[name=" + name + ", data=" + ZnodeData.describe(data) + ", session=" + session + ", joined="
                + joined + "]";
    }
}
