package io.fluxkeeper.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Allocates ports for peers that tests start as separate processes. */
public final class TestPorts {
    private TestPorts() {}

    /**
     * Returns free ports outside the ephemeral range, so no outgoing connection can take one before its peer starts.
     */
    public static List<Integer> take(int count) {
        try {
            return FreePorts.allocate(count);
        } catch (IOException none) {
            throw new UncheckedIOException(none);
        }
    }

    public static void giveBack(List<Integer> ports) {
        FreePorts.release(ports);
    }
}
