package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.past.UndoReach;
import io.fluxkeeper.core.replica.Replica;
import org.jspecify.annotations.Nullable;

/** The size of the state, for metrics. Written by the replica thread after each batch, and read by any thread. */
public final class StateSize {
    private volatile long znodes;
    private volatile long treeBytes;
    private volatile long contentBytes;
    private volatile int sessions;
    private volatile long sessionsExpired;
    private volatile int quotasExceeded;
    private volatile int foreignPeers;
    private volatile UndoReach undoReach = UndoReach.NONE;
    private volatile boolean erasurePending;
    private volatile boolean roomForSessions = true;
    private volatile @Nullable String healthWarning;

    void publish(Replica replica) {
        znodes = replica.znodes();
        treeBytes = replica.treeBytes();
        contentBytes = replica.contentBytes();
        sessions = replica.sessions();
        sessionsExpired = replica.sessionsExpired();
        quotasExceeded = replica.quotasExceeded();
        foreignPeers = replica.foreignPeers();
        undoReach = replica.undoReach();
        erasurePending = replica.isErasurePending();
        healthWarning = replica.healthWarning();
        roomForSessions = replica.hasRoomForSessions();
    }

    public long znodes() {
        return znodes;
    }

    /** The estimated heap size of the tree. */
    public long treeBytes() {
        return treeBytes;
    }

    /** The size of all paths, data and ACLs. */
    public long contentBytes() {
        return contentBytes;
    }

    public int sessions() {
        return sessions;
    }

    /** The number of sessions expired since the peer started. */
    public long sessionsExpired() {
        return sessionsExpired;
    }

    /** The number of paths that exceed a soft quota. */
    public int quotasExceeded() {
        return quotasExceeded;
    }

    public int foreignPeers() {
        return foreignPeers;
    }

    public @Nullable String healthWarning() {
        return healthWarning;
    }

    public boolean hasRoomForSessions() {
        return roomForSessions;
    }

    public boolean isErasurePending() {
        return erasurePending;
    }

    public UndoReach undoReach() {
        return undoReach;
    }
}
