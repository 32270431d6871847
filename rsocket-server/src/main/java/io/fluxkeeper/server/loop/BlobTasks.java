package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.journal.BlobWriter;
import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Access to the blob files, for repairs between peers. Any thread may submit a task; only tasks may call the other
 * methods.
 */
public interface BlobTasks extends Executor {
    /** Reads a blob for another peer. Returns null if this peer has no intact copy. */
    byte @Nullable [] readForPeer(BlobRef name) throws IOException;

    BlobWriter writer();
}
