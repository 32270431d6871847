package io.fluxkeeper.core.store;

import io.fluxkeeper.core.binary.BinaryWriter;

/** A value for the store. It must be immutable, because the store thread encodes it later. */
public interface StateValue {
    void writeTo(BinaryWriter out);
}
