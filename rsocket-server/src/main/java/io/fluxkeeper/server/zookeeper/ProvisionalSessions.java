package io.fluxkeeper.server.zookeeper;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits how many {@link ProvisionalSession}s a peer has, so that clients without credentials cannot use up
 * {@code sessionsMax}. Thread-safe.
 */
final class ProvisionalSessions {
    /**
     * A peer's provisional sessions are limited to {@code sessionsMax} divided by this number. Even seven peers then
     * leave some sessions for authenticated clients.
     */
    private static final int SHARE_DIVISOR = 8;

    /** Oldest first; an address without sessions has no entry. */
    private final Map<InetAddress, Set<ProvisionalSession>> byAddress = new HashMap<>();

    private int count;

    /**
     * Adds the session if the limit allows. Otherwise returns false, and evicts a session of the address that has the
     * most, so that a retry can succeed.
     */
    boolean tryAdd(ProvisionalSession session, long sessionsMax) {
        Optional<ProvisionalSession> victim;
        synchronized (this) {
            if (count < Math.max(1, sessionsMax / SHARE_DIVISOR)) {
                byAddress
                        .computeIfAbsent(session.address(), address -> new LinkedHashSet<>())
                        .add(session);
                count++;
                return true;
            }
            victim = byAddress.values().stream()
                    .max(Comparator.comparingInt(Set::size))
                    .flatMap(sessions -> sessions.stream()
                            .filter(ProvisionalSession::isEvictable)
                            .findFirst());
        }
        victim.ifPresent(ProvisionalSession::evict);
        return false;
    }

    synchronized void remove(ProvisionalSession session) {
        Set<ProvisionalSession> sessions = byAddress.get(session.address());
        if (sessions != null && sessions.remove(session)) {
            count--;
            if (sessions.isEmpty()) {
                byAddress.remove(session.address());
            }
        }
    }
}
