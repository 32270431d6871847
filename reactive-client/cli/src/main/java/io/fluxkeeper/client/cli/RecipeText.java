package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.inspect.Participant;
import io.fluxkeeper.client.inspect.Recipe;
import io.fluxkeeper.client.inspect.SessionLocations;
import io.fluxkeeper.core.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Formats a recipe for the terminal: a heading, and below it the problems and the participants. */
record RecipeText(SessionLocations locations, long nowMillis) {
    private static final String INDENT = "  ";

    RecipeText(SessionLocations locations) {
        this(locations, System.currentTimeMillis());
    }

    List<String> lines(Recipe recipe) {
        List<String> lines = new ArrayList<>();
        lines.add(recipe.kind().label() + " " + recipe.path() + ": " + recipe.summary()
                + (recipe.oldest() == null ? "" : "; the oldest element is " + age(recipe.oldest()) + " old"));
        recipe.problems().forEach(problem -> lines.add(INDENT + "! " + problem));
        if (!recipe.participants().isEmpty()) {
            OutputFormat.table(recipe.participants().stream().map(this::row).toList())
                    .forEach(row -> lines.add(INDENT + row));
        }
        if (recipe.more() > 0) {
            lines.add(INDENT + "and " + recipe.more() + " more");
        }
        return lines;
    }

    private List<String> row(Participant participant) {
        boolean hasSession = !participant.owner().equals(SessionId.NONE);
        return List.of(
                participant.state().label(),
                age(participant.since()),
                participant.name().isEmpty() ? "-" : participant.name(),
                hasSession ? locations.address(participant.owner()) : "-",
                hasSession ? "session " + participant.owner() : "no session",
                participant.detail());
    }

    /** The leader's clock gave the time, and may be ahead of this machine's. */
    private String age(long sinceMillis) {
        Duration age = Duration.ofMillis(Math.max(0, nowMillis - sinceMillis));
        if (age.toDays() > 0) {
            return age.toDays() + "d" + age.toHoursPart() + "h";
        }
        if (age.toHours() > 0) {
            return age.toHours() + "h" + age.toMinutesPart() + "m";
        }
        return (age.toMinutes() > 0 ? age.toMinutes() + "m" : "") + age.toSecondsPart() + "s";
    }
}
