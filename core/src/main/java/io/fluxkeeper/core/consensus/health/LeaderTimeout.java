package io.fluxkeeper.core.consensus.health;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.PeerMessage;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Chooses how long a follower waits for a silent leader: briefly while leaders have been punctual, and longer once they
 * have shown that they pause, for example to collect garbage. Safety never depends on the choice. Times are in ticks.
 */
public final class LeaderTimeout {
    /** A new leader gets the longest timeout for this long, which is five seconds by default. */
    static final int PROBATION_TICKS = 100;

    /** How long a pause is remembered, which is an hour by default. Later leaders have the same heap and load. */
    static final int MEMORY_TICKS = 72_000;

    private record Pause(long ticks, long endedAt) {}

    private final int pingTicks;
    private final int min;
    private final int max;

    private @Nullable PeerId leader;
    private long followedSince;
    private long heardAt;
    /** The latest time at which a running leader sends its next ping. Its silence until then may be mere idleness. */
    private long pingDueAt;

    /** The leader that timed out and has been silent since. */
    private @Nullable PeerId suspect;

    private long suspectHeardAt;

    /** The remembered pauses that no later one has equalled, oldest and longest first. There is at most one of each length. */
    private final ArrayDeque<Pause> pauses = new ArrayDeque<>();

    public LeaderTimeout(int pingTicks, int min, int max) {
        this.pingTicks = pingTicks;
        this.min = min;
        this.max = max;
    }

    /** @param following the leader under which this peer serves, or null */
    public void tick(long now, @Nullable PeerId following) {
        if (following == null || !following.equals(leader)) {
            leader = following;
            followedSince = now;
            heardAt = now;
        }
        while (!pauses.isEmpty() && now - pauses.getFirst().endedAt() > MEMORY_TICKS) {
            pauses.removeFirst();
        }
    }

    public void heard(PeerId from, PeerMessage.Lane lane, long now) {
        if (from.equals(leader)) {
            paused(now - heardAt, now);
            heardAt = now;
            if (lane == PeerMessage.Lane.LIVE) {
                pingDueAt = now + pingTicks;
            }
        }
        if (from.equals(suspect)) {
            suspect = null;
            paused(now - suspectHeardAt, now);
        }
    }

    /** A silence beyond the longest timeout was a failure, which no timeout would have avoided. */
    private void paused(long ticks, long now) {
        if (ticks > 0 && ticks <= max) {
            while (!pauses.isEmpty() && pauses.getLast().ticks() <= ticks) {
                pauses.removeLast();
            }
            pauses.addLast(new Pause(ticks, now));
        }
    }

    /** Whether the leader has been silent for too long. If so, it is a suspect until it is heard again. */
    public boolean expired(PeerId silent, long lastHeardAt, long now) {
        boolean proven = silent.equals(leader) && now - followedSince >= PROBATION_TICKS;
        long shortest = min + Math.max(0, pingDueAt - lastHeardAt);
        long learned = pauses.isEmpty() ? 0 : pauses.getFirst().ticks() * 3 / 2;
        long timeout = proven ? Math.min(max, Math.max(shortest, learned)) : max;
        if (now - lastHeardAt <= timeout) {
            return false;
        }
        suspect = silent;
        suspectHeardAt = lastHeardAt;
        return true;
    }

    /** Whether the peer has timed out as leader and is still silent, so that an election need not wait for it. */
    public boolean suspects(PeerId peer) {
        return peer.equals(suspect);
    }

    /** A peer that reconnects may have restarted, so its silence says nothing about pauses. */
    public void linkDown(PeerId peer) {
        if (peer.equals(suspect)) {
            suspect = null;
        }
    }
}
