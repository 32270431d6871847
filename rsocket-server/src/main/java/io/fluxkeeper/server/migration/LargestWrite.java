package io.fluxkeeper.server.migration;

import java.nio.charset.StandardCharsets;

/** Finds the request size limit at which ZooKeeper clients can read and rewrite every znode. */
final class LargestWrite {
    /** The default of both {@code jute.maxbuffer} and {@code zookeeper.requestBytesMax}. */
    private static final int DEFAULT_BYTES = 0xfffff;

    /** Covers the header, lengths and stat of a request or reply. */
    private static final int OVERHEAD_BYTES = 128;

    private String path = "/";
    private int bytes;

    void add(String znode, int dataLength) {
        int needed = znode.getBytes(StandardCharsets.UTF_8).length + dataLength + OVERHEAD_BYTES;
        if (needed > bytes) {
            bytes = needed;
            path = znode;
        }
    }

    boolean exceedsDefault() {
        return bytes > DEFAULT_BYTES;
    }

    int bytes() {
        return bytes;
    }

    String path() {
        return path;
    }
}
