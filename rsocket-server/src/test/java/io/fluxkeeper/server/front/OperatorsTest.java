package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the operator token in a peer's data directory. */
class OperatorsTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 65})
    void tokenFileCorruptedByPowerLossIsRegeneratedOnce(int zeros, @TempDir Path data) throws IOException {
        Path file = Files.write(data.resolve(Operators.TOKEN_FILE), new byte[zeros]);

        String token = Operators.of(data, Set.of()).token();

        assertThat(token).matches("[0-9a-f]{64}");
        assertThat(file).hasContent(token);
        assertThat(Operators.of(data, Set.of()).token()).isEqualTo(token);
    }
}
