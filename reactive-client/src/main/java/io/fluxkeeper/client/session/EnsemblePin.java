package io.fluxkeeper.client.session;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which ensemble a client belongs to, which is the first one that has served it, and recognizes its peers. Peers
 * report their ensemble's id from version 0.7 on; older ones are recognized by their member list. The successive clients of
 * a command line share one pin. Thread-safe. Internal API.
 */
public final class EnsemblePin {
    /** Whether a peer belongs to the pinned ensemble. */
    enum Match {
        SAME,
        OTHER,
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

        /**
         * Without ids, a member in common identifies the ensemble, because members are usually replaced a few at a time. The
         * answering peer does not count, since it may have taken over a member's address, unless it is the only member.
         */
        Match match(PeerId answering, Identity theirs) {
            if (id != null && theirs.id != null) {
                return id.equals(theirs.id) ? Match.SAME : Match.OTHER;
            }
            if (members.isEmpty() || theirs.members.isEmpty()) {
                return Match.UNKNOWN;
            }
            boolean common = members.entrySet().stream()
                    .filter(member -> members.size() == 1 || !member.getKey().equals(answering))
                    .anyMatch(member -> member.getValue().equals(theirs.members.get(member.getKey())));
            return common ? Match.SAME : Match.OTHER;
        }

        @Override
        public String toString() {
            return id != null
                    ? "ensemble " + id
                    : "the ensemble of " + members.values().stream().sorted().toList();
        }
    }

    /**
     * The result of checking a peer.
     *
     * @param byId whether ids were compared, which leaves no doubt
     */
    record Verdict(Match match, boolean byId, Identity theirs, ServerReply.Status status) {}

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
        Identity own = pinned;
        return own.id != null || !own.members.isEmpty();
    }

    /** Records what a peer of the client's ensemble has said. Keeps what that peer's version does not report. */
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

    /**
     * Checks the peer that has sent this status, and asks it for its members if ids cannot be compared. Exactly one callback
     * runs, on the connection's event loop, unless the connection is closed first.
     */
    void check(Link link, ServerReply.Status status, Consumer<Verdict> then, Consumer<Throwable> failed) {
        Identity own = pinned;
        Identity brief = new Identity(status.ensemble(), Map.of());
        boolean byId = own.id != null && brief.id != null;
        Consumer<Identity> judge =
                theirs -> then.accept(new Verdict(own.match(status.peer(), theirs), byId, theirs, status));
        if (byId || own.members.isEmpty() || !status.serving()) { // only a peer that serves lists the members
            judge.accept(brief);
            return;
        }
        link.request(
                Routes.ENSEMBLE_MEMBERS, new ClientRequest.ListMembers(), 0, new ReplyHandler<ServerReply.Members>() {
                    @Override
                    public void onReply(ServerReply.Members members, int any) {
                        judge.accept(Identity.of(members));
                    }

                    @Override
                    public void onRefused(ServerReply.Refused refused, int any) {
                        if (refused.code().next()
                                == ErrorCode.Next.BAD_REQUEST) { // the peer is too old for this request
                            judge.accept(brief);
                        } else {
                            failed.accept(ErrorResponses.exceptionOf(refused, 0));
                        }
                    }

                    @Override
                    public void onLost(Throwable cause, int any) {
                        failed.accept(cause);
                    }
                });
    }
}
