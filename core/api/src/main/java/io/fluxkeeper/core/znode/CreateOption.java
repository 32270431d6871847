package io.fluxkeeper.core.znode;

/** Options for creating a znode. */
public enum CreateOption {
    /** Also creates missing ancestors, as persistent znodes with no data. They get the same ACL, or inherit theirs if none is given. */
    PARENTS,

    /** If the znode already exists and the client may read it, returns it unchanged instead of failing. */
    OR_GET,

    /**
     * Uses a 23-digit sequence number, made of the zxid and the operation's index in the transaction. It is unique in
     * the whole tree and always increases, even if the parent is deleted and recreated.
     */
    LONG_SEQUENCE,

    /**
     * The default unless an ACL is given: copies the parent's ACL. An entry that may create and delete children also gets WRITE, since it
     * could replace the znode anyway. For an ephemeral znode, CREATE is enough, so that its owner can update it.
     */
    INHERIT_ACL,

    /** Like {@link #INHERIT_ACL}, but an entry that may create children gets all permissions, except an ADMIN that would reveal another entry's digest. This suits the top of a new subtree. */
    CREATORS_ACL,

    /**
     * Brings back a znode with the ACL that it had, as a revert or a move does. An ensemble that does not enforce ACLs then stores this one, instead of
     * refusing it. The option is not logged.
     */
    RESTORED_ACL
}
