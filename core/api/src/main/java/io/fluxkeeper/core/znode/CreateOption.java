package io.fluxkeeper.core.znode;

/** Options for creating a znode. They require {@link io.fluxkeeper.core.SemanticsVersion#CREATE_OPTIONS}. */
public enum CreateOption {
    /** Also creates missing ancestors, as persistent znodes with no data and the same ACL. */
    PARENTS,

    /** If the znode already exists and the client may read it, returns it unchanged instead of failing. */
    OR_GET,

    /**
     * Uses a 23-digit sequence number, made of the zxid and the operation's index in the transaction. It is unique in
     * the whole tree and always increases, even if the parent is deleted and recreated.
     */
    LONG_SEQUENCE
}
