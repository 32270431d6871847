package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.core.protocol.PastEvent;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Formats the timeline of a subtree. */
final class Timeline {
    private Timeline() {}

    static List<String> lines(List<PastEvent> events) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("TIME", "EVENT", "OPTIONS FOR REVERT")));
        events.forEach(event -> rows.add(List.of(
                time(event),
                describe(event),
                String.join(
                        " ",
                        event.deletion()
                                ? options(Deletion.of(event))
                                : List.of("--to", PastPoint.argument(event.before()))))));
        return OutputFormat.table(rows);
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
        long seconds = (event.endMillis() - event.timeMillis()) / 1_000;
        return (event.truncated() ? "at least " : "")
                + (event.deletion()
                        ? OutputFormat.znodes(event.count()) + " deleted"
                        : event.count() + (event.count() == 1 ? " change" : " changes"))
                + (seconds > 0 ? " in " + seconds + " s" : "")
                + (event.deletion() && event.missing() < event.count()
                        ? ", " + event.missing() + " still missing"
                        : "");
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
                .put("truncated", event.truncated());
    }
}
