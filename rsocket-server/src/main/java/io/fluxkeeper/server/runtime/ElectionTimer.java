package io.fluxkeeper.server.runtime;

import io.fluxkeeper.server.PeerStatus;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;

/** Times the elections that this peer sees, from its start or the loss of a leader to serving under one. Confined to the replica thread. */
final class ElectionTimer {
    private final Timer timer;
    private long beganNanos = System.nanoTime();

    ElectionTimer(Timer timer) {
        this.timer = timer;
    }

    void changed(PeerStatus before, PeerStatus now) {
        if (before.serving()) {
            beganNanos = System.nanoTime();
        }
        // A leader transfer can be so quick that no status lies between the two leaders.
        if (now.serving() && (!before.serving() || before.epoch() != now.epoch())) {
            timer.record(System.nanoTime() - beganNanos, TimeUnit.NANOSECONDS);
        }
    }
}
