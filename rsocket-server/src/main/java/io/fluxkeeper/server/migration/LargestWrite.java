package io.fluxkeeper.server.migration;

import java.nio.charset.StandardCharsets;

/** Finds the smallest request size limit that lets ZooKeeper clients read and rewrite every znode. */
final class LargestWrite {
    /** The default of both {@code jute.maxbuffer} and {@code zookeeper.requestBytesMax}. */
    private static final int DEFAULT_BYTES = 0xfffff;

    /** An allowance for the header, length fields and stat in a request or reply. */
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
