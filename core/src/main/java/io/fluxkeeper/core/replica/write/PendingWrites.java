package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.admission.WriteAdmission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** This peer's pending writes in arrival order, indexed by request number and by session and cxid. */
final class PendingWrites {
    private final LinkedHashMap<Long, PendingWrite> byNumber = new LinkedHashMap<>();
    private final Map<SessionId, TreeMap<Long, PendingWrite>> bySession = new HashMap<>();

    /** The requests that have no cxid, by connection. */
    private final Map<Long, Set<PendingWrite>> unsequencedByConnection = new HashMap<>();

    private final WriteAdmission admission;

    PendingWrites(WriteAdmission admission) {
        this.admission = admission;
    }

    int size() {
        return byNumber.size();
    }

    void add(PendingWrite write) {
        PendingWrite before = byNumber.put(write.number, write);
        Invariant.check(before == null, "two pending writes have the same request number %s", write.number);
        admission.acquire(write.connection, write.cost);
        if (write.isSequenced()) {
            write.older = bySession
                    .computeIfAbsent(write.session, s -> new TreeMap<>())
                    .put(write.cxid, write);
        } else {
            unsequencedByConnection
                    .computeIfAbsent(write.connection, c -> new LinkedHashSet<>())
                    .add(write);
        }
    }

    /** Removes and returns the request; null if it has already been answered. */
    @Nullable PendingWrite remove(long number) {
        PendingWrite write = byNumber.remove(number);
        if (write != null) {
            forget(write);
        }
        return write;
    }

    /** Gives the request a new number and moves it to the end of the queue. Does nothing if it was already answered. */
    void renumber(PendingWrite write, long number) {
        if (byNumber.remove(write.number) != null) {
            write.renumber(number);
            byNumber.put(number, write);
        }
    }

    /** Returns the pending request with this number; null if it has already been answered. */
    @Nullable PendingWrite get(long number) {
        return byNumber.get(number);
    }

    /** All requests with that session and cxid, newest first. */
    @SuppressWarnings("MixedMutabilityReturnType")
    List<PendingWrite> of(SessionId session, long cxid) {
        TreeMap<Long, PendingWrite> of = bySession.get(session);
        PendingWrite newest = of == null ? null : of.get(cxid);
        if (newest == null) {
            return List.of();
        }
        List<PendingWrite> found = new ArrayList<>(1);
        for (PendingWrite each = newest; each != null; each = each.older) {
            found.add(each);
        }
        return found;
    }

    /** All requests, in arrival order. */
    List<PendingWrite> all() {
        return new ArrayList<>(byNumber.values());
    }

    /** Removes and returns the matching requests, in arrival order. */
    List<PendingWrite> removeIf(Predicate<PendingWrite> matches) {
        List<PendingWrite> removed = new ArrayList<>();
        for (Iterator<PendingWrite> all = byNumber.values().iterator(); all.hasNext(); ) {
            PendingWrite write = all.next();
            if (matches.test(write)) {
                all.remove();
                forget(write);
                removed.add(write);
            }
        }
        return removed;
    }

    /** Removes a connection's requests that have no cxid. */
    void removeUnsequenced(long connection) {
        Set<PendingWrite> gone = unsequencedByConnection.remove(connection);
        if (gone != null) {
            gone.forEach(write -> remove(write.number));
        }
    }

    private void forget(PendingWrite write) {
        admission.release(write.connection, write.cost);
        if (!write.isSequenced()) {
            forgetUnsequenced(write);
            return;
        }
        TreeMap<Long, PendingWrite> of = bySession.get(write.session);
        PendingWrite newest = of == null ? null : of.get(write.cxid);
        if (of == null || newest == null) {
            return;
        }
        if (newest != write) {
            unlink(newest, write);
        } else if (write.older != null) {
            of.put(write.cxid, write.older);
        } else if (of.remove(write.cxid) != null && of.isEmpty()) {
            bySession.remove(write.session);
        }
    }

    private void forgetUnsequenced(PendingWrite write) {
        Set<PendingWrite> writesOnConnection = unsequencedByConnection.get(write.connection);
        if (writesOnConnection != null && writesOnConnection.remove(write) && writesOnConnection.isEmpty()) {
            unsequencedByConnection.remove(write.connection);
        }
    }

    private static void unlink(PendingWrite newest, PendingWrite gone) {
        PendingWrite newer = newest;
        while (newer.older != null && newer.older != gone) {
            newer = newer.older;
        }
        newer.older = gone.older;
    }
}
