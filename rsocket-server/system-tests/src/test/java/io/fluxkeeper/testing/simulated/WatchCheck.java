package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.TreeEvent;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;

/** Checks that one process sees every version of a znode once, in order, and in time. */
final class WatchCheck {

    static final String CURRENT = "a watcher who can reach a serving peer is current";
    static final String COMPLETE = "a watcher misses nothing";

    /** The keep-alive timeout at a silent peer, and then the time to give up on a lagging one. */
    private static final Duration BOUND = ofSeconds(25);

    private final String name;
    private final ProgressDeadline deadline;
    private int version = -1;

    WatchCheck(Timeline timeline, String name) {
        this.name = name;
        this.deadline = new ProgressDeadline(timeline, CURRENT + " (" + name + ")", BOUND);
    }

    void onEvent(TreeEvent event) {
        if (event instanceof TreeEvent.OfZnode znode && znode.path().value().equals(ClientChaos.ROOT)) {
            if (event instanceof TreeEvent.Changed) {
                assertThat(znode.stat().version()).as("%s (%s)", COMPLETE, name).isEqualTo(version + 1);
            }
            version = znode.stat().version();
        }
    }

    /** @param acknowledged the time at which the writer learned of each version */
    void verify(boolean reachesServingPeer, NavigableMap<Integer, Long> acknowledged) {
        Map.Entry<Integer, Long> unseen = acknowledged.higherEntry(version);
        deadline.verify(reachesServingPeer, unseen == null ? null : unseen.getValue());
    }

    int version() {
        return version;
    }
}
