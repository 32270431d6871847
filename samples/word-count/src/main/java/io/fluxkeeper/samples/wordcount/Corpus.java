package io.fluxkeeper.samples.wordcount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Generated text files and their expected word counts.
 *
 * @param files the paths of the files
 * @param counts how often each word was written
 */
record Corpus(List<String> files, Map<String, Long> counts) {
    private static final int WORDS_PER_LINE = 12;
    private static final List<String> WORDS = List.of(
            "the", "of", "and", "sea", "to", "a", "in", "ship", "that", "whale", "his", "it", "captain", "he", "but",
            "wind", "as", "is", "with", "was", "deck", "for", "all", "this", "at", "by", "harpoon", "not", "from",
            "him", "so", "on", "be", "one", "you", "there", "now", "had", "have", "or", "were", "they", "night", "like",
            "me", "then", "water", "man");

    /** Generates the files. Words earlier in the word list occur more often. */
    static Corpus write(Path directory, int files, int wordsEach, Random random) throws IOException {
        Map<String, Long> counts = new TreeMap<>();
        List<String> paths = new ArrayList<>();
        for (int file = 0; file < files; file++) {
            StringBuilder text = new StringBuilder();
            for (int i = 1; i <= wordsEach; i++) {
                String word = WORDS.get((int) (WORDS.size() * Math.pow(random.nextDouble(), 2)));
                counts.merge(word, 1L, Long::sum);
                text.append(word).append(i % WORDS_PER_LINE == 0 ? '\n' : ' ');
            }
            Path path = directory.resolve("text-" + file + ".txt");
            Files.writeString(path, text);
            paths.add(path.toString());
        }
        return new Corpus(paths, counts);
    }
}
