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
     * The limit on provisional sessions per peer is {@code sessionsMax} divided by this number. Even if seven peers all
     * reach their limit, an eighth of {@code sessionsMax} is left for authenticated clients.
     */
    private static final int SHARE_DIVISOR = 8;

    /** The provisional sessions of each client address, oldest first. An address without sessions has no entry. */
    private final Map<InetAddress, Set<ProvisionalSession>> byAddress = new HashMap<>();

    private int count;

    /**
     * Adds the session and returns true if this peer is below its limit. Otherwise returns false and tries to make room
     * for a retry, by evicting the oldest evictable session of the client address with the most provisional sessions.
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
