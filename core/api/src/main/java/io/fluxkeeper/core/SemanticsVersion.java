package io.fluxkeeper.core;

/**
 * Numbers the rules by which transactions are executed, and with them the formats of what is logged and stored. The
 * version in force is part of the replicated state and rises by a transaction only: until then a newer program writes
 * what an older one reads ({@code core/docs/formats.md}).
 */
public final class SemanticsVersion {
    /** Every ensemble is founded with it, also by newer programs. */
    public static final int FOUNDING = 1;

    /** From it on settings can be changed while the ensemble runs. */
    public static final int CHANGEABLE_SETTINGS = 2;

    /** From it on there are containers, which the ensemble deletes some time after their last child has gone. */
    public static final int CONTAINERS = 3;

    /** From it on the time of the log follows a leader's clock that is far behind it. */
    public static final int TIME_FOLLOWS_CLOCK = 4;

    /** From it on each transaction in the change log says which history it belongs to. */
    public static final int HISTORY_IN_CHANGES = 4;

    /** From it on access control lists can be changed, and are enforced where the ensemble's settings say so. */
    public static final int ACCESS_CONTROL = 4;

    /** From it on znodes can have a time to live. */
    public static final int TTL = 4;

    /** From it on quotas are heeded. */
    public static final int QUOTAS = 4;

    /** From it on a znode can be created with its parents, or only if there is none, or with a long number. */
    public static final int CREATE_OPTIONS = 4;

    /** From it on a subtree can be deleted by one operation. */
    public static final int SUBTREE_DELETION = 4;

    /** From it on a transaction can do one thing or another. */
    public static final int CONDITIONS = 4;

    /** From it on a write can return what it replaces. */
    public static final int PREVIOUS_VALUES = 4;

    /** From it on there are users, and a session belongs to the one that opened it. */
    public static final int USERS = 4;

    /** From it on operators can write down who belongs to the ensemble. */
    public static final int MEMBERS = 4;

    /** From it on large values stay in the journal, and the state has their names. */
    public static final int VALUES_IN_JOURNAL = 5;

    /** From it on a state file may have blocks of the change log that are newer than its state. */
    public static final int BLOCKS_AHEAD = 5;

    /** From this version on, the recorded replies of all sessions together are limited. */
    public static final int REPLY_EVICTION = 6;

    /** Programs that know this version give each other values, rows and entries for repair, whichever version is in force. */
    public static final int REPAIR = 6;

    /** From this version on, the journal's files do not end in {@code .log}, which cleanup jobs take for disposable. */
    public static final int DATA_SUFFIX = 6;

    /** From this version on, the leader can truncate the change log to free disk space. */
    public static final int CHANGE_LOG_TRUNCATION = 6;

    /** Peers that know this version understand each other's health reports, whichever version is in force. */
    public static final int HEALTH_REPORTS = 6;

    /** Peers that know this version announce their addresses to each other, whichever version is in force. */
    public static final int ADDRESS_ANNOUNCEMENTS = 6;

    /** The setting that says which one is in force; it rises and never falls. */
    public static final String SETTING = "semanticsVersion";

    private SemanticsVersion() {}

    /** The newest that this program knows; it knows all before. */
    public static int known() {
        return REPLY_EVICTION;
    }
}
