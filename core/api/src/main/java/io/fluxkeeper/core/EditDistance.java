package io.fluxkeeper.core;

/** Measures how far a misspelt word is from a known one, for suggestions in error messages. */
public final class EditDistance {
    private EditDistance() {}

    /** Counts insertions, deletions, substitutions and transpositions of adjacent characters. */
    public static int between(String typed, String meant) {
        int[] beforePrevious = {};
        int[] previous = {};
        for (int i = 0; i <= typed.length(); i++) {
            int[] row = new int[meant.length() + 1];
            for (int j = 0; j <= meant.length(); j++) {
                if (i == 0 || j == 0) {
                    row[j] = i + j;
                    continue;
                }
                int substituted = previous[j - 1] + (typed.charAt(i - 1) == meant.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(substituted, 1 + Math.min(previous[j], row[j - 1]));
                if (isTransposition(typed, i, meant, j)) {
                    row[j] = Math.min(row[j], beforePrevious[j - 2] + 1);
                }
            }
            beforePrevious = previous;
            previous = row;
        }
        return previous[meant.length()];
    }

    private static boolean isTransposition(String typed, int i, String meant, int j) {
        return i > 1
                && j > 1
                && typed.charAt(i - 1) == meant.charAt(j - 2)
                && typed.charAt(i - 2) == meant.charAt(j - 1);
    }
}
