package io.fluxkeeper.core.session;

import io.fluxkeeper.core.SemanticsVersion;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Bounds that every peer must apply alike, and that are therefore part of the replicated state. What each may be says
 * {@link Setting}.
 *
 * @param semanticsVersion which rules {@code apply} follows; code that knows only older ones must not execute
 * @param sessionTimeoutMillisMin a shorter wish is raised to it
 * @param sessionTimeoutMillisMax a longer wish is lowered to it
 * @param sessionsMax sessions at a time; one more is refused with {@code LIMIT_REACHED}
 * @param windowWritesMax writes of a session whose replies it has not acknowledged; beyond, {@code WINDOW_FULL}
 * @param replyTableBytesMax bytes of those replies; once reached, {@code WINDOW_FULL} until some are acknowledged
 * @param ephemeralsMax ephemeral znodes of a session; beyond, {@code TOO_MANY_EPHEMERALS}
 * @param endedSessionsMax sessions that ended whose last replies are kept; the oldest goes first
 * @param changeLogCountMax changes kept for watches that go on; beyond, the oldest go
 * @param changeLogBytesMax bytes of them, as the store keeps them
 * @param added settings that came with later versions than {@link SemanticsVersion#FOUNDING}, by name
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
    /** Those of a new ensemble. Frozen: a journal that goes back to the beginning is executed from them. */
    public static final EnsembleSettings DEFAULT = founding();

    /** ZooKeeper's own defaults, which its clients are used to. */
    private static final int ZOOKEEPER_TIMEOUT_MILLIS_MIN = 4_000;

    private static final int ZOOKEEPER_TIMEOUT_MILLIS_MAX = 40_000;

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

    /** The nearest timeout within bounds. */
    public int negotiatedTimeoutMillis(int wanted) {
        return Math.max(sessionTimeoutMillisMin, Math.min(wanted, sessionTimeoutMillisMax));
    }

    /** Shortest timeout of sessions that clients of ZooKeeper open: theirs by default, unless an operator has set another. */
    public int zooKeeperTimeoutMillisMin() {
        return sessionTimeoutMillisMin == DEFAULT.sessionTimeoutMillisMin
                ? ZOOKEEPER_TIMEOUT_MILLIS_MIN
                : sessionTimeoutMillisMin;
    }

    /** Likewise the longest. */
    public int zooKeeperTimeoutMillisMax() {
        return sessionTimeoutMillisMax == DEFAULT.sessionTimeoutMillisMax
                ? ZOOKEEPER_TIMEOUT_MILLIS_MAX
                : sessionTimeoutMillisMax;
    }

    /** How often the leader looks for containers to delete; 0 where there are none yet. */
    public long containerCheckMillis() {
        return added.getOrDefault(Setting.CONTAINER_CHECK_MILLIS, 0L);
    }

    /** The limit on the recorded replies of all sessions together; none before {@link SemanticsVersion#REPLY_EVICTION}. */
    public long replyBytesTotalMax() {
        return added.getOrDefault(Setting.REPLY_BYTES_TOTAL_MAX, Long.MAX_VALUE);
    }

    /** Whether access control lists count. */
    public boolean enforcesAcls() {
        return added.getOrDefault(Setting.ENFORCE_ACLS, 0L) == 1;
    }

    /** One row each in the store. */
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
     * @throws IllegalArgumentException if one is missing, does not belong to the semantics version among them, or has a
     *     value that is not allowed
     */
    public static EnsembleSettings ofNames(Map<String, Long> rows) {
        TreeMap<String, Long> rest = new TreeMap<>(rows);
        int version = take(rest, SemanticsVersion.SETTING);
        EnsembleSettings settings = new EnsembleSettings(
                version,
                take(rest, "sessionTimeoutMillisMin"),
                take(rest, "sessionTimeoutMillisMax"),
                take(rest, "sessionsMax"),
                take(rest, "windowWritesMax"),
                take(rest, "replyTableBytesMax"),
                take(rest, "ephemeralsMax"),
                take(rest, "endedSessionsMax"),
                take(rest, "changeLogCountMax"),
                take(rest, "changeLogBytesMax"),
                rest);
        TreeSet<String> names = new TreeSet<>();
        Setting.of(version).forEach(setting -> names.add(setting.name()));
        if (!names.equals(rows.keySet())) {
            throw new IllegalArgumentException("settings are " + names + ", not " + new TreeSet<>(rows.keySet()));
        }
        return settings;
    }

    /**
     * What they are with other values for some. A higher semantics version brings the settings that came with it.
     *
     * @throws IllegalArgumentException with a sentence for whoever wanted it, if that is not allowed
     */
    public EnsembleSettings with(SortedMap<String, Long> changes) {
        SortedMap<String, Long> rows = byName();
        long version = changes.getOrDefault(SemanticsVersion.SETTING, (long) semanticsVersion);
        if (version < semanticsVersion) {
            throw new IllegalArgumentException(
                    "the semantics version is " + semanticsVersion + " and cannot go back to " + version);
        }
        for (Setting setting : Setting.of((int) Math.min(version, Integer.MAX_VALUE))) {
            rows.putIfAbsent(setting.name(), setting.initial());
        }
        changes.forEach((name, value) -> {
            requireChangeable(name, value, rows);
            rows.put(name, value);
        });
        return ofNames(rows);
    }

    private static void requireChangeable(String name, long value, SortedMap<String, Long> rows) {
        Setting setting = Setting.named(name);
        if (setting == null || !rows.containsKey(name)) {
            throw new IllegalArgumentException("there is no setting " + name + "; there are " + rows.keySet());
        }
        if (name.equals(SemanticsVersion.SETTING)) {
            return;
        }
        if (!setting.isChangeable()) {
            throw new IllegalArgumentException(name + " cannot be changed");
        }
        if (value < setting.min() || value > setting.max()) {
            throw new IllegalArgumentException(
                    name + " is " + setting.min() + " to " + setting.max() + ", not " + value);
        }
    }

    /**
     * Why a program must not go on from a state with these settings, as the end of a sentence about it; null when it
     * may.
     *
     * @param known the newest semantics version that the program knows
     */
    public static @Nullable String whyOtherVersion(Map<String, Long> rows, int known) {
        Long version = rows.get(SemanticsVersion.SETTING);
        if (version == null) {
            return null;
        }
        if (version > known) {
            return "has semantics version " + version + "; this version knows up to " + known;
        }
        TreeSet<String> unknown = new TreeSet<>(rows.keySet());
        Setting.of(version.intValue()).forEach(setting -> unknown.remove(setting.name()));
        return unknown.isEmpty() ? null : "has settings that this version does not know: " + unknown;
    }

    private static EnsembleSettings founding() {
        Map<String, Long> rows = new TreeMap<>();
        Setting.of(SemanticsVersion.FOUNDING).forEach(setting -> rows.put(setting.name(), setting.initial()));
        return ofNames(rows);
    }

    private static int take(Map<String, Long> rows, String name) {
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
