package io.fluxkeeper.core.loopback;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.Assumptions;

/** Linux has all of 127.0.0.0/8, but macOS has only 127.0.0.1 unless aliases are configured. */
public final class LoopbackAliases {
    private LoopbackAliases() {}

    /** Returns the address, or skips the test if it cannot be bound. Use only where a second port will not do. */
    public static String assume(String address) {
        try (Socket probe = new Socket()) {
            probe.bind(new InetSocketAddress(address, 0));
            return address;
        } catch (IOException missing) {
            return Assumptions.abort("cannot bind " + address + "; on macOS, run: sudo ifconfig lo0 alias " + address);
        }
    }
}
