package io.fluxkeeper.core.session;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.znode.Users;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits that all peers must apply identically, and that are therefore part of the replicated state. {@link
 * SettingDefinition} defines their allowed ranges.
 *
 * @param semanticsVersion the version of the rules that {@code apply} follows; a release that does not support it must
 *     not apply entries
 * @param sessionTimeoutMillisMin a shorter requested timeout is raised to this
 * @param sessionTimeoutMillisMax a longer requested timeout is lowered to this
 * @param sessionsMax the maximum number of live sessions; opening more fails with {@code LIMIT_REACHED}
 * @param windowWritesMax the maximum number of unacknowledged writes per session; more fail with {@code WINDOW_FULL}
 * @param replyTableBytesMax the size of a session's unacknowledged replies at which writes fail with {@code
 *     WINDOW_FULL}
 * @param ephemeralsMax the maximum number of ephemeral znodes per session; more fail with {@code TOO_MANY_EPHEMERALS}
 * @param endedSessionsMax how many ended sessions keep their last replies; the oldest is dropped first
 * @param changeLogCountMax how many changes are kept for resuming watches; the oldest are dropped first
 * @param changeLogBytesMax the limit on the stored size of the change log
 * @param added the settings introduced after {@link SemanticsVersion#FOUNDING}, by name
 */
public record EnsembleSettings(
        int semanticsVersion,
        int sessionTimeoutMillisMin,
        int sessionTimeoutMillisMax,
        int sessionsMax,
        int windowWritesMax,
        int replyTableBytesMax,
        int ephemeralsMax,
        int endedSessionsMax,
        int changeLogCountMax,
        int changeLogBytesMax,
        SortedMap<String, Long> added) {
    /**
     * The settings of a new ensemble. These values must never change between releases: a peer that replays a complete
     * journal starts from them, and must reach the same state as the original run.
     */
    public static final EnsembleSettings DEFAULT = initialSettings();

    public EnsembleSettings {
        require(semanticsVersion >= SemanticsVersion.FOUNDING, SemanticsVersion.SETTING, semanticsVersion);
        require(sessionTimeoutMillisMin > 0, "sessionTimeoutMillisMin", sessionTimeoutMillisMin);
        if (sessionTimeoutMillisMax < sessionTimeoutMillisMin) {
            throw new IllegalArgumentException("sessionTimeoutMillisMax (" + sessionTimeoutMillisMax
                    + ") cannot be less than sessionTimeoutMillisMin (" + sessionTimeoutMillisMin + ")");
        }
        require(sessionsMax > 0, "sessionsMax", sessionsMax);
        require(windowWritesMax > 0, "windowWritesMax", windowWritesMax);
        require(replyTableBytesMax > 0, "replyTableBytesMax", replyTableBytesMax);
        require(ephemeralsMax >= 0, "ephemeralsMax", ephemeralsMax);
        require(endedSessionsMax >= 0, "endedSessionsMax", endedSessionsMax);
        require(changeLogCountMax > 0, "changeLogCountMax", changeLogCountMax);
        require(changeLogBytesMax > 0, "changeLogBytesMax", changeLogBytesMax);
        added = new TreeMap<>(added);
    }

    /** Clamps the requested timeout to the allowed range. */
    public int negotiatedTimeoutMillis(int wanted) {
        return Math.max(sessionTimeoutMillisMin, Math.min(wanted, sessionTimeoutMillisMax));
    }

    /** The minimum session timeout for ZooKeeper clients. */
    public int zooKeeperTimeoutMillisMin() {
        return zooKeeperBound(
                SettingDefinition.ZOOKEEPER_TIMEOUT_MIN, sessionTimeoutMillisMin, DEFAULT.sessionTimeoutMillisMin);
    }

    /** The maximum session timeout for ZooKeeper clients. */
    public int zooKeeperTimeoutMillisMax() {
        return zooKeeperBound(
                SettingDefinition.ZOOKEEPER_TIMEOUT_MAX, sessionTimeoutMillisMax, DEFAULT.sessionTimeoutMillisMax);
    }

    /** Older semantics versions do not store the bound, and apply the general one if that differs from its default. */
    private int zooKeeperBound(SettingDefinition bound, int general, int generalDefault) {
        return Math.toIntExact(added.getOrDefault(bound.name(), general == generalDefault ? bound.initial() : general));
    }

    /** How often the leader scans for containers to delete; 0 if the semantics version has no containers. */
    public long containerCheckMillis() {
        return added.getOrDefault(SettingDefinition.CONTAINER_CHECK_MILLIS, 0L);
    }

    /** The limit on the recorded replies of all sessions; unlimited before {@link Rule#REPLY_EVICTION}. */
    public long replyBytesTotalMax() {
        return added.getOrDefault(SettingDefinition.REPLY_BYTES_TOTAL_MAX, Long.MAX_VALUE);
    }

    /** How long the undo log keeps a replaced znode; 0 if it is off, or if the semantics version has none. */
    public long undoMillis() {
        return added.getOrDefault(SettingDefinition.UNDO_MILLIS, 0L);
    }

    /** The limit on the undo log, including the blobs that it keeps on disk; 0 if its room follows the tree's size. */
    public long undoBytesMax() {
        return added.getOrDefault(SettingDefinition.UNDO_BYTES_MAX, 0L);
    }

    /** Whether ACLs are enforced. */
    public boolean enforcesAcls() {
        return added.getOrDefault(SettingDefinition.ENFORCE_ACLS, 0L) == 1;
    }

    /** Whether any ZooKeeper client may see that the znode exists or has changed, as before ZooKeeper 3.8.4 and 3.9.2. */
    public boolean revealsExistenceOf(String path) {
        return added.getOrDefault(SettingDefinition.ZOOKEEPER_EXISTS_ACL, 1L) == 0 && !Users.isWithin(path);
    }

    /** All settings by name. Each is one row in the store. */
    public SortedMap<String, Long> byName() {
        SortedMap<String, Long> rows = new TreeMap<>(added);
        rows.put(SemanticsVersion.SETTING, (long) semanticsVersion);
        rows.put("sessionTimeoutMillisMin", (long) sessionTimeoutMillisMin);
        rows.put("sessionTimeoutMillisMax", (long) sessionTimeoutMillisMax);
        rows.put("sessionsMax", (long) sessionsMax);
        rows.put("windowWritesMax", (long) windowWritesMax);
        rows.put("replyTableBytesMax", (long) replyTableBytesMax);
        rows.put("ephemeralsMax", (long) ephemeralsMax);
        rows.put("endedSessionsMax", (long) endedSessionsMax);
        rows.put("changeLogCountMax", (long) changeLogCountMax);
        rows.put("changeLogBytesMax", (long) changeLogBytesMax);
        return rows;
    }

    /**
     * @throws IllegalArgumentException if a setting is missing, has an invalid value, or does not belong to the
     *     semantics version in {@code rows}
     */
    public static EnsembleSettings ofNames(Map<String, Long> rows) {
        TreeMap<String, Long> rest = new TreeMap<>(rows);
        int version = removeRequired(rest, SemanticsVersion.SETTING);
        EnsembleSettings settings = new EnsembleSettings(
                version,
                removeRequired(rest, "sessionTimeoutMillisMin"),
                removeRequired(rest, "sessionTimeoutMillisMax"),
                removeRequired(rest, "sessionsMax"),
                removeRequired(rest, "windowWritesMax"),
                removeRequired(rest, "replyTableBytesMax"),
                removeRequired(rest, "ephemeralsMax"),
                removeRequired(rest, "endedSessionsMax"),
                removeRequired(rest, "changeLogCountMax"),
                removeRequired(rest, "changeLogBytesMax"),
                rest);
        TreeSet<String> names = new TreeSet<>();
        SettingDefinition.of(version).forEach(setting -> names.add(setting.name()));
        if (!names.equals(rows.keySet())) {
            throw new IllegalArgumentException(
                    "expected the ensemble settings " + names + ", but found " + new TreeSet<>(rows.keySet()));
        }
        return settings;
    }

    /**
     * Returns a copy with these changes. Raising the semantics version also adds that version's new settings.
     *
     * @throws IllegalArgumentException if a change is not allowed; the message is for the client
     */
    public EnsembleSettings with(SortedMap<String, Long> changes) {
        SortedMap<String, Long> rows = byName();
        long version = changes.getOrDefault(SemanticsVersion.SETTING, (long) semanticsVersion);
        if (version < semanticsVersion) {
            throw new IllegalArgumentException(
                    "the semantics version is " + semanticsVersion + " and cannot go back to " + version);
        }
        for (SettingDefinition setting : SettingDefinition.of((int) Math.min(version, Integer.MAX_VALUE))) {
            rows.putIfAbsent(setting.name(), setting.initial());
        }
        boolean followsTree = Rule.RESTORE_POINTS.holdsAt(version);
        if (followsTree && !Rule.RESTORE_POINTS.holdsAt(semanticsVersion)) {
            rows.replace(SettingDefinition.UNDO_BYTES_MAX, SettingDefinition.UNDO_BYTES_INITIAL, 0L);
        }
        // A general bound also applies to ZooKeeper clients, unless the same change names theirs.
        rows.replace(
                SettingDefinition.ZOOKEEPER_TIMEOUT_MIN.name(),
                changes.getOrDefault("sessionTimeoutMillisMin", (long) zooKeeperTimeoutMillisMin()));
        rows.replace(
                SettingDefinition.ZOOKEEPER_TIMEOUT_MAX.name(),
                changes.getOrDefault("sessionTimeoutMillisMax", (long) zooKeeperTimeoutMillisMax()));
        changes.forEach((name, value) -> {
            requireChangeable(name, value, rows, followsTree && name.equals(SettingDefinition.UNDO_BYTES_MAX));
            rows.put(name, value);
        });
        EnsembleSettings changed = ofNames(rows);
        changes.forEach(changed::requireEffective);
        return changed;
    }

    /** Rejects a bound for ZooKeeper clients that another bound would override. */
    private void requireEffective(String name, long value) {
        boolean isBound = name.equals(SettingDefinition.ZOOKEEPER_TIMEOUT_MIN.name())
                || name.equals(SettingDefinition.ZOOKEEPER_TIMEOUT_MAX.name());
        int least = negotiatedTimeoutMillis(zooKeeperTimeoutMillisMin());
        int most = negotiatedTimeoutMillis(zooKeeperTimeoutMillisMax());
        if (isBound && (value < least || value > most)) {
            throw new IllegalArgumentException(name + " cannot be " + value
                    + ": the bounds for ZooKeeper clients must be in order, and within those for all sessions, "
                    + sessionTimeoutMillisMin + " to " + sessionTimeoutMillisMax);
        }
    }

    private static void requireChangeable(String name, long value, SortedMap<String, Long> rows, boolean allowsZero) {
        SettingDefinition setting = SettingDefinition.named(name);
        if (setting == null || !rows.containsKey(name)) {
            throw new IllegalArgumentException("there is no setting " + name + "; there are " + rows.keySet());
        }
        if (name.equals(SemanticsVersion.SETTING)) {
            return;
        }
        if (!setting.isChangeable()) {
            throw new IllegalArgumentException(name + " cannot be changed");
        }
        if ((value < setting.min() || value > setting.max()) && !(allowsZero && value == 0)) {
            throw new IllegalArgumentException(
                    name + (allowsZero ? " is 0, to follow the size of the tree, or " : " is ") + setting.min() + " to "
                            + setting.max() + ", not " + value);
        }
    }

    /**
     * Checks whether this release can use a state with these settings. Returns null if it can. Otherwise returns the
     * reason as a phrase that starts with "has", which the caller appends to the name of the state.
     *
     * @param known the newest semantics version that this release supports
     */
    public static @Nullable String checkSupported(Map<String, Long> rows, int known) {
        Long version = rows.get(SemanticsVersion.SETTING);
        if (version == null) {
            return null;
        }
        if (version > known) {
            return "has semantics version " + version + ", but this release supports only up to " + known;
        }
        TreeSet<String> unknown = new TreeSet<>(rows.keySet());
        SettingDefinition.of(version.intValue()).forEach(setting -> unknown.remove(setting.name()));
        return unknown.isEmpty() ? null : "has settings that this release does not support: " + unknown;
    }

    private static EnsembleSettings initialSettings() {
        Map<String, Long> rows = new TreeMap<>();
        SettingDefinition.of(SemanticsVersion.FOUNDING).forEach(setting -> rows.put(setting.name(), setting.initial()));
        return ofNames(rows);
    }

    private static int removeRequired(Map<String, Long> rows, String name) {
        Long value = rows.remove(name);
        if (value == null) {
            throw new IllegalArgumentException("setting " + name + " is missing");
        }
        return Math.toIntExact(value);
    }

    private static void require(boolean allowed, String name, int value) {
        if (!allowed) {
            throw new IllegalArgumentException("setting " + name + " cannot be " + value);
        }
    }
}
