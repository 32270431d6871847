package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.recipe.lock.Ticket.Kind;
import io.fluxkeeper.core.Zxid;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes one line of our places and those of Curator's {@code LeaderLatch} and {@code InterProcessReadWriteLock}. Each of
 * the two sorts all children by the text after its own mark, which is the number in its own names. Our names without that
 * mark sort last, so Curator would overtake them. One name cannot end with all marks, so a place takes one of two forms:
 *
 * <ul>
 *   <li>Usually it is one znode, whose name has the marks followed by a dash, which sorts before all digits. Curator waits
 *       for it, which is right for all of Curator's places that come later.
 *   <li>A place that waits behind one of Curator's must not sort first, or each would wait for the other. It is taken again,
 *       without marks but with <em>twins</em>: a znode for each mark, whose name ends as Curator's do. One transaction
 *       creates all three, so they have the same rank. Only Curator pays attention to twins.
 * </ul>
 */
final class CuratorNames {
    private static final String LATCH = "latch-";
    private static final String READ = "__READ__";
    private static final String WRITE = "__WRIT__";

    /** Sorts after the names of places, so a twin never hides who is first. */
    private static final String TWIN = "-twin-";

    private static final Pattern PLACE =
            Pattern.compile("(?<!" + TWIN + ")(" + String.join("|", LATCH, READ, WRITE) + ")([0-9]{10}|-[0-9]{9,10})$");

    private CuratorNames() {}

    /** The part of a name that makes Curator sort it first. Permits have no counterpart in these recipes. */
    static String sortingFirst(Kind kind) {
        return kind == Kind.PERMIT ? "" : "-" + LATCH + "-" + readOrWrite(kind);
    }

    /** The names of the twins of a place, without their numbers. */
    static List<String> twins(Zxid directory, Kind kind) {
        String start = Ticket.start(directory) + TWIN;
        return List.of(start + LATCH, start + readOrWrite(kind));
    }

    private static String readOrWrite(Kind kind) {
        return kind == Kind.SHARED ? READ : WRITE;
    }

    /** Null unless the name is that of a place of one of these two recipes. */
    static @Nullable Ticket ticket(String name) {
        Matcher place = PLACE.matcher(name);
        return place.find()
                ? Ticket.numbered(
                        name, place.group(1).equals(READ) ? Kind.SHARED : Kind.EXCLUSIVE, place.group(2), true)
                : null;
    }
}
