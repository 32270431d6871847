package io.fluxkeeper.core.store;

import java.io.Closeable;
import org.jspecify.annotations.Nullable;

/** Reads the intact rows of the newest checkpoint from a possibly corrupt state file. Never writes. */
public interface StateSalvage extends Closeable {

    /** Returns null if the meta record is unreadable. Rows may still be intact in that case. */
    @Nullable StateMeta meta();

    /** Reads the first rows of the range, stopping at a gap or after about {@code bytesMax} bytes. */
    RowPage read(RowPage.Range range, int bytesMax);
}
