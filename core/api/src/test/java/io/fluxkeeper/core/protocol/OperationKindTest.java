package io.fluxkeeper.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OperationKindTest {
    @Test
    void everyOperationHasExactlyOneRow() {
        assertThat(Stream.of(OperationKind.values()).<Class<?>>map(OperationKind::type))
                .containsExactlyInAnyOrderElementsOf(
                        implementationsOf(Operation.class).toList());
    }

    private static Stream<Class<?>> implementationsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(OperationKindTest::implementationsOf)
                : Stream.of(type);
    }
}
