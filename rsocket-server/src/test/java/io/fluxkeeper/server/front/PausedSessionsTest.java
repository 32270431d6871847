package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests, in virtual time, for how long the sessions of an unread connection are renewed. */
class PausedSessionsTest implements FrontConnection, PausedSessions.Reading {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final PausedSessions sessions = new PausedSessions(this, this, new LimitLog());
    private boolean paused = true;
    private boolean byPeer = true;
    private long requests;
    private int renewals;
    private String closed = "";

    @BeforeEach
    void pause() {
        channel.freezeTime();
        sessions.onPause();
    }

    private void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }
    }

    @Test
    void aDeadClientIsClosedAfterTheSumOfItsPauses() {
        run(20);
        paused = false;
        run(20);
        assertThat(closed).isEmpty();

        paused = true;
        sessions.onPause();
        run(60);

        assertThat(renewals).isEqualTo(PausedSessions.PAUSE_MAX.toSeconds());
        assertThat(closed).contains("too busy to read");
    }

    @Test
    void eachRequestMayWaitAnew() {
        run(20);
        requests++;
        run(20);

        assertThat(renewals).isEqualTo(39);
        assertThat(closed).isEmpty();
    }

    @Test
    void aClientThatCausesThePauseIsNotKeptAlive() {
        byPeer = false;
        run(60);
        assertThat(renewals).isZero();

        byPeer = true;
        run(1);
        assertThat(renewals).isOne();
    }

    @Override
    public boolean isPaused() {
        return paused;
    }

    @Override
    public boolean isPausedByPeer() {
        return byPeer;
    }

    @Override
    public Duration renewalInterval() {
        return Duration.ofSeconds(1);
    }

    @Override
    public void renewSessions() {
        renewals++;
    }

    @Override
    public long requests() {
        return requests;
    }

    @Override
    public void close(String reason) {
        closed = reason;
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public long number() {
        return 1;
    }

    @Override
    public String protocol() {
        return "test";
    }

    @Override
    public long sinceMillis() {
        return 0;
    }

    @Override
    public Identities identities() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Outbox outbox() {
        throw new UnsupportedOperationException();
    }
}
