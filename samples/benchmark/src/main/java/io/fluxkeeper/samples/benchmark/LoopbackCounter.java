package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Counts the bytes that all processes send over the loopback interface, with their TCP and IP headers. */
final class LoopbackCounter {
    private static final Path SENT = Path.of("/sys/class/net/lo/statistics/tx_bytes");

    private LoopbackCounter() {}

    /** Bytes sent so far. Negative if unknown, for example outside Linux. */
    static long sentBytes() {
        try {
            return Long.parseLong(Files.readString(SENT).strip());
        } catch (IOException notLinux) {
            return -1;
        }
    }
}
