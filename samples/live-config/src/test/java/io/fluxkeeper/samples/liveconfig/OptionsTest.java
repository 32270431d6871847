package io.fluxkeeper.samples.liveconfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionsTest {
    @Test
    void acceptsValuesAfterASpaceOrAnEqualsSign() {
        assertThat(Options.of("--port", "8080", "--connect=127.0.0.1:7401,127.0.0.1:7402", "--name", "a"))
                .isEqualTo(new Options(8080, List.of("127.0.0.1:7401", "127.0.0.1:7402"), "a"));
        assertThat(Options.of()).isEqualTo(new Options(0, List.of(), null));
    }

    @ParameterizedTest
    @CsvSource({
        "--port=http, '--port must be 0 to 65535, not http'",
        "--port=70000, '--port must be 0 to 65535, not 70000'",
        "--port, --port needs a value",
        "--connect=here, '--connect must be HOST:PORT,..., not here'",
        "--name=a/b, 'must be a name without a slash, not \"a/b\"'",
        "--prot=1, unknown option --prot",
    })
    void invalidOptionsAreReported(String argument, String words) {
        assertThatThrownBy(() -> Options.of(argument)).hasMessageContaining(words);
    }
}
