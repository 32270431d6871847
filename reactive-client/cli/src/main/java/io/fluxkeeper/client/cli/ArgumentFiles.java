package io.fluxkeeper.client.cli;

import java.util.Set;

/**
 * Lets users read arguments from a file. An argument {@code @FILE} that precedes the znode path is replaced by the
 * words in that file, as in {@code fluxkeeper @production get /a}. A leading {@code @} is taken literally after the
 * znode path or {@code --}, and in the value of {@code --after} or {@code --file}.
 */
final class ArgumentFiles {
    private static final String AT = "@";
    private static final Set<String> DATA_OPTIONS = Set.of("--after", "-f", "--file");

    private ArgumentFiles() {}

    /** Escapes data arguments by doubling their leading {@code @}; picocli removes the extra one. */
    static String[] escapeData(String... args) {
        String[] safe = args.clone();
        boolean afterPath = false;
        for (int i = 0; i < args.length; i++) {
            boolean isData = afterPath || i > 0 && DATA_OPTIONS.contains(args[i - 1]);
            if (isData && args[i].startsWith(AT)) {
                safe[i] = AT + args[i];
            }
            afterPath |= args[i].startsWith("/") || args[i].equals(ProgramArguments.END_OF_OPTIONS);
        }
        return safe;
    }
}
