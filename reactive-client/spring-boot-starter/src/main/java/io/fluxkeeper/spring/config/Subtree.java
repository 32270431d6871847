package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.SetupException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** Builds successive versions of a subtree from an observation. No version contains a partial transaction. */
final class Subtree {
    /** Limits the subtree's size, because each version is copied on the client's event loop. */
    static final int ZNODES_MAX = 10_000;

    private final ZnodePath path;
    private final Map<ZnodePath, String> texts = new TreeMap<>();
    private boolean complete;

    private Subtree(ZnodePath path) {
        this.path = path;
    }

    static Flux<ZnodePropertySource> versions(FluxkeeperClient client, ZnodePath path) {
        return Flux.defer(() -> client.observe(path.value()).mapNotNull(new Subtree(path)::after))
                .onBackpressureLatest();
    }

    /** Applies the event and returns the new version; null in the middle of a resync or a transaction. */
    private @Nullable ZnodePropertySource after(TreeEvent event) {
        if (event instanceof TreeEvent.OfZnode znode) {
            apply(znode);
        } else if (event instanceof TreeEvent.Reset) {
            texts.clear();
            complete = false;
        } else {
            complete = true;
        }
        boolean settled = event instanceof TreeEvent.Exact
                || ChangePosition.after(event.zxid()).equals(event.position());
        return complete && settled ? ZnodePropertySource.of(path, texts) : null;
    }

    private void apply(TreeEvent.OfZnode znode) {
        if (znode.stat() == null) {
            texts.remove(znode.path());
        } else {
            texts.put(znode.path(), znode.text());
        }
        if (texts.size() > ZNODES_MAX) {
            throw new SetupException(
                    ImportedPath.SCHEME + path.value() + " has more than " + ZNODES_MAX + " znodes",
                    "Import a path that holds only this application's configuration.");
        }
    }
}
