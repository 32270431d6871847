package io.fluxkeeper.core.session;

/** A mutable entry of the {@link SessionTable}: a session and its recorded replies. */
public final class LiveSession {
    final ReplyTable replies = new ReplyTable();

    /** The hash of the session's stored row; 0 until the hash is first computed. */
    long hash;

    /** Whether the replies have changed since the last flush to the store. */
    boolean dirty;

    private Session session;

    LiveSession(Session session) {
        this.session = session;
    }

    public Session session() {
        return session;
    }

    /** The last applied cxid; 0 for none. */
    public long lastCxid() {
        return replies.last();
    }

    void attached(Session again) {
        session = again;
    }
}
