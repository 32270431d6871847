package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.value.ValueName;
import io.fluxkeeper.core.value.ValueSource;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The data of znodes for answers to clients, wherever they are. Arrays may be filled later: see {@link ValueSource}. */
public final class TreeValues {
    /** Those that an operator has given up, with {@code --accept-loss}. */
    private final Set<ValueName> lost = new HashSet<>();

    private ValueSource source = ValueSource.NONE;

    public void comeFrom(ValueSource newSource) {
        source = newSource;
    }

    public void lose(ValueName name) {
        lost.add(name);
    }

    public boolean areLost(Znode znode) {
        return znode.valueName() != null && lost.contains(znode.valueName());
    }

    /** Null also if they are lost. */
    public byte @Nullable [] of(Znode znode) {
        return of(znode, 0, znode.dataLength());
    }

    /** A part of them, likewise. */
    public byte @Nullable [] of(Znode znode, int from, int to) {
        ValueName name = znode.valueName();
        if (name != null) {
            return lost.contains(name) ? null : source.partOf(name, from, to);
        }
        byte[] data = znode.data();
        return data == null || to - from == data.length ? data : Arrays.copyOfRange(data, from, to);
    }

    /** Null if they are lost. */
    public byte @Nullable [] of(ValueName name) {
        return lost.contains(name) ? null : source.bytesOf(name);
    }
}
