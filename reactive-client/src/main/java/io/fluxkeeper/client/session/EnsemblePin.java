package io.fluxkeeper.client.session;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which ensemble a client belongs to, which is the first one that has served it, and recognizes its peers by
 * their ensemble id. The successive clients of a command line share one pin. Thread-safe. Internal API.
 */
public final class EnsemblePin {
    /** Whether a peer belongs to the pinned ensemble. */
    enum Match {
        SAME,
        OTHER,
        /** The peer belongs to no ensemble yet, or the client does not. */
        UNKNOWN
    }

    /**
     * What peers have said about their ensemble.
     *
     * @param members the addresses of the members; empty if they are unknown
     */
    record Identity(@Nullable String id, Map<PeerId, String> members) {
        static final Identity NONE = new Identity(null, Map.of());

        static Identity of(ServerReply.Members list) {
            Map<PeerId, String> members = new HashMap<>();
            for (ServerReply.Member member : list.members()) {
                String address = member.address();
                if (address != null) {
                    members.put(member.peer(), address);
                }
            }
            return new Identity(list.ensemble(), Map.copyOf(members));
        }

        @Override
        public String toString() {
            return "ensemble " + id;
        }
    }

    /** The result of checking a peer. */
    record Verdict(Match match, ServerReply.Status status) {
        Identity theirs() {
            return new Identity(status.ensemble(), Map.of());
        }
    }

    /**
     * An entry that does not say where to reach its member, which picks a free port or listens on all interfaces. A single
     * peer of the latter kind lists itself as {@code 127.0.0.1:0:PORT}.
     */
    private static final Pattern PLACEHOLDER = Pattern.compile(".*:0|(0\\.0\\.0\\.0|\\[::]|127\\.0\\.0\\.1:0):.*");

    private final Consumer<String> warnings;
    private volatile Identity pinned = Identity.NONE;
    private volatile long lastContactNanos;

    /** @param warnings is told when a client continues with another ensemble or history; runs on an event loop */
    public EnsemblePin(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    Identity pinned() {
        return pinned;
    }

    boolean isSet() {
        return pinned.id != null;
    }

    /** Records what a peer of the client's ensemble has said. A status does not list the members, so they are kept. */
    synchronized void learn(Identity said) {
        pinned = new Identity(
                said.id == null ? pinned.id : said.id, said.members.isEmpty() ? pinned.members : said.members);
    }

    synchronized void moveTo(Identity other) {
        pinned = other;
    }

    void warn(String message) {
        warnings.accept(message);
    }

    /** Records that the client's ensemble could be reached until now. */
    void contact(long nanos) {
        lastContactNanos = nanos;
    }

    long lastContactNanos() {
        return lastContactNanos;
    }

    /** The client addresses of the members, as they advertise them. */
    List<Address> memberAddresses() {
        return pinned.members.values().stream()
                .filter(member -> !PLACEHOLDER.matcher(member).matches())
                .sorted()
                .map(PeerDiscovery::clientAddress)
                .toList();
    }

    /** Checks the peer that has sent this status. */
    Verdict check(ServerReply.Status status) {
        String own = pinned.id;
        if (own == null || status.ensemble() == null) {
            return new Verdict(Match.UNKNOWN, status);
        }
        return new Verdict(own.equals(status.ensemble()) ? Match.SAME : Match.OTHER, status);
    }
}
