package io.fluxkeeper.core;

/**
 * Versions of the rules for executing transactions, and of the log and storage formats. The active version is part of
 * the replicated state and is raised only by a transaction. Until the version is raised, a newer release writes only
 * what an older one can read ({@code core/docs/internals/formats.md}).
 */
public final class SemanticsVersion {
    /** The version that every new ensemble starts with, whichever release bootstraps it. */
    public static final int FOUNDING = 1;

    /** From this version on, settings can be changed while the ensemble runs. */
    public static final int CHANGEABLE_SETTINGS = 2;

    /** Adds container znodes, which the ensemble deletes some time after their last child is deleted. */
    public static final int CONTAINERS = 3;

    /**
     * From this version on, if transaction timestamps have run far ahead of the leader's clock, they are reset to that
     * clock. In earlier versions, timestamps never decrease.
     */
    public static final int TIME_FOLLOWS_CLOCK = 4;

    /**
     * From this version on, each transaction in the change log carries a history hash, which lets a resuming watch
     * detect that the ensemble was recreated or restored from a backup.
     */
    public static final int HISTORY_IN_CHANGES = 4;

    /**
     * From this version on, ACLs can be changed. They are also enforced if the ensemble's settings enable access
     * control.
     */
    public static final int ACCESS_CONTROL = 4;

    /** Adds znodes with a time to live. */
    public static final int TTL = 4;

    /** From this version on, quotas are enforced. */
    public static final int QUOTAS = 4;

    /** Adds create options: create missing parents, create only if absent, and long sequence numbers. */
    public static final int CREATE_OPTIONS = 4;

    /** Adds recursive deletion of a subtree in one operation. */
    public static final int SUBTREE_DELETION = 4;

    /** Adds conditional (if/then/else) transactions. */
    public static final int CONDITIONS = 4;

    /** From this version on, a write can return the previous value. */
    public static final int PREVIOUS_VALUES = 4;

    /** Adds users. A session belongs to the user who opened it. */
    public static final int USERS = 4;

    /** Adds the member list, with which operators set the ensemble's members. */
    public static final int MEMBERS = 4;

    /** From this version on, blobs (large values) stay in the journal, and the state holds only references to them. */
    public static final int VALUES_IN_JOURNAL = 5;

    /**
     * From this version on, a state file may contain change log blocks for transactions that come after the file's last
     * checkpoint.
     */
    public static final int BLOCKS_AHEAD = 5;

    /** From this version on, the reply table (the write replies kept for all sessions) has a total size limit. */
    public static final int REPLY_EVICTION = 6;

    /**
     * Adds repair, in which peers send blobs, state rows and log entries to a peer with damaged data. Repair works as
     * soon as the peers' releases support this version, even if the ensemble has not activated the version.
     */
    public static final int REPAIR = 6;

    /** From this version on, journal files do not end in {@code .log}, because cleanup jobs delete such files. */
    public static final int DATA_SUFFIX = 6;

    /** From this version on, the leader can truncate the change log to free disk space. */
    public static final int CHANGE_LOG_TRUNCATION = 6;

    /**
     * Adds health reports. Peers send them to any peer whose release supports this version, even if the ensemble has
     * not activated the version.
     */
    public static final int HEALTH_REPORTS = 6;

    /**
     * Adds address announcements. A peer announces its address if its release supports this version, even if the
     * ensemble has not activated the version.
     */
    public static final int ADDRESS_ANNOUNCEMENTS = 6;

    /**
     * From this version on, the znode version that a request expects may be below -1. A znode imported from ZooKeeper
     * has a negative version if its version counter overflowed in ZooKeeper.
     */
    public static final int NEGATIVE_VERSIONS = 6;

    /** Adds the operations of locks, queues and counters, and the removal of unused lock paths. */
    public static final int RECIPES = 7;

    /** The session timeouts of ZooKeeper clients are settings of their own. */
    public static final int ZOOKEEPER_TIMEOUTS = 7;

    /** A peer that supports this version answers the administrative requests that other peers relay. */
    public static final int RELAYS = 7;

    /** A Zab peer that supports this version copies a neighbour's newer log before it stands for election. */
    public static final int LOG_OFFERS = 7;

    /** A follower that supports this version commits on its leader's report of what is durable. */
    public static final int EARLY_COMMIT = 7;

    /** Adds the undo log, its settings, the operation that purges it, and the condition {@code unchanged}. */
    public static final int UNDO = 7;

    /** From this version on, the znodes of recipes inherit their parent's ACL, and a create can ask for the same. */
    public static final int INHERITED_ACLS = 8;

    /** Adds the lock request that is rejected instead of waiting. */
    public static final int TRY_LOCK = 8;

    /** A consumer passes many more elements that it has failed, and a queue admits one consumer per element beyond a quota. */
    public static final int QUEUE_PROGRESS = 8;

    /** From this version on, a placeholder may stand in for a block of the change log or the undo log that has no intact copy. */
    public static final int BLOCK_PLACEHOLDERS = 8;

    /** The undo log keeps versions by their lifetime, and its default room follows the tree's size. */
    public static final int RESTORE_POINTS = 8;

    /** Adds the operation with which a restored znode gets its versions back. */
    public static final int RESTORED_VERSIONS = 8;

    /** Each record of the undo log names the client that replaced or deleted its znode. */
    public static final int UNDO_AUTHORS = 9;

    /** The undo log keeps a busy znode's value that another session replaces, and no busy znode uses up the allowance of the others. */
    public static final int FAIR_BUSY_VALUES = 9;

    /**
     * A follower tells its leader how much undo log its disk can afford, if the leader's release supports this version, even if the
     * ensemble has not activated the version.
     */
    public static final int UNDO_DISK_BUDGET = 9;

    /** Adds the setting {@code zooKeeperExistsAcl}. */
    public static final int ZOOKEEPER_EXISTS_ACL = 9;

    /** The name of the setting that holds the active version. The version can only be raised. */
    public static final String SETTING = "semanticsVersion";

    private SemanticsVersion() {}

    /** The newest version that this release supports. It also supports all earlier ones. */
    public static int known() {
        return UNDO_AUTHORS;
    }
}
