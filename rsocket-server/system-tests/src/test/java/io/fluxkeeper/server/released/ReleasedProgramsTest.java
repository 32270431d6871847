package io.fluxkeeper.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fluxkeeper.server.released.CliTranscript.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replays what scripts rely on in the last release: the commands, flags, output and exit codes of the command line, and the output of
 * ZooKeeper's four-letter words. Additions are allowed. Any other difference needs a step in the upgrade guide.
 */
@Tag("slow")
class ReleasedProgramsTest {
    private static final Pattern FLAG = Pattern.compile("(?<![\\w-])(--[a-zA-Z][\\w-]*|-[a-zA-Z](?![\\w-]))");
    /** The exit code for an error from the service, whose message names the error code. Other wording may change. */
    private static final int REFUSED = 1;

    private static final String NOTHING_REVOKED = "{\"name\":\"ann\",\"revoked\":false}";

    private static final Pattern REFUSAL = Pattern.compile("^fluxkeeper: [A-Z_]+:");
    private static final Pattern SETTINGS = Pattern.compile("^(--json )?settings");
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void fourLetterWordsAreBackwardCompatible() throws IOException {
        List<String> gone = new ArrayList<>(Files.readAllLines(ReleasedPrograms.file("words.txt")));
        gone.removeAll(ZooKeeperWords.lines());

        assertThat(gone).as("removed from the four-letter words, or changed").isEmpty();
    }

    @Test
    void cliCommandsAreBackwardCompatible() throws IOException {
        List<Ran> before = CliTranscript.read(Files.readAllLines(ReleasedPrograms.file("cli.txt")));
        List<Ran> today = CliTranscript.run(before.stream()
                .map(Ran::command)
                .map(ReleasedProgramsTest::upgraded)
                .toList());

        List<String> broken = new ArrayList<>();
        for (int i = 0; i < before.size(); i++) {
            compare(before.get(i), today.get(i), broken);
        }
        assertThat(broken).as("removed from the command line, or changed").isEmpty();
    }

    /** Follows the upgrade guide's step for a file with lines that have no ACL. */
    private static String upgraded(String command) {
        return command.replaceFirst("^(--json )?import (?=.* < )", "$0--acl ");
    }

    private static void compare(Ran before, Ran today, List<String> broken) throws IOException {
        String command = "fluxkeeper " + before.command() + ": ";
        if (before.output().contains(NOTHING_REVOKED)) {
            if (today.code() != REFUSED) {
                broken.add(command + "exit code " + today.code() + ", although the upgrade guide says that it fails");
            }
        } else if (today.code() != before.code()) {
            broken.add(command + "exit code " + today.code() + ", was " + before.code() + " " + today.complaints());
        } else if (before.command().endsWith("--help") || before.command().startsWith("help")) {
            found(FLAG, before.output()).stream()
                    .filter(flag -> !found(FLAG, today.output()).contains(flag))
                    .forEach(flag -> broken.add(command + "no " + flag));
        } else if (before.command().equals("status")) {
            List<String> columns = List.of(today.output().get(0).split(" +"));
            List.of(before.output().get(0).split(" +")).stream()
                    .filter(column -> !columns.contains(column))
                    .forEach(column -> broken.add(command + "no column " + column));
        } else if (SETTINGS.matcher(before.command()).find()) {
            List<String> rows = rows(before.output(), before.output());
            if (!seen(rows(today.output(), before.output()), rows).equals(rows)) {
                broken.add(command + "prints " + today.output() + ", was " + before.output());
            }
        } else if (!seen(today.output(), before.output()).equals(before.output())) {
            broken.add(command + "prints " + today.output() + ", was " + before.output());
        } else if (before.code() == REFUSED
                && !found(REFUSAL, today.complaints()).equals(found(REFUSAL, before.complaints()))) {
            broken.add(command + "complains of " + today.complaints() + ", was " + before.complaints());
        }
    }

    /** Keeps only the settings that the release had, and ignores column widths, which depend on all rows. */
    private static List<String> rows(List<String> output, List<String> before) {
        Set<String> names = before.stream().map(ReleasedProgramsTest::name).collect(Collectors.toSet());
        return output.stream()
                .filter(row -> names.contains(name(row)))
                .map(row -> row.replaceAll(" +", " "))
                .toList();
    }

    /** The first column, or the first field. */
    private static String name(String row) {
        return row.split("[ ,]", 2)[0];
    }

    /** Reduces JSON lines to the fields that the release had. */
    private static List<String> seen(List<String> today, List<String> before) throws JsonProcessingException {
        List<String> seen = new ArrayList<>(today);
        for (int i = 0; i < Math.min(today.size(), before.size()); i++) {
            if (today.get(i).startsWith("{") && before.get(i).startsWith("{")) {
                JsonNode line = JSON.readTree(today.get(i));
                removeNewFields(line, JSON.readTree(before.get(i)));
                seen.set(i, line.toString());
            }
        }
        return seen;
    }

    private static void removeNewFields(JsonNode today, JsonNode before) {
        if (today instanceof ObjectNode object) {
            object.properties().removeIf(field -> !before.has(field.getKey()));
            object.properties().forEach(field -> removeNewFields(field.getValue(), before.get(field.getKey())));
        }
    }

    private static List<String> found(Pattern pattern, List<String> lines) {
        return lines.stream()
                .flatMap(line -> pattern.matcher(line).results())
                .map(MatchResult::group)
                .distinct()
                .toList();
    }
}
