package io.fluxkeeper.core.store;

import java.io.Closeable;
import org.jspecify.annotations.Nullable;

/** Reads the intact rows of the newest checkpoint from a possibly corrupt state file. Never writes. */
public interface StateSalvage extends Closeable {

    /** Returns the checkpoint's metadata; null if it is unreadable. Rows may be intact even if the metadata is not. */
    @Nullable StateMeta meta();

    /** Reads the first rows of the range, stopping at a gap or after about {@code bytesMax} bytes. */
    RowPage read(RowPage.Range range, int bytesMax);
}
