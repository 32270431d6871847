package io.fluxkeeper.core.state;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.store.RowPage;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateSalvage;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.StateVisitor;
import io.fluxkeeper.core.tree.PackedZnodes;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.watch.ChangeLog;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Builds a consistent state from the intact rows of a damaged one, for {@code --accept-loss}. The change log and the
 * undo log start anew, so that no watch or revert can go on as if nothing had been lost.
 */
public final class PartialState {

    private static final int PAGE_BYTES = 256 << 10;
    private static final int LOSSES_NAMED_MAX = 10;
    /**
     * The path used for the placeholder entry that starts the salvaged state's change log. Every entry needs a path.
     * This znode is suitable because it always exists and never holds a blob.
     */
    private static final ZnodePath MARKER = ZnodePath.of("/zookeeper/config");

    private static final List<StateTable> SESSION_TABLES =
            List.of(StateTable.SESSIONS, StateTable.REPLIES, StateTable.ENDED);

    private final Rows damaged;
    private final StateDigest digest = new StateDigest();
    private final List<String> losses = new ArrayList<>();
    private final PackedZnodes znodes = new PackedZnodes();
    private boolean hasAcls;

    /** The rows of a damaged state. */
    public interface Rows {
        /**
         * Passes the intact rows to the visitor, in any order.
         *
         * @return the unreadable ranges
         */
        List<RowPage.Range> read(StateTable table, StateVisitor visitor) throws IOException;

        static Rows of(StateSalvage file) {
            return (table, visitor) -> {
                List<RowPage.Range> gaps = new ArrayList<>();
                for (RowPage.Range rest = RowPage.Range.of(table); rest != null; ) {
                    RowPage page = file.read(rest, PAGE_BYTES);
                    page.rows().forEachRow(visitor);
                    RowPage.Range gap = page.gapIn(rest);
                    if (gap != null) {
                        gaps.add(gap);
                    }
                    String next = page.next();
                    rest = next == null ? null : rest.startingAt(next);
                }
                return gaps;
            };
        }
    }

    /**
     * The salvaged state file.
     *
     * @param meta its metadata; the chain hash differs from the original's, so that no peer confuses the two states
     * @param losses describes what was lost, for the operator
     */
    public record Written(String file, StateMeta meta, String losses) {}

    private PartialState(Rows damaged) {
        this.damaged = damaged;
    }

    /**
     * Writes a new state file from the intact rows.
     *
     * @param meta the metadata of the damaged state
     * @param version the semantics version to assume if that setting is lost
     */
    public static Written write(Rows damaged, StateMeta meta, int version, StateStores stores) throws IOException {
        StateStores.StateReceiver file = stores.receive();
        try {
            return new PartialState(damaged).writeTo(file, meta, version);
        } catch (IOException | RuntimeException failed) {
            file.abort();
            throw failed;
        }
    }

    private Written writeTo(StateStores.StateReceiver file, StateMeta meta, int version) throws IOException {
        Map<StateTable, TreeMap<String, byte[]>> sessions = new TreeMap<>();
        boolean hasSessions = true;
        for (StateTable table : SESSION_TABLES) {
            TreeMap<String, byte[]> rows = new TreeMap<>();
            hasSessions &= read(table, rows::put).isEmpty();
            sessions.put(table, rows);
        }
        if (!hasSessions) {
            losses.add("all sessions, with their ephemeral znodes");
            sessions.clear();
        }
        readZnodes(sessions.getOrDefault(StateTable.SESSIONS, new TreeMap<>()).keySet());
        for (String path = "/"; path != null; path = znodes.after(path)) {
            BinaryWriter encoded = new BinaryWriter();
            Objects.requireNonNull(znodes.get(path)).writeTo(encoded);
            write(file, StateTable.ZNODES, StateTable.ZNODES.storedKey(path), encoded.toByteArray());
        }
        for (Map.Entry<StateTable, TreeMap<String, byte[]>> table : sessions.entrySet()) {
            for (Map.Entry<String, byte[]> row : table.getValue().entrySet()) {
                write(file, table.getKey(), row.getKey(), row.getValue());
            }
        }
        Map<String, Long> settings = settings(version);
        for (Map.Entry<String, Long> row : settings.entrySet()) {
            write(file, StateTable.SETTINGS, row.getKey(), bytesOf(row.getValue()));
        }
        Znode marker = Objects.requireNonNull(znodes.get(MARKER.value()));
        write(
                file,
                StateTable.CHANGES,
                StateRows.hex(meta.applied().value()),
                ChangeLog.firstBlock(meta.applied(), MARKER, marker));
        long chain = ChainHash.extend(meta.chain(), meta.applied(), bytesOf(digest.value()));
        StateMeta written = new StateMeta(meta.applied(), chain, digest.value());
        return new Written(
                file.finish(written), written, losses(settings.getOrDefault(SettingDefinition.UNDO_MILLIS, 0L) > 0));
    }

