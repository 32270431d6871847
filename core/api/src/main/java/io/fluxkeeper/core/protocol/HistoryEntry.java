package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The state of a znode after one transaction, in the result of {@code znode.history}.
 *
 * @param stat null for a delete
 * @param data the requested range of the data; null if the znode was deleted, or if its data is null, lost or not
 *     requested
 */
public record HistoryEntry(
        Zxid zxid, EventType type, @Nullable Stat stat, byte @Nullable [] data) {}
