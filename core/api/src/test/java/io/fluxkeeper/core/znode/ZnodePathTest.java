package io.fluxkeeper.core.znode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Invalid paths and their error messages. */
class ZnodePathTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            ~~        | a path must not be empty; use / for the root
            a/b       | a path must start with /: "a/b"
            /a/       | a path must not end with /: "/a/"
            //        | a path must not have an empty segment (//): found at index 1 in "//"
            /a//b     | a path must not have an empty segment (//): found at index 3 in "/a//b"
            /.        | a path must not have a relative segment (. or ..): found at index 1 in "/."
            /a/../b   | a path must not have a relative segment (. or ..): found at index 3 in "/a/../b"
            """)
    void nonCanonicalPathIsRejected(String path, String sentence) {
        assertThatThrownBy(() -> ZnodePath.of(path))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(sentence);
    }

    /** Tests the boundaries of each range that ZooKeeper forbids, including a surrogate pair. */
    @Test
    void rejectsCharactersThatZooKeeperForbids() {
        for (char forbidden : new char[] {0, 1, 0x1f, 0x7f, 0x9f, 0xd800, 0xdfff, 0xe000, 0xf8ff, 0xfff0, 0xffff}) {
            assertThatThrownBy(() -> ZnodePath.of("/ab" + forbidden))
                    .hasMessage(String.format("character U+%04X at index 3 is not allowed in a path", (int) forbidden));
        }
        for (char allowed : new char[] {0x20, 0x7e, 0xa0, 0xd7ff, 0xf900, 0xffef}) {
            assertThat(ZnodePath.of("/" + allowed).name()).isEqualTo(String.valueOf(allowed));
        }
        assertThat(ZnodePath.of("/.a/..b/a.").name()).isEqualTo("a.");
    }

    /** The alphabet has a character on each side of every bound in the check for plain paths. */
    @Test
    void acceptsExactlyTheValidShortPaths() {
        List<String> paths = List.of("/");
        for (int length = 1; length <= 4; length++) {
            paths = paths.stream()
                    .flatMap(path -> "\u001f -./0~\u007f\u00e4".chars().mapToObj(c -> path + (char) c))
                    .toList();
            for (String path : paths) {
                boolean valid = path.matches("(/(?!\\.\\.?(/|$))[ -.0-~\u00e4]+)+");

                assertThat(catchThrowable(() -> ZnodePath.of(path)) == null)
                        .as(path)
                        .isEqualTo(valid);
            }
        }
    }

    @Test
    void pathInErrorMessageIsTruncatedAndSanitized() {
        assertThatThrownBy(() -> ZnodePath.of("\u0007" + "x".repeat(1_000)))
                .hasMessage("a path must start with /: \"?" + "x".repeat(199) + "...\"");
    }
}
