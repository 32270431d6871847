package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.replica.Replica;
import org.jspecify.annotations.Nullable;

/** The size of the state, for meters: written by the replica's thread at the end of each drain, read by any. */
public final class StateSize {
    private volatile long znodes;
    private volatile long treeBytes;
    private volatile int sessions;
    private volatile long sessionsExpired;
    private volatile int quotasExceeded;
    private volatile int foreignPeers;
    private volatile @Nullable String membershipWarning;

    void publish(Replica replica) {
        znodes = replica.znodes();
        treeBytes = replica.treeBytes();
        sessions = replica.sessions();
        sessionsExpired = replica.sessionsExpired();
        quotasExceeded = replica.quotasExceeded();
        foreignPeers = replica.foreignPeers();
        membershipWarning = replica.membershipWarning();
    }

    public long znodes() {
        return znodes;
    }

    /** How much heap they take, estimated. */
    public long treeBytes() {
        return treeBytes;
    }

    public int sessions() {
        return sessions;
    }

    /** Since the peer started. */
    public long sessionsExpired() {
        return sessionsExpired;
    }

    /** Paths with more than a soft limit allows. */
    public int quotasExceeded() {
        return quotasExceeded;
    }

    public int foreignPeers() {
        return foreignPeers;
    }

    public @Nullable String membershipWarning() {
        return membershipWarning;
    }
}
