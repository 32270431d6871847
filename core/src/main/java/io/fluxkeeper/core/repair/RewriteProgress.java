package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.state.StateSlice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a store that is rewriting its file tells the replica.
 *
 * @param wanted the rows that the store asks for; null for none
 * @param stored the new file has the changes up to this zxid. They are not durable there, so the journal must keep them
 * @param missingBlocks the keys of the change log blocks and undo blocks that are neither in memory nor readable in the old file
 */
public record RewriteProgress(StateSlice.@Nullable Position wanted, Zxid stored, List<String> missingBlocks) {}