    private String losses(boolean hadUndoLog) {
        List<String> named =
                new ArrayList<>(List.of(hadUndoLog ? "the change log and the undo log" : "the change log"));
        named.addAll(losses.subList(0, Math.min(losses.size(), LOSSES_NAMED_MAX)));
        int more = losses.size() - LOSSES_NAMED_MAX;
        return String.join("; ", named) + (more > 0 ? "; and " + more + " more" : "");
    }

    private void readZnodes(Set<String> sessions) throws IOException {
        StateTable table = StateTable.ZNODES;
        for (RowPage.Range gap : read(table, (key, row) -> keep(table.keyOf(key), Znode.decode(row), sessions))) {
            String after = gap.from().isEmpty()
                    ? "the beginning"
                    : table.keyOf(gap.from().replace("\0", ""));
            String before = gap.before() == null ? "the end" : table.keyOf(gap.before());
            losses.add("the znodes between " + after + " and " + before);
        }
        ZnodeTree.BUILT_IN.forEach(this::addIfMissing);
        forEachParent(this::addIfMissing);
        forEachParent(path -> {
            Znode parent = Objects.requireNonNull(znodes.get(path));
            znodes.put(path, parent.withNumChildren(parent.numChildren() + 1));
        });
    }

    private void keep(String path, Znode znode, Set<String> sessions) {
        if (!znode.isEphemeral()
                || sessions.contains(StateRows.hex(znode.ephemeralOwner().value()))) {
            znodes.put(path, znode.withNumChildren(0));
            hasAcls |= znode.acl() != null;
        }
    }

    /** For each znode except the root, passes the path of its parent to the visitor. */
    private void forEachParent(Consumer<String> visitor) {
        for (String path = znodes.after("/"); path != null; path = znodes.after(path)) {
            visitor.accept(parentOf(path));
        }
    }

    /**
     * Recreates lost parent znodes. If any znode has an ACL, the recreated parents deny all access, so that losing an
     * ACL does not expose anything.
     */
    private void addIfMissing(String path) {
        for (String at = path; znodes.get(at) == null; at = parentOf(at)) {
            znodes.put(at, Znode.placeholder(hasAcls ? List.of(new Acl(0, Identity.ANYONE)) : null));
            losses.add("the data and ACL of " + at + ", which is now empty"
                    + (hasAcls ? " and inaccessible to clients" : ""));
        }
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    private Map<String, Long> settings(int version) throws IOException {
        TreeMap<String, Long> rows = new TreeMap<>();
        if (read(StateTable.SETTINGS, (key, row) -> rows.put(key, new BinaryReader(row).readLong()))
                .isEmpty()) {
            return rows;
        }
        rows.putIfAbsent(SemanticsVersion.SETTING, (long) version);
        rows.putIfAbsent(StateMachine.TIME_SETTING, 0L);
        for (SettingDefinition setting :
                SettingDefinition.of(Math.toIntExact(rows.getOrDefault(SemanticsVersion.SETTING, 0L)))) {
            long assumed = setting.name().equals(SettingDefinition.ENFORCE_ACLS) ? 1 : setting.initial();
            if (rows.putIfAbsent(setting.name(), assumed) == null) {
                losses.add("the setting " + setting.name() + ", which is now " + assumed);
            }
        }
        return rows;
    }

    private List<RowPage.Range> read(StateTable table, BiConsumer<String, byte[]> rows) throws IOException {
        return damaged.read(table, (ignored, key, row) -> rows.accept(key, row));
    }

    private void write(StateStores.StateReceiver file, StateTable table, String key, byte[] row) throws IOException {
        StateChunk chunk = StateChunk.of(table, List.of(key), List.of(row));
        digest.accept(chunk);
        file.accept(chunk);
    }

    private static byte[] bytesOf(long number) {
        return new BinaryWriter(Long.BYTES).writeLong(number).toByteArray();
    }
}
