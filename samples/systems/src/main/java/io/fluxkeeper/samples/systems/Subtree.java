package io.fluxkeeper.samples.systems;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Stat;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A point-in-time copy of a znode and its descendants, read with the native client. */
public final class Subtree {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int SHOWN_MAX = 80;

    private final NavigableMap<String, Znode> znodes;

    private Subtree(NavigableMap<String, Znode> znodes) {
        this.znodes = znodes;
    }

    private record Znode(Stat stat, byte @Nullable [] data) {}

    /**
     * The owner and creation zxid of an ephemeral znode. Both change if the znode is recreated after session expiry.
     */
    public record Kept(SessionId session, Zxid since) {}

    static Subtree read(FluxkeeperClient client, String path) {
        NavigableMap<String, Znode> znodes = new TreeMap<>();
        client.observe(ObserveSpec.subtree(path).includingData())
                .takeUntil(TreeEvent.Exact.class::isInstance)
                .doOnNext(event -> apply(znodes, event))
                .blockLast(TIMEOUT);
        return new Subtree(znodes);
    }

    private static void apply(NavigableMap<String, Znode> znodes, TreeEvent event) {
        if (event instanceof TreeEvent.Reset) {
            znodes.clear();
        } else if (event instanceof TreeEvent.OfZnode shown) {
            if (shown.stat() == null) {
                znodes.remove(shown.path().toString());
            } else {
                znodes.put(shown.path().toString(), new Znode(shown.stat(), shown.data()));
            }
        }
    }

    public int size() {
        return znodes.size();
    }

    /** The znode's data as text, or null if the znode does not exist or has no data. */
    public @Nullable String text(String path) {
        Znode znode = znodes.get(path);
        return znode == null || znode.data() == null ? null : new String(znode.data(), StandardCharsets.UTF_8);
    }

    /** The ephemeral znodes by path. */
    public Map<String, Kept> ephemerals() {
        return znodes.entrySet().stream()
                .filter(entry -> !entry.getValue().stat().ephemeralOwner().equals(SessionId.NONE))
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        entry -> new Kept(
                                entry.getValue().stat().ephemeralOwner(),
                                entry.getValue().stat().czxid()),
                        (one, other) -> one,
                        TreeMap::new));
    }

    /** Prints each znode's path and a short preview of its data, omitting unprintable characters. */
    public void print(Story story) {
        znodes.keySet().forEach(path -> story.detail("%s", (path + "  " + readable(text(path))).stripTrailing()));
    }

    private static String readable(@Nullable String text) {
        String line = text == null ? "" : text.replaceAll("[^ -~]+", " ").strip();
        return line.length() <= SHOWN_MAX ? line : line.substring(0, SHOWN_MAX) + " ...";
    }
}
