package io.fluxkeeper.client.options;

import io.fluxkeeper.core.EditDistance;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the known word closest to a misspelt one. */
public final class SpellingSuggester {
    /** The number of characters per tolerated typo: longer words may differ from a suggestion by more edits. */
    private static final int CHARACTERS_PER_TYPO = 3;

    private SpellingSuggester() {}

    public static Optional<String> of(String typed, Collection<String> known) {
        int editsMax = Math.max(1, typed.length() / CHARACTERS_PER_TYPO);
        return known.stream()
                .filter(word -> EditDistance.between(typed, word) <= editsMax)
                .min(Comparator.comparingInt((String word) -> EditDistance.between(typed, word))
                        .thenComparing(word -> word));
    }
}
