package io.fluxkeeper.core.layout;

import io.fluxkeeper.core.protocol.LockKind;

/**
 * Lets our lock nodes share one queue with the nodes of Curator's {@code LeaderLatch} and
 * {@code InterProcessReadWriteLock}. Each of these recipes sorts the children by the text after a marker, such as
 * {@code latch-}. In Curator's names, that text is the sequence number. A name without the marker sorts last, so
 * Curator would overtake such a node. One name cannot end with every marker, so our lock nodes take one of two forms:
 *
 * <ul>
 * <li>Normally, a single znode whose name contains each marker followed by a dash, which sorts before all digits.
 * Curator always waits for such a node, which is correct if the Curator node was created later.
 * <li>A node queued behind a Curator node must not sort first, or the two would deadlock. The node is recreated without
 * markers but with <em>twins</em>: one extra znode per marker, named as Curator would name it. One transaction creates
 * the node and both twins, so they have the same position in the queue. Only Curator looks at twins.
 * </ul>
 */
final class CuratorNames {
    static final String LATCH = "latch-";
    static final String READ = "__READ__";
    static final String WRITE = "__WRIT__";

    /** Precedes the marker of a twin. Twins sort after real lock nodes, so a client that reads only the first child never gets one. */
    static final String TWIN = "-twin-";

    private CuratorNames() {}

    /** The name fragment that makes Curator sort a node first. Empty for permits, which these recipes do not use. */
    static String sortFirstMarkers(LockKind kind) {
        return kind == LockKind.PERMIT ? "" : "-" + LATCH + "-" + readOrWrite(kind);
    }

    static String readOrWrite(LockKind kind) {
        return kind == LockKind.SHARED ? READ : WRITE;
    }
}
