package io.fluxkeeper.client.cli;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the known word closest to a misspelt one. */
final class SpellingSuggester {
    /** One mistake per this many characters still counts as a misspelling. */
    private static final int CHARACTERS_PER_TYPO = 3;

    private SpellingSuggester() {}

    static Optional<String> of(String typed, Collection<String> known) {
        int slipsMax = Math.max(1, typed.length() / CHARACTERS_PER_TYPO);
        return known.stream()
                .filter(word -> editDistance(typed, word) <= slipsMax)
                .min(Comparator.comparingInt((String word) -> editDistance(typed, word))
                        .thenComparing(word -> word));
    }

    /** Returns the edit distance: insertions, deletions, substitutions and adjacent transpositions. */
    static int editDistance(String typed, String meant) {
        int[][] slips = new int[typed.length() + 1][meant.length() + 1];
        for (int i = 0; i <= typed.length(); i++) {
            for (int j = 0; j <= meant.length(); j++) {
                if (i == 0 || j == 0) {
                    slips[i][j] = i + j;
                    continue;
                }
                int changed = slips[i - 1][j - 1] + (typed.charAt(i - 1) == meant.charAt(j - 1) ? 0 : 1);
                slips[i][j] = Math.min(changed, 1 + Math.min(slips[i - 1][j], slips[i][j - 1]));
                if (isSwap(typed, i, meant, j)) {
                    slips[i][j] = Math.min(slips[i][j], slips[i - 2][j - 2] + 1);
                }
            }
        }
        return slips[typed.length()][meant.length()];
    }

    private static boolean isSwap(String typed, int i, String meant, int j) {
        return i > 1
                && j > 1
                && typed.charAt(i - 1) == meant.charAt(j - 2)
                && typed.charAt(i - 2) == meant.charAt(j - 1);
    }
}
