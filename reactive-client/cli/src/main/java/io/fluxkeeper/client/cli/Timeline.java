package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Formats the timeline of a subtree. */
final class Timeline {
    private Timeline() {}

    /** @param folded whether a steady row may span many runs, which nobody means to undo together */
    static List<String> lines(List<PastEvent> events, boolean folded) {
        List<List<String>> rows =
                new ArrayList<>(List.of(List.of("TIME", "PATH", "EVENT", "BY", "OPTIONS FOR REVERT")));
        events.forEach(event -> rows.add(List.of(
                time(event),
                Objects.toString(event.path(), "-"),
                describe(event),
                Objects.toString(event.by(), "-"),
                folded && event.steady() ? "-" : String.join(" ", options(event)))));
        return OutputFormat.table(rows);
    }

    /** Explains how to act on the rows. */
    static List<String> advice(List<PastEvent> events, boolean folded) {
        List<String> lines = new ArrayList<>(
                List.of(
                        events.stream().allMatch(event -> event.path() != null)
                                ? "to undo a row, run 'fluxkeeper revert' with its path and options"
                                : "this peer does not report paths, and a row's options revert the whole subtree that you name;"
                                        + " find the smallest path whose timeline has the row, and run 'fluxkeeper revert' with that"));
        for (PastEvent event : events) {
            Zxid earliest = event.earliest();
            if (folded && earliest != null && event.missing() > 0) {
                lines.add(
                        "the deletion " + Deletion.of(event) + " may continue an earlier one; for both, give the range "
                                + new Deletion(earliest, event.last(), false));
            }
        }
        if (folded && events.stream().anyMatch(PastEvent::steady)) {
            lines.add("--unfold lists the runs of steady activity");
        }
        return lines;
    }

    private static List<String> options(PastEvent event) {
        return event.deletion() ? options(Deletion.of(event)) : List.of("--to", PastPoint.argument(event.before()));
    }

    static List<String> options(Deletion deletion) {
        return List.of("--undelete", "--deletion", deletion.toString());
    }

    static String time(PastEvent event) {
        return Instant.ofEpochMilli(event.timeMillis())
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    static String describe(PastEvent event) {
        return (event.steady() ? "steady: " : "")
                + (event.truncated() ? "at least " : "")
                + (event.deletion()
                        ? OutputFormat.znodes(event.count()) + " deleted"
                        : event.count() + (event.count() == 1 ? " change" : " changes"))
                + duration(Duration.ofMillis(event.endMillis() - event.timeMillis()))
                + (event.deletion() && event.missing() < event.count()
                        ? ", " + event.missing() + " still missing"
                        : "");
    }

    private static String duration(Duration time) {
        if (time.toHours() > 1) {
            return " in " + time.toHours() + " h";
        } else if (time.toMinutes() > 1) {
            return " in " + time.toMinutes() + " min";
        }
        return time.toSeconds() > 0 ? " in " + time.toSeconds() + " s" : "";
    }

    static JsonLine json(PastEvent event) {
        return new JsonLine()
                .put("type", event.deletion() ? "deletion" : "change")
                .put("first", event.first().toString())
                .put("last", event.last().toString())
                .put("time", event.timeMillis())
                .put("endTime", event.endMillis())
                .put("count", event.count())
                .put("missing", event.missing())
                .put("root", event.root())
                .put("truncated", event.truncated())
                .put("path", Objects.toString(event.path(), null))
                .put("by", event.by())
                .put("session", Objects.toString(event.session(), null))
                .put("steady", event.steady())
                .put("earliest", Objects.toString(event.earliest(), null));
    }
}
