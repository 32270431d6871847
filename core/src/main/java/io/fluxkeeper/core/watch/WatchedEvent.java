package io.fluxkeeper.core.watch;

/**
 * A ZooKeeper watch event. It reports that a znode changed, but not its new state.
 *
 * @param zxid the zxid of the change; {@link #MISSED} if it happened while the client was disconnected
 */
public record WatchedEvent(Kind kind, String path, long zxid) {
    public static final long MISSED = -1;

    public enum Kind {
        CREATED,
        DELETED,
        DATA_CHANGED,
        CHILDREN_CHANGED
    }

    static WatchedEvent missed(Kind kind, String path) {
        return new WatchedEvent(kind, path, MISSED);
    }
}
