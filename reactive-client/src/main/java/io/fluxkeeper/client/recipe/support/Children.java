package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** Streams the children of a znode as lists: the current list, then a new list after each change. */
public final class Children {
    /** @param data null if the znode's data is null */
    public record Child(String name, Stat stat, byte @Nullable [] data) {}

    private final ZnodePath parent;
    private TreeMap<String, Child> children = new TreeMap<>();

    /** Whether a resync is in progress, during which no list is emitted. */
    private boolean resyncing;

    /** Whether the children have changed since the last list was emitted. */
    private boolean changed;

    private Children(ZnodePath parent) {
        this.parent = parent;
    }

    /**
     * Streams the children, sorted by name; the list is empty while the parent does not exist. The changes of one
     * transaction arrive in one list. A slow subscriber gets the latest list. Terminates with the client.
     */
    public static Flux<List<Child>> of(FluxkeeperClient client, ZnodePath parent) {
        return Flux.defer(() -> {
            Children copy = new Children(parent);
            return RetryPolicy.observe(
                            client,
                            ObserveSpec.subtree(parent.value()).downTo(1).includingData())
                    .mapNotNull(copy::after)
                    .onBackpressureLatest();
        });
    }

    /** Applies the event and returns the list to emit, or null if there is none yet. */
    private @Nullable List<Child> after(TreeEvent event) {
        if (event instanceof TreeEvent.Reset) {
            children = new TreeMap<>();
            resyncing = true;
            changed = true;
        } else if (event instanceof TreeEvent.Exact) {
            resyncing = false;
        } else if (event instanceof TreeEvent.OfZnode znode
                && parent.equals(znode.path().parent())) {
            put(znode);
            changed = true;
        }
        if (resyncing || !changed || !endsTransaction(event)) {
            return null;
        }
        changed = false;
        return new ArrayList<>(children.values());
    }

    private void put(TreeEvent.OfZnode znode) {
        Stat stat = znode.stat();
        String name = znode.path().name();
        if (stat == null || znode instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED) {
            children.remove(name);
        } else {
            children.put(name, new Child(name, stat, znode.data()));
        }
    }

    private static boolean endsTransaction(TreeEvent event) {
        return event instanceof TreeEvent.Exact
                || ChangePosition.after(event.zxid()).equals(event.position());
    }
}
