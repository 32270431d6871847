package io.fluxkeeper.core.znode;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import org.jspecify.annotations.Nullable;

/**
 * An absolute, canonical znode path. The rules are those of ZooKeeper's {@code PathUtils}: a path starts with
 * {@code /}, does not end with one unless it is the root, has no empty, {@code .} or {@code ..} segment, and has none
 * of U+0000-001F, U+007F-009F, U+D800-F8FF and U+FFF0-FFFF.
 *
 * <p>Paths sort with {@code /} as the lowest character, so a subtree is contiguous and children are in name order.
 */
public record ZnodePath(@JsonValue String value) implements Comparable<ZnodePath> {
    public static final ZnodePath ROOT = new ZnodePath("/");

    /** @throws IllegalArgumentException if the path is invalid */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public ZnodePath {
        String error = validate(value);
        if (error != null) {
            throw new IllegalArgumentException(error);
        }
    }

    public static ZnodePath of(String value) {
        return new ZnodePath(value);
    }

    public boolean isRoot() {
        return value.length() == 1;
    }

    /** Returns the parent path, or null for the root. */
    public @Nullable ZnodePath parent() {
        if (isRoot()) {
            return null;
        }
        int slash = value.lastIndexOf('/');
        return slash == 0 ? ROOT : new ZnodePath(value.substring(0, slash));
    }

    /** The last segment; empty for the root. */
    public String name() {
        return value.substring(value.lastIndexOf('/') + 1);
    }

    /**
     * Returns the path of a direct child.
     *
     * @throws IllegalArgumentException unless the name is one valid segment; {@link ZnodeNames#encode} makes one of any key
     */
    public ZnodePath child(String name) {
        if (name.isEmpty() || name.indexOf('/') >= 0) {
            throw invalidName("a name must be a single path segment, not " + quoted(name));
        }
        try {
            return new ZnodePath(isRoot() ? "/" + name : value + "/" + name);
        } catch (IllegalArgumentException invalid) {
            throw invalidName(String.valueOf(invalid.getMessage()));
        }
    }

    private static IllegalArgumentException invalidName(String problem) {
        return new IllegalArgumentException(problem + "; ZnodeNames.encode(key) turns any key into a name");
    }

    /**
     * Resolves a path against this one, like a chroot: {@code /app} resolves {@code /a} to {@code /app/a}, and
     * {@code /} to {@code /app}.
     */
    public ZnodePath resolve(ZnodePath below) {
        return isRoot() ? below : below.isRoot() ? this : new ZnodePath(value + below.value);
    }

    /** Whether this path equals {@code other} or is an ancestor of it. */
    public boolean contains(ZnodePath other) {
        return isRoot()
                || other.value.startsWith(value)
                        && (other.value.length() == value.length() || other.value.charAt(value.length()) == '/');
    }

    @Override
    public int compareTo(ZnodePath other) {
        int common = Math.min(value.length(), other.value.length());
        for (int i = 0; i < common; i++) {
            char a = value.charAt(i);
            char b = other.value.charAt(i);
            if (a != b) {
                return a == '/' ? -1 : b == '/' ? 1 : Character.compare(a, b);
            }
        }
        return Integer.compare(value.length(), other.value.length());
    }

    @Override
    public String toString() {
        return value;
    }

    private static @Nullable String validate(@Nullable String path) {
        if (path == null || path.isEmpty()) {
            return "a path must not be empty; use / for the root";
        }
        if (path.charAt(0) != '/') {
            return "a path must start with /: " + quoted(path);
        }
        if (isPlain(path)) {
            return null;
        }
        int segmentStart = 1;
        for (int i = 1; i < path.length(); i++) {
            char c = path.charAt(i);
            if (c == '/') {
                String error = validateSegment(path, segmentStart, i);
                if (error != null) {
                    return error;
                }
                segmentStart = i + 1;
            } else if (isForbidden(c)) {
                return String.format("character U+%04X at index %d is not allowed in a path", path.codePointAt(i), i);
            }
        }
        return path.length() == 1 ? null : validateSegment(path, segmentStart, path.length());
    }

    /**
     * Whether an absolute path is printable ASCII, and none of its segments is empty or starts with a dot. Every peer validates every
     * path, and a loop without calls compiles to much faster code than the full check.
     */
    private static boolean isPlain(String path) {
        char previous = '/';
        for (int i = 1; i < path.length(); i++) {
            char c = path.charAt(i);
            if ((c <= '/' || c > '~') && (c < ' ' || c > '~' || previous == '/' && c >= '.')) {
                return false;
            }
            previous = c;
        }
        return previous != '/';
    }

    private static @Nullable String validateSegment(String path, int start, int end) {
        int length = end - start;
        if (length == 0) {
            return end == path.length()
                    ? "a path must not end with /: " + quoted(path)
                    : "a path must not have an empty segment (//): found at index " + start + " in " + quoted(path);
        }
        boolean dots = path.charAt(start) == '.' && (length == 1 || length == 2 && path.charAt(start + 1) == '.');
        return dots
                ? "a path must not have a relative segment (. or ..): found at index " + start + " in " + quoted(path)
                : null;
    }

    static boolean isForbidden(char c) {
        return c <= '\u001f' || c >= '\u007f' && c <= '\u009f' || c >= '\ud800' && c <= '\uf8ff' || c >= '\ufff0';
    }

    /** Truncates and sanitizes a path, so that a malicious one cannot flood a log line or inject control characters. */
    static String quoted(String path) {
        String head = path.length() <= 200 ? path : path.substring(0, 200) + "...";
        StringBuilder safe = new StringBuilder("\"");
        head.chars().forEach(c -> safe.append(isForbidden((char) c) ? '?' : (char) c));
        return safe.append('"').toString();
    }
}
