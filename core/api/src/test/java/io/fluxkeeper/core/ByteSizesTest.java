package io.fluxkeeper.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ByteSizesTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "010, 10",
        "+5, 5",
        "9223372036854775807, 9223372036854775807",
        "999999999999999999b, 999999999999999999",
        "1.5B, 1",
        "2 k, 2048",
        "8m, 8388608",
        "1G, 1073741824",
        "512Mi, 536870912",
        "1.5GiB, 1610612736",
        "1tib, 1099511627776",
        "0.001kB, 1",
        "4MB, 4000000",
        "4 gb, 4000000000"
    })
    void readsEverySpelling(String text, long bytes) {
        assertThat(ByteSizes.parse(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MB", "-1", "-1k", "1.5", "1e3", "1,5G", "1iB", "4Mbit", "14d", "8589934592GiB"})
    void refusesOtherText(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ByteSizes.parse(text))
                .withMessageContaining("not '" + text + "'");
    }
}
