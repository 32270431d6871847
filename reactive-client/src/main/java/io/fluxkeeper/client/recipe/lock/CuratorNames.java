package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.recipe.lock.LockNodeName.Kind;
import io.fluxkeeper.core.Zxid;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets our lock nodes share one queue with the nodes of Curator's {@code LeaderLatch} and
 * {@code InterProcessReadWriteLock}. Each of these recipes sorts the children by the text after a marker, such as
 * {@code latch-}. In Curator's names, that text is the sequence number. A name without the marker sorts last, so
 * Curator would overtake such a node. One name cannot end with every marker, so our lock nodes take one of two forms:
 *
 * <ul>
 * <li>Normally, a single znode whose name contains each marker followed by a dash, which sorts before all digits.
 * Curator always waits for such a node, which is correct if the Curator node was created later.
 * <li>A node queued behind a Curator node must not sort first, or the two would deadlock. The node is recreated without
 * markers but with <em>twins</em>: one extra znode per marker, named as Curator would name it. One transaction creates
 * the node and both twins, so they have the same position in the queue. Only Curator looks at twins.
 * </ul>
 */
final class CuratorNames {
    private static final String LATCH = "latch-";
    private static final String READ = "__READ__";
    private static final String WRITE = "__WRIT__";

    /**
     * The name fragment that identifies a twin: an extra znode that represents a lock node to Curator (see the class
     * comment). These names sort after the names of real lock nodes, so a client that reads only the first child never
     * gets a twin.
     */
    private static final String TWIN = "-twin-";

    private static final Pattern CURATOR_NODE_NAME =
            Pattern.compile("(?<!" + TWIN + ")(" + String.join("|", LATCH, READ, WRITE) + ")([0-9]{10}|-[0-9]{9,10})$");

    private CuratorNames() {}

    /**
     * The name fragment that makes Curator sort a node first. Empty for semaphore permits, because Curator's
     * {@code LeaderLatch} and {@code InterProcessReadWriteLock} do not use permits.
     */
    static String sortFirstMarkers(Kind kind) {
        return kind == Kind.PERMIT ? "" : "-" + LATCH + "-" + readOrWrite(kind);
    }

    /** The names, without sequence numbers, of the extra znodes (twins) that represent a lock node to Curator. */
    static List<String> twins(Zxid directory, Kind kind) {
        String start = LockNodeName.start(directory) + TWIN;
        return List.of(start + LATCH, start + readOrWrite(kind));
    }

    private static String readOrWrite(Kind kind) {
        return kind == Kind.SHARED ? READ : WRITE;
    }

    /**
     * Parses the name of a node created by Curator's {@code LeaderLatch} or {@code InterProcessReadWriteLock}; null for
     * any other name.
     */
    static @Nullable LockNodeName nodeName(String name) {
        Matcher matcher = CURATOR_NODE_NAME.matcher(name);
        return matcher.find()
                ? LockNodeName.numbered(
                        name, matcher.group(1).equals(READ) ? Kind.SHARED : Kind.EXCLUSIVE, matcher.group(2), true)
                : null;
    }
}
