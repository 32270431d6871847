package io.fluxkeeper.server.load;

import io.fluxkeeper.core.protocol.PathLoad;
import org.jspecify.annotations.Nullable;

/**
 * A path of bounded length, or everything below such a path.
 *
 * @param value the empty string for the root if {@code below} is set, so that a slash can always be appended
 */
record SampledPath(String value, boolean below) implements Comparable<SampledPath> {
    static final int CHARACTERS_MAX = 200;

    /** Bounds the work of a report, which visits each ancestor of each sample. */
    static final int DEPTH_MAX = 12;

    /** A path that is too long or too deep counts for its nearest ancestor that fits. Returns null for a non-path. */
    static @Nullable SampledPath of(String path) {
        if (!path.startsWith("/")) {
            return null;
        }
        int lastSlash = 0;
        int depth = 1;
        for (int i = 1; i < path.length(); i++) {
            if (path.charAt(i) == '/') {
                lastSlash = i;
                depth++;
            }
            if (i == CHARACTERS_MAX || depth > DEPTH_MAX) {
                return new SampledPath(path.substring(0, lastSlash), true);
            }
        }
        // A znode may be named like the suffix of a summary row, and must not produce a second row with the same text.
        return path.endsWith(PathLoad.BELOW)
                ? new SampledPath(path.substring(0, lastSlash), true)
                : new SampledPath(path, false);
    }

    /** The smallest subtree that contains this path, or null if this is everything below the root. */
    @Nullable SampledPath enclosing() {
        return value.isEmpty() ? null : new SampledPath(value.substring(0, value.lastIndexOf('/')), true);
    }

    /** Orders a path before every subtree that encloses it. */
    @Override
    public int compareTo(SampledPath other) {
        int longerFirst = Integer.compare(other.value.length(), value.length());
        int byText = longerFirst != 0 ? longerFirst : value.compareTo(other.value);
        return byText != 0 ? byText : Boolean.compare(below, other.below);
    }

    String text() {
        return below ? value + PathLoad.BELOW : value;
    }
}
