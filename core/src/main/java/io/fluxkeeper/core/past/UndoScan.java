package io.fluxkeeper.core.past;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.undo.UndoBlock;
import org.jspecify.annotations.Nullable;

/** A read of the undo log. The caller feeds it blocks, one at a time, while transactions go on. */
public interface UndoScan {
    /** Returns the next block for {@link #read}; null if it is time to {@link #finish}. */
    @Nullable UndoBlock nextBlock();

    /** Reads the row of the block that {@link #nextBlock} returned. */
    void read(byte[] row);

    /** Whether the scan must start again, because an assumption that it began with no longer holds. */
    boolean isOutdated();

    /** Returns the reply or the error. Call in the same step as a {@link #nextBlock} that returned null. */
    ServerReply finish(Zxid applied, int replyBytesMax);
}
