package io.fluxkeeper.server.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Collects one page of paths, and counts every path offered, including those that do not fit. A page is limited both by
 * the number of paths and by their total length.
 */
final class PathPage {
    private static final int CHARACTERS_MAX = 128 << 10;

    private final List<String> paths = new ArrayList<>();
    private final int limit;
    private int characters;
    private int offered;

    PathPage(int limit) {
        this.limit = limit;
    }

    /** Counts the path and adds it to the page. If the page is full, only counts the path and returns false. */
    boolean offer(String path) {
        offered++;
        if (paths.size() == limit || characters >= CHARACTERS_MAX) {
            return false;
        }
        characters += path.length();
        return paths.add(path);
    }

    List<String> paths() {
        return paths;
    }

    int offered() {
        return offered;
    }

    /** The path after which the next page starts; absent if all paths fitted. */
    Optional<String> next() {
        return offered > paths.size() ? Optional.of(paths.get(paths.size() - 1)) : Optional.empty();
    }
}
