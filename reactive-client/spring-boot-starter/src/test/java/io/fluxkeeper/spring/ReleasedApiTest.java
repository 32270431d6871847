package io.fluxkeeper.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.released.PublicApi;
import io.fluxkeeper.core.released.ReleasedData;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the starter keeps the public classes and members of each release. Additions are allowed. */
class ReleasedApiTest {
    @ParameterizedTest
    @MethodSource("commitsWithStarter")
    void publicApiIsBackwardCompatible(String commit) throws IOException {
        assertThat(PublicApi.removedSince("/released/" + commit + "/starter-api.txt"))
                .as("removed from the starter's API, or changed")
                .isEmpty();
    }

    static Stream<String> commitsWithStarter() {
        return ReleasedData.commitsSince("31d7d29");
    }
}
