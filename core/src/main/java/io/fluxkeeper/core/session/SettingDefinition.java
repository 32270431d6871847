package io.fluxkeeper.core.session;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.rules.Rule;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The definition of an ensemble setting. All peers must agree on it: once released, a setting's name, initial value and
 * range can change only with a new semantics version.
 *
 * @param since the semantics version that introduced the setting
 * @param initial its initial value
 * @param min the smallest allowed value
 * @param max the largest allowed value; less than {@code min} for a setting that cannot be changed
 */
public record SettingDefinition(String name, int since, long initial, long min, long max) {
    private static final int FIRST = SemanticsVersion.FOUNDING;
    private static final long HOUR_MILLIS = 3_600_000;

    /** How often the leader scans for containers to delete. */
    static final String CONTAINER_CHECK_MILLIS = "containerCheckMillis";

    /** The limit on the recorded replies of all sessions together. */
    public static final String REPLY_BYTES_TOTAL_MAX = "replyBytesTotalMax";

    /** Whether ACLs are enforced: 1 for yes, 0 for no. */
    public static final String ENFORCE_ACLS = "enforceAcls";

    /** Whether a ZooKeeper client needs READ for {@code exists} and for watch events: 1 for yes, 0 for no. */
    public static final String ZOOKEEPER_EXISTS_ACL = "zooKeeperExistsAcl";

    /** How long the undo log keeps a replaced znode; 0 switches it off. */
    public static final String UNDO_MILLIS = "undoMillis";

    /** The limit on the undo log's records and on the blobs that they keep on disk. */
    public static final String UNDO_BYTES_MAX = "undoBytesMax";

    /** {@link Rule#RESTORE_POINTS} replaces this value by 0, which lets the room follow the tree's size. */
    static final long UNDO_BYTES_INITIAL = 128 << 20;

    /** The minimum session timeout of ZooKeeper clients. Its initial value is ZooKeeper's default. */
    static final SettingDefinition ZOOKEEPER_TIMEOUT_MIN = new SettingDefinition(
            "zooKeeperTimeoutMillisMin", Rule.ZOOKEEPER_TIMEOUTS.since(), 4_000, 100, HOUR_MILLIS);

    /** The maximum session timeout of ZooKeeper clients. Its initial value is ZooKeeper's default. */
    static final SettingDefinition ZOOKEEPER_TIMEOUT_MAX = new SettingDefinition(
            "zooKeeperTimeoutMillisMax", Rule.ZOOKEEPER_TIMEOUTS.since(), 40_000, 1_000, 24 * HOUR_MILLIS);

    /** All settings that this release supports, by name. */
    private static final Map<String, SettingDefinition> ALL = byName(List.of(
            fixed(SemanticsVersion.SETTING, FIRST, SemanticsVersion.FOUNDING),
            new SettingDefinition("sessionTimeoutMillisMin", FIRST, 1_000, 100, HOUR_MILLIS),
            new SettingDefinition("sessionTimeoutMillisMax", FIRST, 60_000, 1_000, 24 * HOUR_MILLIS),
            ZOOKEEPER_TIMEOUT_MIN,
            ZOOKEEPER_TIMEOUT_MAX,
            new SettingDefinition("sessionsMax", FIRST, 100_000, 1, 1_000_000),
            fixed("windowWritesMax", FIRST, 1_024),
            fixed("replyTableBytesMax", FIRST, 4 << 20),
            new SettingDefinition(CONTAINER_CHECK_MILLIS, Rule.CONTAINERS.since(), 60_000, 100, 24 * HOUR_MILLIS),
            new SettingDefinition("ephemeralsMax", FIRST, 10_000, 0, 100_000),
            new SettingDefinition(ENFORCE_ACLS, Rule.ACCESS_CONTROL.since(), 0, 0, 1),
            new SettingDefinition(ZOOKEEPER_EXISTS_ACL, Rule.ZOOKEEPER_EXISTS_ACL.since(), 1, 0, 1),
            fixed("endedSessionsMax", FIRST, 64),
            new SettingDefinition(REPLY_BYTES_TOTAL_MAX, Rule.REPLY_EVICTION.since(), 8 << 20, 1 << 20, 1 << 30),
            new SettingDefinition(UNDO_MILLIS, Rule.UNDO.since(), 7 * 24 * HOUR_MILLIS, 0, 366 * 24 * HOUR_MILLIS),
            new SettingDefinition(UNDO_BYTES_MAX, Rule.UNDO.since(), UNDO_BYTES_INITIAL, 64 << 10, 16L << 30),
            fixed("changeLogCountMax", FIRST, 500_000),
            fixed("changeLogBytesMax", FIRST, 128 << 20)));

    private static SettingDefinition fixed(String name, int since, long initial) {
        return new SettingDefinition(name, since, initial, 0, -1);
    }

    private static Map<String, SettingDefinition> byName(List<SettingDefinition> settings) {
        Map<String, SettingDefinition> byName = new TreeMap<>();
        settings.forEach(setting -> byName.put(setting.name(), setting));
        return byName;
    }

    /** Returns the definition of the setting with this name; null if the name is unknown. */
    public static @Nullable SettingDefinition named(String name) {
        return ALL.get(name);
    }

    /** The settings that exist in that semantics version, sorted by name. */
    public static List<SettingDefinition> of(int semanticsVersion) {
        return ALL.values().stream()
                .filter(setting -> setting.since() <= semanticsVersion)
                .toList();
    }

    /** Whether an operator can change the setting at run time. */
    public boolean isChangeable() {
        return min <= max;
    }
}
