package io.fluxkeeper.core.store;

import java.io.Closeable;
import org.jspecify.annotations.Nullable;

/** Reads the intact rows of a state file's newest version from the disk, however damaged the file is. Never writes. */
public interface StateSalvage extends Closeable {

    /** Null if it is unreadable; rows may be intact even so. */
    @Nullable StateMeta meta();

    /** The first rows of the range, up to a gap or about {@code bytesMax}. */
    RowPage read(RowPage.Range range, int bytesMax);
}
