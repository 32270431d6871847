package io.fluxkeeper.server.audit;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.loop.PeerMeters;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records who did what on this peer: a line for each write, session start or end, authentication and operator request.
 * Uses a dedicated logger, {@value #LOGGER}. Thread-safe.
 */
public final class AuditLog {
    /** A disabled audit log. */
    public static final AuditLog OFF = new AuditLog(AuditSettings.OFF);

    static final String LOGGER = "io.fluxkeeper.audit";

    private static final Logger LINES = LoggerFactory.getLogger(LOGGER);
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    /**
     * Each client's allowance while the audit log has a backlog. A client may keep sending requests until its unwritten
     * audit lines use this many bytes.
     */
    private static final long CLIENT_ALLOWANCE_BYTES = 8 << 10;

    /**
     * When the backlog reaches this size, every client must wait, even a client that is within
     * {@link #CLIENT_ALLOWANCE_BYTES}.
     */
    private static final long BACKLOG_BYTES_MAX = 3 * LogThread.BACKLOG_BYTES;

    /** The bytes reserved for the audit lines of requests that have not been answered yet. */
    private final AtomicLong reservedBytes = new AtomicLong();

    private final boolean on;
    private final boolean json;
    private final LogThread thread = new LogThread(this::reportDropped);

    private AuditLog(AuditSettings settings) {
        this.on = settings.on();
        this.json = settings.json();
    }

    static AuditLog of(AuditSettings settings, PeerMeters meters) {
        if (settings.on() && !LINES.isInfoEnabled()) { // an application that embeds the peer configures its logging
            LOG.error("audit is on, but nothing is recorded: set the logger {} to INFO", LOGGER);
        }
        AuditLog log = new AuditLog(settings);
        meters.counter(
                "fluxkeeper.audit.dropped",
                "Lines of the audit log that were dropped because the disk did not respond",
                log.thread::dropped);
        return log;
    }

    LogThread thread() {
        return thread;
    }

    /**
     * Creates the audit trail of one client.
     *
     * @param identities supplies the client's current identities, which only ever grow
     * @return null if the audit log is disabled
     */
    public @Nullable AuditTrail trail(String protocol, InetSocketAddress address, Supplier<List<Identity>> identities) {
        return on ? new AuditTrail(this, protocol, address, identities) : null;
    }

    /**
     * Whether a client may send another audited request.
     *
     * @param held the bytes used by that client's queued audit lines, plus the bytes reserved for its pending requests
     */
    boolean hasCapacity(long held) {
        long backlog = thread.waitingBytes() + reservedBytes.get();
        return backlog < LogThread.BACKLOG_BYTES
                || (held < CLIENT_ALLOWANCE_BYTES && backlog < BACKLOG_BYTES_MAX)
                || thread.isDiskHung();
    }

    /** Whether the unwritten audit lines have reached the size at which clients are slowed down. */
    public boolean hasBacklog() {
        return thread.waitingBytes() >= LogThread.BACKLOG_BYTES;
    }

    void reserve(long bytes) {
        reservedBytes.addAndGet(bytes);
    }

    /**
     * Queues a line for the log thread.
     *
     * @param held counts the memory of the client's audit lines; {@code bytes} is added to it until the line leaves the
     *     queue
     */
    void write(AuditLine line, long bytes, boolean admitted, AtomicLong held) {
        held.addAndGet(bytes);
        Runnable write = () -> {
            held.addAndGet(-bytes);
            LINES.info(line.text(json));
        };
        if (!thread.write(write, bytes, admitted)) {
            held.addAndGet(-bytes);
        }
    }

    /** Records that the leader has expired a session. Thread-safe. */
    public void sessionExpired(SessionId session, Zxid zxid) {
        if (on) {
            AuditLine line = AuditLine.ofPeer(session, "session.expire", "", zxid);
            thread.write(() -> LINES.info(line.text(json)));
        }
    }

    private void reportDropped(long count) {
        LOG.warn("{} lines of the audit log were dropped because the disk did not respond", count);
        LINES.info(AuditLine.ofPeer(null, "audit.drop", count + " lines", null).text(json));
    }
}
