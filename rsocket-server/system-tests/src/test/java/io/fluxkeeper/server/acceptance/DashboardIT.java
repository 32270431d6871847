package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Evaluates the dashboard's range queries with Prometheus. */
@Tag("slow")
class DashboardIT extends Installation {
    private static final Pattern RANGE_QUERY = Pattern.compile("(\\w+)\\(\\w+\\{[^}]*}(\\[[^]]+])\\)");

    @Test
    void ratesHaveValuesAtTheDefaultScrapeIntervalEvenIfAScrapeFails() throws Exception {
        List<String> checks = new ObjectMapper()
                .readTree(home.resolve("monitoring/dashboard.json").toFile()).findValuesAsText("expr").stream()
                        .flatMap(expression -> RANGE_QUERY.matcher(expression).results())
                        .map(query -> "{expr: 'count(%s(total%s))', eval_time: 6m30s, exp_samples: [{value: 1}]}"
                                .formatted(query.group(1), query.group(2)))
                        .toList();
        Path test = Files.writeString(directory.resolve("test.yml"), """
                tests:
                  - interval: 1m
                    input_series: [{series: total, values: 0 1 2 3 4 _ 6}]
                    promql_expr_test: %s
                """.formatted(checks));

        Result result = run("promtool", "test", "rules", test);

        assertThat(checks).hasSizeGreaterThan(10);
        assertThat(result.code()).as(result.output()).isZero();
    }
}
