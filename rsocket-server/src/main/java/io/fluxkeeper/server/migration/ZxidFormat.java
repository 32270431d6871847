package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.Zxid;

/** Formats zxids for the reports of the import and the export. */
final class ZxidFormat {
    private ZxidFormat() {}

    /** Returns ZooKeeper's notation, such as {@code 0x11}. */
    static String hex(long zxid) {
        return "0x" + Long.toHexString(zxid);
    }

    /** Returns ZooKeeper's and Fluxkeeper's notation, such as {@code 0x11 (0:17)}. */
    static String bothNotations(Zxid zxid) {
        return hex(zxid.value()) + " (" + zxid + ")";
    }
}
