package io.fluxkeeper.core;

import java.io.PrintStream;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The output of a command. Lines often contain text from other clients, so {@link #println} escapes every character
 * that could control the terminal, start another line or reorder the line.
 */
public final class TerminalOutput {
    private final PrintStream stream;

    public TerminalOutput(PrintStream stream) {
        this.stream = stream;
    }

    /** Prints exactly one line. */
    public void println(String line) {
        stream.println(escape(line));
    }

    /** Prints one line that programs can split at tabs. */
    public void printlnFields(List<String> fields) {
        stream.println(fields.stream().map(TerminalOutput::escape).collect(Collectors.joining("\t")));
    }

    /** Prints a line without escaping. Use only for output that programs read, such as JSON or znode data. */
    public void printlnVerbatim(String text) {
        stream.println(text);
    }

    /** Writes bytes without escaping. Use only for output that programs read. */
    public void writeVerbatim(byte[] bytes) {
        stream.write(bytes, 0, bytes.length);
    }

    public void flush() {
        stream.flush();
    }

    /** Flushes, and returns whether any write has failed. */
    public boolean checkError() {
        return stream.checkError();
    }

    /** Replaces each unsafe character by its JSON escape. Escaping twice gives the same result as escaping once. */
    public static String escape(String text) {
        if (isSafe(text)) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isUnsafe(c)) {
                escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                escaped.append(c);
            }
        }
        return escaped.toString();
    }

    /** Whether {@link #escape} leaves the text unchanged. */
    public static boolean isSafe(String text) {
        return text.chars().noneMatch(TerminalOutput::isUnsafe);
    }

    /**
     * Whether the character could control the terminal, break the line or change the text direction. Other invisible
     * characters, such as zero-width joiners, count as safe because emoji and several writing systems need them.
     */
    private static boolean isUnsafe(int c) {
        return Character.isISOControl(c) // C0, DEL and C1
                || c == 0x061c // the three direction marks
                || c == 0x200e
                || c == 0x200f
                || c >= 0x2028 && c <= 0x202e // line and paragraph separators, embeddings and overrides
                || c >= 0x2066 && c <= 0x206f; // isolates and deprecated layout controls
    }
}
