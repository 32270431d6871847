package io.fluxkeeper.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodeData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A znode's current and past values. A past value is included only if the change log still holds it and the client had
 * permission to read it.
 *
 * @param revisions newest first
 * @param next the zxid at which to continue for older revisions; null if there are none
 * @param keptFrom the oldest transaction that the history covers; the current value is included even if it was written
 *     earlier
 */
public record ZnodeHistory(
        List<Revision> revisions, @Nullable Zxid next, Zxid keptFrom) {
    /** The maximum length of a {@link Revision#preview}. */
    public static final int PREVIEW_BYTES_MAX = 4 << 10;

    public ZnodeHistory {
        revisions = List.copyOf(revisions);
    }

    /**
     * The znode's state after one transaction. As in a watch, an ACL change that revokes this client's read access
     * appears as a delete, and one that grants access appears as a create.
     *
     * @param stat null for a delete
     * @param preview the start of the data, or null if there is none; {@link ZnodeHandle#getAt} reads all of it
     */
    public record Revision(
            Zxid zxid, EventType type, @Nullable Stat stat, byte @Nullable [] preview) {
        /** Whether the preview is the whole value. */
        public boolean isWhole() {
            return stat == null || stat.dataLength() == (preview == null ? 0 : preview.length);
        }

        @Override
        public String toString() {
            return "Revision[zxid=" + zxid + ", type=" + type + ", stat=" + stat + ", preview="
                    + ZnodeData.describe(preview) + "]";
        }
    }
}
