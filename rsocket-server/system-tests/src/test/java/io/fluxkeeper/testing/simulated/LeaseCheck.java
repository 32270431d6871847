package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.CreateMode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import reactor.core.publisher.Flux;

/** Checks that nobody sees the end of a session while its client still has a lease. */
final class LeaseCheck {

    static final String NAME = "a lease is never cut short";

    private final Map<String, FluxkeeperClient> holders = new HashMap<>();
    private final Set<String> deleted = new TreeSet<>();

    /** Creates an ephemeral znode in each of the client's sessions. Only the session's end deletes it. */
    Flux<?> hold(FluxkeeperClient client) {
        return client.sessionEvents().ofType(SessionEvent.Opened.class).flatMap(opened -> {
            String path = ClientChaos.ROOT + "/" + opened.session();
            FluxkeeperClient holder = client.inSession(opened.session());
            holders.put(path, holder);
            return holder.at(path).create(CreateMode.EPHEMERAL).onErrorComplete(FluxkeeperException.class);
        });
    }

    void onEvent(TreeEvent event) {
        if (event instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED) {
            deleted.add(changed.path().value());
            verify();
        }
    }

    /** Called repeatedly, because a late confirmation could revive a lease. */
    void verify() {
        for (String path : deleted) {
            Duration left = holders.get(path).leaseLeft();
            if (!left.isZero()) {
                throw new AssertionError(
                        NAME + ": " + path + " is deleted with " + left.toMillis() + " ms of its lease left");
            }
        }
    }
}
