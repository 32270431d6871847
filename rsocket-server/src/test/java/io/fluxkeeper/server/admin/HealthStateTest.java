package io.fluxkeeper.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HealthStateTest {
    private final AtomicLong nanos = new AtomicLong(17);
    private final AtomicLong lastTurn = new AtomicLong(17);
    private final HealthState vitals = new HealthState(nanos::get);

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    /** Advances time while the replica keeps making progress. */
    private void passMoving(Duration time) {
        pass(time);
        lastTurn.set(nanos.get());
    }

    private void serves() {
        vitals.running(lastTurn::get);
        vitals.changed(true, "LEADING, epoch 1");
    }

    @Test
    void startingPeerStaysLiveButIsNotReady() {
        pass(Duration.ofHours(2));

        assertThat(vitals.live().ok()).isTrue();
        assertThat(vitals.ready().why()).isEqualTo("the peer is starting");
    }

    @Test
    void peerStaysReadyDuringAShortElection() {
        serves();
        vitals.changed(false, "LOOKING, epoch 1");

        passMoving(HealthState.ELECTION_MAX);
        assertThat(vitals.ready().ok()).isTrue();
        assertThat(vitals.live().ok()).isTrue();

        passMoving(Duration.ofNanos(1));
        assertThat(vitals.ready().why()).isEqualTo("LOOKING, epoch 1");
        assertThat(vitals.live().ok()).as("a restart would not find a leader").isTrue();
    }

    @Test
    void stateChangesDoNotExtendTheElectionGracePeriod() {
        serves();
        vitals.changed(false, "LOOKING, epoch 1");
        passMoving(Duration.ofSeconds(9));
        vitals.changed(false, "FOLLOWING peer 2, epoch 2, not serving yet");
        passMoving(Duration.ofSeconds(2));

        assertThat(vitals.ready().ok()).isFalse();
    }

    @Test
    void peerThatNeverServedGetsNoElectionGracePeriod() {
        vitals.running(lastTurn::get);
        vitals.changed(false, "LOOKING, epoch 0: waiting for: 2, 3");

        assertThat(vitals.ready().why()).contains("waiting for: 2, 3");
    }

    @Test
    void stuckReplicaFailsBothProbes() {
        serves();
        pass(HealthState.LOOP_STALL_TIMEOUT);
        assertThat(vitals.live().ok()).isTrue();

        pass(Duration.ofSeconds(1));
        assertThat(vitals.live().why()).isEqualTo("the replica has made no progress for 61 s");
        assertThat(vitals.ready().ok()).isFalse();

        passMoving(Duration.ZERO);
        assertThat(vitals.live().ok()).isTrue();
        assertThat(vitals.ready().ok()).isTrue();
    }

    @Test
    void stoppingPeerStaysLiveButIsNotReady() {
        serves();
        vitals.stopping();
        vitals.changed(true, "LEADING, epoch 1");
        pass(Duration.ofMinutes(5));

        assertThat(vitals.live().ok()).isTrue();
        assertThat(vitals.ready().ok()).isFalse();
    }
}
