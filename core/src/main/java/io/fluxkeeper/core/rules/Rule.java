package io.fluxkeeper.core.rules;

import io.fluxkeeper.core.SemanticsVersion;

/**
 * The rules that hold wherever clients are served, but not yet in an older log or file. The version decides the bytes of the state, so
 * every peer must replay each transaction by the rules that held when it was logged. Only execution and storage may depend on these.
 *
 * @see SemanticsVersion#OLDEST_SERVED
 */
public enum Rule {
    /** A transaction can change the settings. */
    CHANGEABLE_SETTINGS(2),

    /** A container is deleted some time after its last child. Before, it was created as a persistent znode. */
    CONTAINERS(3),

    /** Timestamps that have run far ahead of the leader's clock are reset to that clock. Before, they never decreased. */
    TIME_FOLLOWS_CLOCK(4),

    /** Each transaction in the change log carries a history hash, by which a resuming watch detects another history. */
    HISTORY_IN_CHANGES(4),

    /** ACLs can be changed, and are enforced if the setting {@code enforceAcls} says so. */
    ACCESS_CONTROL(4),

    /** Quotas are enforced. Before, they were only stored. */
    QUOTAS(4),

    /** The users and the member list are stored below {@code /zookeeper}. Before, clients could keep znodes at those paths. */
    RESERVED_PATHS(4),

    /** Blobs stay in the journal, and the state holds only references to them. */
    VALUES_IN_JOURNAL(5),

    /** The reply table has a total size limit. */
    REPLY_EVICTION(6),

    /** Journal files do not end in {@code .log}, because cleanup jobs delete such files. */
    DATA_SUFFIX(6),

    /** An unused lock path goes with its last contender. */
    RECIPES(7),

    /** The session timeouts of ZooKeeper clients are settings of their own. */
    ZOOKEEPER_TIMEOUTS(7),

    /** The state has an undo log. */
    UNDO(7),

    /** The znodes of recipes inherit their parent's ACL. */
    INHERITED_ACLS(8),

    /** A consumer passes many more elements that it has failed, and a queue admits one consumer per element beyond a quota. */
    QUEUE_PROGRESS(8),

    /** A placeholder may stand in for a block of the change log or the undo log that has no intact copy. */
    BLOCK_PLACEHOLDERS(8),

    /** The undo log keeps versions by their lifetime, and its default room follows the tree's size. */
    RESTORE_POINTS(8),

    /** Each record of the undo log names the client that replaced or deleted its znode. */
    UNDO_AUTHORS(9),

    /** The undo log keeps a busy znode's value that another session replaces, and no busy znode uses up the allowance of the others. */
    FAIR_BUSY_VALUES(9),

    /** The setting {@code zooKeeperExistsAcl} exists. */
    ZOOKEEPER_EXISTS_ACL(9),

    /** The znodes that a put creates inherit their parent's ACL. Before, they were open. */
    INHERITING_PUTS(10),

    /** Deleting a znode also needs a permission on the znode itself. Before, its parent's ACL alone decided. */
    PROTECTED_CHILDREN(10),

    /** A lock and a semaphore of Curator cannot use one path at the same time. Before, both were granted. */
    SEPARATE_SEMAPHORES(10);

    private final int since;

    Rule(int since) {
        this.since = since;
    }

    /** The semantics version that introduced the rule. */
    public int since() {
        return since;
    }

    public boolean holdsAt(long semanticsVersion) {
        return semanticsVersion >= since;
    }
}
