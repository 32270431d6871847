package io.fluxkeeper.core.timeout;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No test of any module chooses how long to wait in real time, unless a constant's name gives the reason. */
class PrivateLimitsTest {
    private static final Path ROOT = Path.of("..");

    /** The first cannot depend on the test kit. The second is a project that users copy, with Spring's parent. */
    private static final List<Path> WITHOUT_KIT =
            List.of(ROOT.resolve("core/api"), ROOT.resolve("samples/spring-boot"));

    /** This test's examples, and programs that run without the test kit on their class path. */
    private static final Pattern EXEMPT =
            Pattern.compile("(PrivateLimitsTest|Waits|OlderClient|CliTranscript|ZooKeeperWords|Unfinished)\\.java");

    private static final String AMOUNT =
            "(?:\\(int\\)\\s+)?((?:Duration\\.)?of[A-Z]\\w+|\\d[\\d_]*|(?:\\w+\\.)?[A-Z][A-Z_]+\\b)";
    private static final Pattern WAIT_FOR_DURATION =
            Pattern.compile("\\.(?:block|blockFirst|blockLast|blockOptional|atMost|verify"
                    + "|succeedsWithin|failsWithin|awaitExit|run|join)\\(\\s*" + AMOUNT);
    private static final Pattern WAIT_FOR_NUMBER =
            Pattern.compile("\\.(?:setSoTimeout\\(|(?:get|await|awaitTermination|poll|waitFor"
                    + "|orTimeout)\\((?=[^,;]*,\\s*(?:TimeUnit\\.)?(?:MILLISECONDS|SECONDS|MINUTES)\\)))\\s*" + AMOUNT);
    private static final Pattern OWN_LIMIT = Pattern.compile("@Timeout\\b|\\bDuration SOON =");
    private static final Pattern DURATION_CONSTANT = Pattern.compile("\\bDuration ([A-Z_]+) =");
    private static final Pattern ALLOWED = Pattern.compile("(\\w+\\.)?(SOON|PROMISED_\\w+|BRIEF_\\w+)");

    @Test
    void everyWaitIsLimitedByTheOneConstant() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path module : modulesWithKit()) {
            try (Stream<Path> files = Files.walk(module.resolve("src/test/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (!EXEMPT.matcher(file.getFileName().toString()).matches()) {
                        limitsIn(Files.readString(file)).forEach(limit -> found.add(file.getFileName() + ": " + limit));
                    }
                }
            }
        }

        assertThat(found)
                .as("use Waits.SOON, or see \"Writing a test\" in core/docs/internals/testing.md")
                .isEmpty();
    }

    @Test
    void everyModuleRegistersTheExtensions() throws IOException {
        assertThat(modulesWithKit()).hasSizeGreaterThan(10).allSatisfy(module -> {
            assertThat(module.resolve("src/test/resources/junit-platform.properties"))
                    .content()
                    .contains("junit.jupiter.extensions.autodetection.enabled=true")
                    .doesNotContain("timeout");
            assertThat(module.resolve("pom.xml")).content().contains("test-jar");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Timeout(300)",
                "Duration SOON = Duration.ofSeconds(20);",
                "mono.block(Duration.ofSeconds(5));",
                "await().atMost(ofMinutes(1))",
                "Duration LIMIT = ofSeconds(5); steps.verify(LIMIT);",
                "latch.await(10, TimeUnit.SECONDS)",
                "future.get(LIMIT.toSeconds(), SECONDS)",
                "socket.setSoTimeout((int) LIMIT.toMillis());",
                "thread.join(10_000);"
            })
    void findsAPrivateLimit(String code) {
        assertThat(limitsIn(code)).hasSize(1);
    }

    private static List<String> limitsIn(String code) {
        Set<String> durations = DURATION_CONSTANT
                .matcher(code)
                .results()
                .map(name -> name.group(1))
                .collect(toSet());
        Stream<MatchResult> waits = Stream.concat(
                        WAIT_FOR_DURATION.matcher(code).results().filter(wait -> isDuration(wait, durations)),
                        WAIT_FOR_NUMBER.matcher(code).results())
                .filter(wait -> !ALLOWED.matcher(wait.group(1)).matches());
        return Stream.concat(waits, OWN_LIMIT.matcher(code).results())
                .map(MatchResult::group)
                .toList();
    }

    /** Methods such as {@code run} also take other arguments. */
    private static boolean isDuration(MatchResult wait, Set<String> durations) {
        String amount = wait.group(1);
        return amount.matches("(Duration\\.)?of(Millis|Seconds|Minutes|Hours)")
                || durations.contains(amount)
                || wait.group().matches("\\.join\\(\\d[\\d_]{2,}");
    }

    private static List<Path> modulesWithKit() throws IOException {
        List<Path> modules = new ArrayList<>();
        for (String top : List.of("core", "reactive-client", "rsocket-server", "samples")) {
            try (Stream<Path> directories = Files.walk(ROOT.resolve(top), 1)) {
                directories
                        .filter(module ->
                                Files.isDirectory(module.resolve("src/test/java")) && !WITHOUT_KIT.contains(module))
                        .forEach(modules::add);
            }
        }
        return modules;
    }
}
