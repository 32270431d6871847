package io.fluxkeeper.core.znode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ZnodeNamesTest {
    private static final List<String> PIECES =
            List.of("", ".", "/", "%", "u", "2F", "$1", "\\", "\0", "\ud83d", "\ude00", "\uffff");

    private static Stream<String> extended(String key) {
        return PIECES.stream().map(key::concat);
    }

    @Test
    void everyKeyNamesOneChildAndComesBack() {
        ZnodePath parent = ZnodePath.of("/tenants");
        Stream<String> characters =
                IntStream.rangeClosed(0, Character.MAX_VALUE).mapToObj(Character::toString);
        Stream<String> mixtures = extended("")
                .flatMap(ZnodeNamesTest::extended)
                .flatMap(ZnodeNamesTest::extended)
                .flatMap(ZnodeNamesTest::extended);

        assertThat(Stream.concat(characters, mixtures).filter(key -> {
                    ZnodePath child = parent.child(ZnodeNames.encode(key));
                    return !parent.equals(child.parent()) || !key.equals(ZnodeNames.decode(child.name()));
                }))
                .isEmpty();
    }

    /** Applications store these names, so they must never change. */
    @ParameterizedTest
    @CsvSource({
        "acme, acme",
        "Zoë v1.2, Zoë v1.2",
        "acme/limit, acme%2Flimit",
        "100%, 100%25",
        "'', %",
        ".., %2E%2E",
        "..., ...",
        "\ud83d\ude00, %uD83D%uDE00"
    })
    void namesAreStable(String key, String name) {
        assertThat(ZnodeNames.encode(key)).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "100%", "%2f", "%41", "%u002F", "%u2F", "a/b", "."})
    void noKeyHasASecondName(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> ZnodeNames.decode(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"acme/limit", "/acme", "acme/", "", ".", "..", "a\nb", "\ud83d\ude00"})
    void aChildsNameMustBeOneSegment(String name) {
        for (ZnodePath parent : List.of(ZnodePath.ROOT, ZnodePath.of("/tenants"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> parent.child(name))
                    .withMessageContaining("ZnodeNames.encode");
        }
    }
}
