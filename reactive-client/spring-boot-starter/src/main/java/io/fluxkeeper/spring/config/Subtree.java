package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.SetupException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Applies the events of {@link FluxkeeperClient#observe} to a local copy of a subtree, and emits immutable snapshots of
 * that copy. A snapshot contains either all of a transaction's changes or none of them.
 */
final class Subtree {
    /**
     * The maximum number of znodes in an imported subtree. The limit exists because every transaction that changes the
     * subtree makes the client's event loop copy all of it.
     */
    static final int ZNODES_MAX = 10_000;

    private final ZnodePath path;
    private final Map<ZnodePath, String> texts = new TreeMap<>();

    /** The znodes that have or had children. */
    private final Set<ZnodePath> directories = new HashSet<>();

    private boolean complete;

    record Snapshot(Zxid zxid, Map<ZnodePath, String> texts) {}

    Subtree(ZnodePath path) {
        this.path = path;
    }

    static Flux<Snapshot> snapshots(FluxkeeperClient client, ZnodePath path) {
        return Flux.defer(() -> client.observe(ObserveSpec.subtree(path.value()).includingData())
                        .mapNotNull(new Subtree(path)::after))
                .onBackpressureLatest();
    }

    /**
     * Applies the event and returns a snapshot of the subtree. Returns null if the local copy is not consistent yet,
     * because the full state is still arriving or the transaction has more events.
     */
    @Nullable Snapshot after(TreeEvent event) {
        if (event instanceof TreeEvent.OfZnode znode) {
            apply(znode);
        } else if (event instanceof TreeEvent.Reset) {
            texts.clear();
            directories.clear();
            complete = false;
        } else {
            complete = true;
        }
        boolean settled = event instanceof TreeEvent.Exact
                || ChangePosition.after(event.zxid()).equals(event.position());
        return complete && settled ? new Snapshot(event.zxid(), snapshot()) : null;
    }

    /**
     * Returns a copy of the subtree's data. Omits empty znodes that have or had children, except for the subtree's
     * root. Otherwise a map property would turn into an empty string when its last entry is deleted.
     */
    private Map<ZnodePath, String> snapshot() {
        Map<ZnodePath, String> copy = new LinkedHashMap<>(texts);
        directories.stream()
                .filter(directory -> !directory.equals(path))
                .forEach(directory -> copy.remove(directory, ""));
        return copy;
    }

    private void apply(TreeEvent.OfZnode znode) {
        Stat stat = znode.stat();
        if (stat == null) {
            texts.remove(znode.path());
            directories.remove(znode.path());
        } else if (znode.data() == null && stat.dataLength() > 0) { // a stream omits a lost value
            throw new SetupException(
                    "The data of " + znode.path() + " is damaged, and no reachable peer has a copy",
                    "Write the value again, or delete the znode.");
        } else {
            texts.put(znode.path(), znode.data() == null ? "" : znode.text());
            directories.add(Objects.requireNonNullElse(znode.path().parent(), path));
            if (stat.cversion() != 0) {
                directories.add(znode.path());
            }
        }
        if (texts.size() > ZNODES_MAX) {
            throw new SetupException(
                    ImportedPath.SCHEME + path.value() + " has more than " + ZNODES_MAX + " znodes",
                    "Import a path that holds only this application's configuration.");
        }
    }
}
