package io.fluxkeeper.client.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Addresses that refuse connections. Each port stays bound without listening, so no other process can take it. */
final class RefusingPorts {
    private static final Map<Integer, Socket> BOUND = new ConcurrentHashMap<>();

    private RefusingPorts() {}

    /** The same index always gives the same address. */
    static String address(int index) {
        return "127.0.0.1:" + BOUND.computeIfAbsent(index, _ -> bind()).getLocalPort();
    }

    private static Socket bind() {
        try {
            Socket socket = new Socket();
            socket.bind(new InetSocketAddress("127.0.0.1", 0));
            return socket;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
