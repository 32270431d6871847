package io.fluxkeeper.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Invalid options are rejected before any request is sent, and the error names the option. */
class ClientOptionsTest {
    static Stream<Arguments> wrong() {
        return Stream.of(
                wrong(b -> FluxkeeperClient.builder(), "addresses must not be empty"),
                wrong(b -> b.addresses("a:1"), "addresses must not contain duplicates"),
                wrong(
                        b -> b.sessionTimeout(Duration.ZERO),
                        "sessionTimeout must be positive and at most 365 days, not PT0S"),
                wrong(b -> b.sessionTimeout(Duration.ofDays(25)), "sessionTimeout must be 1 ms to 24 days, not PT600H"),
                wrong(
                        b -> b.connectTimeout(Duration.ZERO),
                        "connectTimeout must be positive and at most 365 days, not PT0S"),
                wrong(
                        b -> b.connectTimeout(Duration.ofDays(366)),
                        "connectTimeout must be positive and at most 365 days, not PT8784H"),
                wrong(
                        b -> b.requestTimeout(Duration.ofSeconds(-1)),
                        "requestTimeout must be between zero (no limit) and 365 days, not PT-1S"),
                wrong(
                        b -> b.requestTimeout(Duration.ofSeconds(Long.MAX_VALUE)),
                        "requestTimeout must be between zero (no limit) and 365 days, not PT2562047788015215H30M7S"),
                wrong(
                        b -> b.retryDelay(Duration.ofSeconds(2), Duration.ofSeconds(1)),
                        "retryDelayMax (PT1S) must be at least retryDelayMin (PT2S)"),
                wrong(
                        b -> b.keepAlive(Duration.ofSeconds(1), Duration.ofSeconds(1)),
                        "keepAliveTimeout (PT1S) must exceed keepAlive (PT1S)"),
                wrong(b -> b.pendingWritesMax(0), "pendingWritesMax must be 1 or more, not 0"),
                wrong(b -> b.pendingReadsMax(0), "pendingReadsMax must be 1 or more, not 0"));
    }

    private static Arguments wrong(UnaryOperator<FluxkeeperClientBuilder> change, String sentence) {
        return Arguments.of(change, sentence);
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("wrong")
    void aWrongOptionIsRefusedByName(UnaryOperator<FluxkeeperClientBuilder> change, String sentence) {
        FluxkeeperClientBuilder builder =
                change.apply(FluxkeeperClient.builder().addresses("a:1"));
        assertThatThrownBy(builder::connect)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(sentence);
    }

    @Test
    void addressStringIsSplitIntoAList() {
        assertThat(FluxkeeperClient.builder()
                        .addresses("a:1, b:2,[::1]:3", "c:4")
                        .options()
                        .addresses())
                .extracting(Object::toString)
                .containsExactly("a:1", "b:2", "[::1]:3", "c:4");
        assertThatThrownBy(() -> FluxkeeperClient.builder().addresses("a:1,,b:2"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("an address must be HOST:PORT, not \"\"");
    }
}
