package io.fluxkeeper.core;

/**
 * Versions of the rules for executing transactions, and of the log and storage formats. The active version is part of
 * the replicated state and is raised only by a transaction. Until the version is raised, a newer release writes only
 * what an older one can read ({@code core/docs/internals/formats.md}).
 */
public final class SemanticsVersion {
    /** The version of the empty state, from which every journal is replayed. */
    public static final int FOUNDING = 1;

    /**
     * Clients are served only from this version on, and a peer links only to peers that support it. The leader raises an older state to
     * this version, so older rules exist only to replay a log.
     */
    public static final int OLDEST_SERVED = 9;

    /** The name of the setting that holds the active version. The version can only be raised. */
    public static final String SETTING = "semanticsVersion";

    private SemanticsVersion() {}

    /** The newest version that this release supports. It also supports all earlier ones. */
    public static int known() {
        return 10;
    }
}
