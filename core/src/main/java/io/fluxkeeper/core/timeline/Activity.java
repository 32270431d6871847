package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.undo.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The deletes of a subtree, or its changes. Steady ones are moved aside as they come, so that they never push out the others. */
final class Activity {
    final boolean deletes;
    private final TimelineQuery query;
    private final Habits habits;
    private final Spans unusual;

    // The steady spans go to one of these two.
    private final Spans steady;
    private final Folds folds = new Folds();

    Activity(boolean deletes, TimelineQuery query) {
        this.deletes = deletes;
        this.query = query;
        habits = new Habits(deletes);
        unusual = new Spans(query);
        steady = new Spans(query);
    }

    /** Adds one record, in any order. */
    void add(Span record) {
        unusual.add(record);
        if (unusual.isFull()) {
            // The rest of this second may yet show it to be unusual.
            moveSteady(span -> Habit.secondOf(span) != Habit.secondOf(record));
            unusual.compact();
        }
    }

    private void moveSteady(Predicate<Span> ready) {
        Set<Span> found = habits.steadyOf(unusual.all());
        for (Span span : List.copyOf(unusual.all())) {
            if (found.contains(span) && ready.test(span)) {
                unusual.remove(span);
                addSteady(span);
            }
        }
    }

    private void addSteady(Span span) {
        if (!query.folded()) {
            steady.add(span);
        } else if (span.isIn(query)) {
            folds.add(span);
        }
        if (steady.isFull()) {
            steady.compact();
        }
    }

    /** Ends the input, and returns the events of all times, newest first, without the {@link #folded} ones. */
    List<Event> finish() {
        moveSteady(span -> true);
        List<Event> events = new ArrayList<>(Bursts.of(unusual.all(), deletes, false));
        events.addAll(Bursts.of(steady.all(), deletes, true));
        events.sort(Event.NEWEST_FIRST);
        return Bursts.withReapedContainers(events);
    }

    List<Event> folded() {
        return folds.events();
    }

    /** The newest transactions that did not fit. */
    Stream<Moment> dropped() {
        return Stream.concat(Stream.ofNullable(unusual.dropped), Stream.ofNullable(steady.dropped));
    }
}
