package io.fluxkeeper.client.cli;

import java.util.Set;

/**
 * Lets users read arguments from a file. Before the znode path, {@code @FILE} is replaced by the words in that file, as
 * in {@code fluxkeeper @production get /a}. An argument that starts with {@code @} is taken literally if it comes after
 * the znode path or is the value of {@code --after} or {@code --file}.
 */
final class ArgumentFiles {
    private static final String AT = "@";
    private static final Set<String> TAKE_DATA = Set.of("--after", "-f", "--file");

    private ArgumentFiles() {}

    /** Escapes data arguments by doubling their leading {@code @}; picocli removes the extra one. */
    static String[] escapeData(String... args) {
        String[] safe = args.clone();
        boolean afterPath = false;
        for (int i = 0; i < args.length; i++) {
            boolean isData = afterPath || i > 0 && TAKE_DATA.contains(args[i - 1]);
            if (isData && args[i].startsWith(AT)) {
                safe[i] = AT + args[i];
            }
            afterPath |= args[i].startsWith("/");
        }
        return safe;
    }
}
