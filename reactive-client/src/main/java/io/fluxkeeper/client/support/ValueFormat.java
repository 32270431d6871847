package io.fluxkeeper.client.support;

import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/** How a znode stores values of one type. */
public interface ValueFormat<T> {
    /** Throws an exception that names the znode if the data does not match the type. */
    T read(ZnodePath znode, byte @Nullable [] data);

    byte[] write(T value);

    /**
     * Returns the data as it would be written after reading it.
     *
     * @throws IllegalArgumentException if the data does not match the type
     */
    byte[] reencode(ZnodePath znode, byte[] data);
}
