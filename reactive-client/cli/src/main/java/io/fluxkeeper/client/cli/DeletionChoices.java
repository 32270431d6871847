package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEvent;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The ranges among which a user must choose if the deletion to undo is in doubt. */
final class DeletionChoices {
    private DeletionChoices() {}

    /** Returns each range with what it restores. */
    static Map<Deletion, String> of(List<PastEvent> timeline) {
        Map<Deletion, String> choices = new LinkedHashMap<>();
        for (PastEvent event : Deletion.candidates(timeline)) {
            String what = Timeline.time(event) + ", " + Timeline.describe(event)
                    + (event.path() == null ? "" : " at " + event.path())
                    + (event.by() == null ? "" : " by " + event.by());
            choices.put(Deletion.of(event), "to undo " + what);
            for (Zxid start : event.possibleStarts()) {
                choices.put(
                        new Deletion(start, event.last(), false),
                        start.isAfter(event.first())
                                ? "to undo only the end of that, with the later znodes of the paths that were deleted twice"
                                : "to undo that and all deletes since " + timeOf(start, timeline)
                                        + ", with the earliest znode of each path");
            }
        }
        return choices;
    }

    private static String timeOf(Zxid start, List<PastEvent> timeline) {
        return timeline.stream()
                .filter(event -> event.first().equals(start))
                .findFirst()
                .map(Timeline::time)
                .orElse("zxid " + start);
    }

    /** Asks for the number of a range. Returns null for any other answer, and for none. */
    static @Nullable Deletion ask(Prompt prompt, List<Deletion> ranges) throws InterruptedException {
        try {
            String answer = prompt.ask("Which one? [1-" + ranges.size() + "] ");
            int number = answer != null && answer.strip().matches("\\d{1,9}") ? Integer.parseInt(answer.strip()) : 0;
            return number >= 1 && number <= ranges.size() ? ranges.get(number - 1) : null;
        } catch (IOException | TimeoutException unanswered) {
            return null;
        }
    }
}
