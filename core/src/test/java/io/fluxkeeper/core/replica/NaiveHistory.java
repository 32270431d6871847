package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.NaiveTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Every change of the model, each with the ACLs of the whole tree just before the change. */
final class NaiveHistory {
    record Entry(Zxid zxid, int ordinal, NaiveTree.Event event, Map<String, List<Acl>> aclsBefore) {
        ZnodePath path() {
            return ZnodePath.of(event.path());
        }
    }

    final List<Entry> entries = new ArrayList<>();
    private final Map<String, List<Acl>> acls = new HashMap<>();

    void add(Zxid zxid, List<NaiveTree.Event> events) {
        for (int i = 0; i < events.size(); i++) {
            NaiveTree.Event event = events.get(i);
            entries.add(new Entry(zxid, i, event, new HashMap<>(acls)));
            acls.put(event.path(), event.type() == ChangeType.DELETED ? null : event.acl());
        }
    }

    /**
     * The highest ancestor of a change, from {@code top} down, that was unreadable then or has been since; null for
     * none.
     */
    @Nullable ZnodePath closedAncestor(int index, ZnodePath top, Predicate<List<Acl>> readable) {
        Entry entry = entries.get(index);
        ZnodePath highest = null;
        for (ZnodePath at = entry.path().parent(); at != null && top.contains(at); at = at.parent()) {
            if (!readable.test(entry.aclsBefore.get(at.value())) || isClosedLater(index, at, readable)) {
                highest = at;
            }
        }
        return highest;
    }

    /** Whether a path is unreadable now, or was at a later change that set its ACL or deleted one of its children. */
    boolean isClosedLater(int index, ZnodePath path, Predicate<List<Acl>> readable) {
        for (Entry later : entries.subList(index + 1, entries.size())) {
            boolean set =
                    later.event.type() == ChangeType.ACL_CHANGED && later.path().equals(path);
            boolean childDeleted = later.event.type() == ChangeType.DELETED
                    && path.equals(later.path().parent());
            if ((set || childDeleted) && !readable.test(later.aclsBefore.get(path.value()))
                    || set && !readable.test(later.event.acl())) {
                return true;
            }
        }
        return !readable.test(acls.get(path.value()));
    }
}
