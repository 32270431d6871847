package io.fluxkeeper.core.protocol;

/** The znodes that a watch covers. */
public enum WatchScope {
    /** The znode itself. */
    ZNODE,
    /** The direct children of the znode. */
    CHILDREN,
    /** The znode and everything below it. */
    SUBTREE
}
