package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ShellWordsTest {
    @Test
    void whitespaceSplitsWordsExceptInsideQuotes() {
        assertThat(ShellWords.of("  set /a  \"two words\" ")).containsExactly("set", "/a", "two words");
        assertThat(ShellWords.of("set /a 'say \"no\"'x")).containsExactly("set", "/a", "say \"no\"x");
        assertThat(ShellWords.of(" \t ")).isEmpty();
    }

    @Test
    void emptyQuotesYieldAnEmptyWord() {
        assertThat(ShellWords.of("set /a \"\"")).containsExactly("set", "/a", "");
        assertThat(ShellWords.of("set '' /a")).containsExactly("set", "", "/a");
    }

    @Test
    void backslashEscapesTheNextCharacterExceptInSingleQuotes() {
        assertThat(ShellWords.of("a\\ b \"c\\\"d\" 'e\\f' g\\")).containsExactly("a b", "c\"d", "e\\f", "g\\");
    }

    @Test
    void backslashInDoubleQuotesIsLiteralExceptBeforeEscapableCharacters() {
        assertThat(ShellWords.of("set /pattern \"\\d+\\n\\\\ \\$ it\\'s\""))
                .containsExactly("set", "/pattern", "\\d+\\n\\ $ it's");
    }

    @Test
    void aLineThatBeginsWithAHashIsAComment() {
        assertThat(ShellWords.of("  # create /a")).isEmpty();
        assertThat(ShellWords.of("set /a #1")).containsExactly("set", "/a", "#1");
    }

    @Test
    void aQuoteThatIsNotClosedIsRefused() {
        assertThatThrownBy(() -> ShellWords.of("set \"/a"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("missing closing quote in command: set \"/a");
    }
}
