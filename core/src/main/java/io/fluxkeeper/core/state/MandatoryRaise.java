package io.fluxkeeper.core.state;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.tree.ReservedPaths;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Plans the transactions that bring an older state to {@link SemanticsVersion#OLDEST_SERVED}. Each step follows from the state alone, so
 * any leader continues where the last one stopped.
 */
public final class MandatoryRaise {
    /** The most znodes that one step moves. */
    private static final int MOVED_ZNODES_MAX = 100;

    /** A step moves at most this many bytes, unless a single znode has more. */
    private static final int MOVED_BYTES = 256 << 10;

    /**
     * One transaction on the way.
     *
     * @param warnings what the operator should know about its consequences
     */
    public record Step(Transaction.Body body, List<String> warnings) {}

    private MandatoryRaise() {}

    /** @param version the version to raise the state to */
    public static Step next(StateMachine state, int version) {
        String reserved = ReservedPaths.findConflict(state.tree(), state.semanticsVersion(), version);
        return reserved == null ? raise(state, version) : moveAside(state.tree(), reserved);
    }

    private static Step raise(StateMachine state, int version) {
        SortedMap<String, Long> changes = new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) version));
        List<String> warnings = new ArrayList<>();
        if (state.applied().isAfter(Zxid.ZERO)) {
            warnings.add("Raising the semantics version from " + state.semanticsVersion() + " to " + version
                    + ". Releases before 0.7.0 can no longer open this data");
        }
        if (!state.follows(Rule.ACCESS_CONTROL)) {
            changes.put(SettingDefinition.ENFORCE_ACLS, 1L);
            if (state.tree().hasAcls()) {
                warnings.add("The stored ACLs were ignored so far, and are enforced from now on. If that locks clients"
                        + " out, run `fluxkeeper settings enforceAcls=0` as an operator");
            }
        }
        if (!state.follows(Rule.QUOTAS)) {
            state.tree()
                    .quotas()
                    .paths()
                    .forEach(path ->
                            warnings.add("The quota of " + path + " was ignored so far, and is enforced from now on"));
        }
        return new Step(new Transaction.ChangeSettings(changes), warnings);
    }

    /**
     * Moves a part of a subtree: a parent is copied before its children, and deleted after them. The top's czxid makes the new name
     * unique, and is the same for every leader because the top goes last.
     */
    private static Step moveAside(ZnodeTree tree, String top) {
        Znode topZnode = Objects.requireNonNull(tree.get(top));
        String copy = top + "-moved-" + Long.toHexString(topZnode.czxid().value());
        if (tree.get(copy) == null) {
            return write(
                    List.of(create(copy, topZnode)),
                    List.of("Moving " + top + " to " + copy + ", because the service reserves that path"));
        }
        String parent = top;
        while (tree.get(copy) != null) {
            List<String> names = tree.children(parent, null, MOVED_ZNODES_MAX, Integer.MAX_VALUE)
                    .names();
            if (names.isEmpty()) {
                return write(List.of(delete(parent)), List.of());
            }
            List<Operation> moves = moveLeaves(tree, parent, copy, names);
            if (!moves.isEmpty()) {
                return write(moves, List.of());
            }
            parent += "/" + names.getFirst();
            copy += "/" + names.getFirst();
        }
        return write(List.of(create(copy, Objects.requireNonNull(tree.get(parent)))), List.of());
    }

    /** Moves the first of these children, up to one that has children or already has a copy. */
    private static List<Operation> moveLeaves(ZnodeTree tree, String parent, String copy, List<String> names) {
        List<Operation> moves = new ArrayList<>();
        long bytes = 0;
        for (String name : names) {
            Znode child = Objects.requireNonNull(tree.get(parent + "/" + name));
            bytes += child.dataLength() + 2L * (copy.length() + name.length());
            if (child.numChildren() > 0
                    || tree.get(copy + "/" + name) != null
                    || (bytes > MOVED_BYTES && !moves.isEmpty())) {
                break;
            }
            moves.add(create(copy + "/" + name, child));
            moves.add(delete(parent + "/" + name));
        }
        return moves;
    }

    /** The copy of an ephemeral znode is persistent, because only its own session could create another one. */
    private static Operation create(String path, Znode like) {
        return new Operation.Create(path, like.data(), CreateMode.PERSISTENT, like.acl());
    }

    private static Operation delete(String path) {
        return new Operation.Delete(ZnodePath.of(path), Operation.ANY_VERSION);
    }

    private static Step write(List<Operation> operations, List<String> warnings) {
        return new Step(new Transaction.Write(null, 0, true, operations, List.of()), warnings);
    }
}
