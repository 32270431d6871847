package io.fluxkeeper.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.released.PublicApi;
import io.fluxkeeper.core.released.ReleasedData;
import io.fluxkeeper.server.released.CliTranscript.Ran;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks compatibility with programs written for a released version: classes and their members; the commands, flags,
 * output and exit codes of the command line; and the output of ZooKeeper's four-letter words. Additions are allowed. If
 * this test fails, keep the item that it names, alongside any replacement.
 */
@Tag("slow")
class ReleasedProgramsTest {
    private static final String COMMITS = "io.fluxkeeper.core.released.ReleasedData#commits";
    private static final Pattern FLAG = Pattern.compile("(?<![\\w-])(--[a-zA-Z][\\w-]*|-[a-zA-Z](?![\\w-]))");
    /** The exit code for an error from the service, whose message names the error code. Other wording may change. */
    private static final int REFUSED = 1;

    private static final Pattern REFUSAL = Pattern.compile("^fluxkeeper: [A-Z_]+:");
    private static final Pattern SETTINGS = Pattern.compile("^(--json )?settings");
    private static final ObjectMapper JSON = new ObjectMapper();

    @ParameterizedTest
    @MethodSource(COMMITS)
    void publicApiIsBackwardCompatible(String commit) throws IOException {
        assertThat(PublicApi.removedSince("/released/" + commit + "/api.txt"))
                .as("removed from the public API, or changed")
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("commitsWithSimulation")
    void simulationApiIsBackwardCompatible(String commit) throws IOException {
        assertThat(PublicApi.removedSince("/released/" + commit + "/simulated-api.txt"))
                .as("removed from the simulation's API, or changed")
                .isEmpty();
    }

    static Stream<String> commitsWithSimulation() {
        return ReleasedData.commitsSince("31d7d29");
    }

    @ParameterizedTest
    @MethodSource("commitsWithZooKeepersPort")
    void fourLetterWordsAreBackwardCompatible(String commit) throws IOException {
        List<String> gone = new ArrayList<>(released(commit, "words.txt"));
        gone.removeAll(ZooKeeperWords.lines());

        assertThat(gone).as("removed from the four-letter words, or changed").isEmpty();
    }

    /** Returns all releases except the first. */
    static Stream<String> commitsWithZooKeepersPort() {
        return ReleasedData.commits().skip(1);
    }

    @ParameterizedTest
    @MethodSource(COMMITS)
    @Timeout(300) // replays a whole transcript
    void cliCommandsAreBackwardCompatible(String commit) throws IOException {
        List<Ran> before = CliTranscript.read(withTodaysUndoLimit(withoutLeakedLockPaths(released(commit, "cli.txt"))));
        List<Ran> today = CliTranscript.run(before.stream().map(Ran::command).toList());

        List<String> broken = new ArrayList<>();
        for (int i = 0; i < before.size(); i++) {
            compare(before.get(i), today.get(i), broken);
        }
        assertThat(broken).as("removed from the command line, or changed").isEmpty();
    }

    /** A new ensemble of 0.5.0 started with a limit on its undo log. */
    private static List<String> withTodaysUndoLimit(List<String> transcript) {
        return transcript.stream()
                .map(line -> line.replaceFirst("(?<name>undoBytesMax(?: +|\",\"value\":))134217728", "${name}0"))
                .toList();
    }

    /** Releases up to 0.4.0 left the two paths of the transcript's locks behind, and their status counted them. */
    private static List<String> withoutLeakedLockPaths(List<String> transcript) {
        boolean locks = transcript.contains("$ lock /locks/a -- true");
        return transcript.stream()
                .map(line -> locks ? line.replace("\"watches\":0,\"znodes\":10,", "\"watches\":0,\"znodes\":8,") : line)
                .toList();
    }

    private static void compare(Ran before, Ran today, List<String> broken) throws IOException {
        String command = "fluxkeeper " + before.command() + ": ";
        if (today.code() != before.code()) {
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
            if (!seen(rows(today.output(), before.output()), rows, command, broken)
                    .equals(rows)) {
                broken.add(command + "prints " + today.output() + ", was " + before.output());
            }
        } else if (!seen(today.output(), before.output(), command, broken).equals(before.output())) {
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
    private static List<String> seen(List<String> today, List<String> before, String command, List<String> broken)
            throws JsonProcessingException {
        List<String> seen = new ArrayList<>(today);
        for (int i = 0; i < Math.min(today.size(), before.size()); i++) {
            if (today.get(i).startsWith("{") && before.get(i).startsWith("{")) {
                JsonNode actual = JSON.readTree(today.get(i));
                JsonNode earlier = JSON.readTree(before.get(i));
                EarlierJson.gone(actual, earlier).forEach(field -> broken.add(command + "no field " + field));
                seen.set(i, EarlierJson.seenIn(actual, earlier).toString());
            }
        }
        return seen;
    }

    private static List<String> found(Pattern pattern, List<String> lines) {
        return lines.stream()
                .flatMap(line -> pattern.matcher(line).results())
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    private static List<String> released(String commit, String name) throws IOException {
        try (InputStream in = ReleasedProgramsTest.class.getResourceAsStream("/released/" + commit + "/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }
}
