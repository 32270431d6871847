package io.fluxkeeper.core.journal;

/**
 * The file name suffixes of journal segments and blob files. The semantics version determines which suffix is written.
 * Readers accept both suffixes.
 */
final class DataFileNames {
    static final String SUFFIX = ".dat";
    static final String OLD_SUFFIX = ".log";

    private DataFileNames() {}

    static boolean hasSuffix(String name) {
        return name.endsWith(SUFFIX) || name.endsWith(OLD_SUFFIX);
    }

    /**
     * Returns the file name without its suffix. The result stays the same when a file is renamed from the old suffix to
     * the new one.
     */
    static String stemOf(String name) {
        return name.substring(0, name.lastIndexOf('.'));
    }
}
