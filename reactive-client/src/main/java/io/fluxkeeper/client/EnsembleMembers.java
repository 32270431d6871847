package io.fluxkeeper.client;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.MemberList.Member;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Lists and changes the ensemble's membership; obtained from {@link FluxkeeperAdmin#members}. A membership change
 * records the desired members. The ensemble applies it as soon as it can and keeps serving in the meantime.
 */
public final class EnsembleMembers {
    /** Pass this value to {@link #change} in place of a peer's address to remove that peer from the ensemble. */
    public static final String NONE = "none";

    private static final String VOTER = "voter";
    private static final String OBSERVER = "observer";

    /** Maximum number of retries after a concurrent membership change. */
    private static final int RETRIES_MAX = 10;

    private final FluxkeeperClient client;

    EnsembleMembers(FluxkeeperClient client) {
        this.client = client;
    }

    /** Returns the members as known to the connected peer. */
    public Mono<ServerReply.Members> list() {
        return client.admin().listMembers();
    }

    /**
     * Changes the given members atomically and leaves the others unchanged.
     *
     * @param changes maps a peer id to {@code HOST:PEERPORT:CLIENTPORT}, or to {@link #NONE} to remove it. Other peers
     *     and clients must be able to reach the host. An existing member keeps its role and a new member is a voter,
     *     unless {@code :observer} or {@code :voter} is appended
     * @return completes once the desired membership is stored; {@link #list} shows the progress of the change
     */
    public Mono<Void> change(Map<Integer, String> changes) {
        return write(changes, false);
    }

    /** Like {@link #change}, but also removes every member that is not listed. */
    public Mono<Void> replace(Map<Integer, String> members) {
        return write(members, true);
    }

    private Mono<Void> write(Map<Integer, String> changes, boolean all) {
        return Mono.defer(this::list)
                .flatMap(present -> {
                    byte[] data = changed(present, changes, all).toBytes();
                    Integer version = present.version();
                    return version == null
                            ? client.raw().create(MemberList.PATH, data).then()
                            : client.raw()
                                    .set(MemberList.PATH, data, version, false)
                                    .then();
                })
                .retryWhen(Retry.max(RETRIES_MAX)
                        .filter(error -> error instanceof BadVersionException || error instanceof NodeExistsException)
                        .onRetryExhaustedThrow((spec, signal) -> signal.failure()));
    }

    private static MemberList changed(ServerReply.Members present, Map<Integer, String> changes, boolean all) {
        SortedMap<PeerId, Member> wanted = new TreeMap<>();
        Set<PeerId> observers = new HashSet<>();
        for (ServerReply.Member member : present.members()) {
            if (member.wanted().equals(OBSERVER)) {
                observers.add(member.peer());
            }
            if (!all
                    && !member.wanted().equals(NONE)
                    && !changes.containsKey(member.peer().value())) {
                wanted.put(member.peer(), known(member));
            }
        }
        changes.forEach((id, memberAddress) -> {
            PeerId peer = new PeerId(id);
            if (!memberAddress.equals(NONE)) {
                wanted.put(peer, member(peer, memberAddress, observers.contains(peer)));
            }
        });
        return new MemberList(wanted);
    }

    /**
     * Parses a member's address and role. Without a role suffix, the peer keeps its current role, so that changing an
     * observer's address does not make it a voter.
     *
     * @param observes whether the peer is currently an observer
     */
    private static Member member(PeerId peer, String memberAddress, boolean observes) {
        if (memberAddress.endsWith(":" + VOTER)) {
            return MemberList.member(peer, memberAddress.substring(0, memberAddress.lastIndexOf(':')));
        }
        Member named = MemberList.member(peer, memberAddress);
        return observes && named.votes() ? MemberList.member(peer, memberAddress + ":" + OBSERVER) : named;
    }

    private static Member known(ServerReply.Member member) {
        String address = member.address();
        if (address == null) {
            throw new IllegalArgumentException("the connected peer does not know the address of peer " + member.peer()
                    + ". Supply the address as " + member.peer()
                    + "=HOST:PEERPORT:CLIENTPORT, or remove the member with " + member.peer() + "=none");
        }
        if (isStandaloneAddress(address)) {
            throw new IllegalArgumentException(
                    "peer " + member.peer() + " runs standalone, without a peer port: restart it with --ensemble "
                            + member.peer() + "=HOST:PEERPORT:CLIENTPORT first");
        }
        return member(member.peer(), address, member.wanted().equals(OBSERVER));
    }

    /** Whether the peer was started standalone and therefore has no peer port. */
    private static boolean isStandaloneAddress(String address) {
        return address.matches(".*:0:\\d+");
    }
}
