package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.undo.UndoRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells steady activity from the rest, by the {@link Habit} of its session, or else of its client, or else of all other clients. */
final class Habits {
    /** Further habits have to be learned again from the spans at hand. */
    private static final int REMEMBERED_MAX = 2_048;

    private final boolean deletes;
    private final Map<Key, Habit> remembered = new HashMap<>();

    /** Short sessions, and clients that come only once, have a habit together. */
    private enum Scope {
        SESSION,
        CLIENT,
        ANYBODY
    }

    private record Key(Scope scope, int session, @Nullable String name, String directory) {}

    Habits(boolean deletes) {
        this.deletes = deletes;
    }

    /** Learns from the spans, and returns the steady ones. */
    Set<Span> steadyOf(Collection<Span> spans) {
        Set<Span> steady = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Span> rest = new ArrayList<>(spans);
        rest.sort(Span.BY_START);
        for (Scope scope : Scope.values()) {
            Set<Span> usual = usualOf(rest, scope);
            if (scope != Scope.SESSION) {
                // Such a session has no habit of its own, so the small transactions of its accident are no routine.
                Set<Integer> unusual = rest.stream()
                        .filter(span -> span.writer().hasSession() && !usual.contains(span))
                        .map(span -> span.writer().hash())
                        .collect(Collectors.toSet());
                usual.removeIf(span -> unusual.contains(span.writer().hash()));
            }
            steady.addAll(usual);
            rest.removeIf(usual::contains);
        }
        return steady;
    }

    private Set<Span> usualOf(List<Span> spans, Scope scope) {
        Map<Key, List<Span>> groups = new HashMap<>();
        for (Span span : spans) {
            String directory = span.directory();
            if (directory != null && !span.root()) {
                int session = scope == Scope.SESSION ? span.writer().hash() : UndoRecords.UNKNOWN_WRITER;
                String name = scope == Scope.ANYBODY ? null : span.writer().name();
                groups.computeIfAbsent(new Key(scope, session, name, directory), key -> new ArrayList<>())
                        .add(span);
            }
        }
        Set<Span> usual = Collections.newSetFromMap(new IdentityHashMap<>());
        groups.forEach((key, group) -> {
            Habit known = remembered.get(key);
            if (known == null && group.size() == 1) {
                return;
            }
            Habit habit = known == null ? new Habit() : known;
            habit.learn(group);
            if (habit.isEstablished(scope == Scope.SESSION)) {
                usual.addAll(habit.usualOf(group, deletes));
                if (remembered.size() < REMEMBERED_MAX) {
                    remembered.put(key, habit);
                }
            }
        });
        return usual;
    }
}
