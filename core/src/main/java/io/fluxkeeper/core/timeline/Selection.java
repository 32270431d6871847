package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.undo.Labels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Picks the deletions, or the changes, that get a row in the reply. */
final class Selection {
    /** The reply has this many of the latest events, as many of the largest and of the root's, and as many for other subtrees. */
    private static final int EVENTS_MAX = 25;

    private static final Comparator<Event> LARGEST_FIRST = Comparator.comparing(
            Event::span,
            Comparator.comparingInt(Span::missing).thenComparingInt(Span::count).reversed());

    private Selection() {}

    /** @param everySubtree whether to add the latest event of the subtrees that would have no row */
    static List<Event> of(List<Event> newestFirst, boolean everySubtree) {
        List<Event> selected = Stream.of(
                        newestFirst.stream(),
                        newestFirst.stream().sorted(LARGEST_FIRST),
                        newestFirst.stream().filter(event -> event.span().root()))
                .flatMap(events -> events.limit(EVENTS_MAX))
                .distinct()
                .toList();
        return everySubtree
                ? Stream.concat(selected.stream(), ofOtherSubtrees(newestFirst, selected).stream())
                        .toList()
                : selected;
    }

    /**
     * Higher subtrees come first, so that many directories below one parent cannot push out that parent's siblings. Nor do their rows stand
     * for an event at the parent itself.
     */
    private static List<Event> ofOtherSubtrees(List<Event> newestFirst, List<Event> selected) {
        Set<String> listed = new HashSet<>();
        Set<String> withOwnRow = new HashSet<>();
        selected.forEach(event -> withOwnRow.add(event.span().path()));
        withOwnRow.forEach(path -> addWithAncestors(path, listed));
        List<Event> rest = new ArrayList<>(newestFirst);
        List<Event> added = new ArrayList<>();
        for (int depth = 1; !rest.isEmpty() && added.size() < EVENTS_MAX; depth++) {
            for (Event event : rest) {
                String path = event.span().path();
                String subtree = Folds.cut(path, depth);
                if (added.size() < EVENTS_MAX && !(subtree.equals(path) ? withOwnRow : listed).contains(subtree)) {
                    added.add(event);
                    withOwnRow.add(path);
                    addWithAncestors(path, listed);
                }
            }
            rest.removeIf(event -> withOwnRow.contains(event.span().path()));
        }
        return added;
    }

    private static void addWithAncestors(String path, Set<String> paths) {
        for (int depth = Labels.depthOf(path); depth >= 0; depth--) {
            paths.add(Folds.cut(path, depth));
        }
    }
}
