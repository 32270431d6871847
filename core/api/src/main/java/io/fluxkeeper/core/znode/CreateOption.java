package io.fluxkeeper.core.znode;

/** What creating a znode may do beside that; from {@link io.fluxkeeper.core.SemanticsVersion#CREATE_OPTIONS} on. */
public enum CreateOption {
    /** Creates the missing znodes above it too: persistent ones without data, and with the same access control list. */
    PARENTS,

    /** A znode that is there already is the answer, and stays as it is, if whoever creates it may read it. */
    OR_GET,

    /**
     * The number of a sequential znode has 23 digits: its zxid and its place in the transaction. It is unique in the whole
     * tree, and higher than all before, even if the parent was deleted and created again.
     */
    LONG_SEQUENCE
}
