package io.fluxkeeper.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The throughput table of README.md agrees with itself and with the benchmark's page. */
class HeadlineFiguresTest {
    private static final Path ROOT = Path.of(Files.exists(Path.of("core")) ? "" : "..");
    private static final String RATE_AND_RATIO = " ([\\d,]+) \\(([\\d.]+)×\\) \\|";
    private static final Pattern ROW = Pattern.compile("\\| ([\\d,]+) \\|" + RATE_AND_RATIO + RATE_AND_RATIO);

    @Test
    void eachRatioIsTheQuotientOfTheRatesBesideIt() throws IOException {
        assertThat(rows()).isNotEmpty().allSatisfy(row -> {
            for (int rate : List.of(2, 4)) {
                BigDecimal ratio = number(row, rate + 1);
                assertThat(ratio)
                        .as(row.group())
                        .isEqualTo(number(row, rate).divide(number(row, 1), ratio.scale(), RoundingMode.HALF_UP));
            }
        });
    }

    @Test
    void theRatesAreThoseOfTheBenchmark() throws IOException {
        String benchmark = Files.readString(ROOT.resolve("samples/benchmark/README.md"));
        for (MatchResult row : rows()) {
            assertThat(benchmark).contains("| %s | %s | %s |".formatted(row.group(1), row.group(2), row.group(4)));
        }
    }

    private static List<MatchResult> rows() throws IOException {
        return ROW.matcher(Files.readString(ROOT.resolve("README.md")))
                .results()
                .toList();
    }

    private static BigDecimal number(MatchResult row, int group) {
        return new BigDecimal(row.group(group).replace(",", ""));
    }
}
