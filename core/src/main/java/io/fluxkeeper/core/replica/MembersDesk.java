package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Ensemble;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.MemberSet;
import io.fluxkeeper.core.consensus.Members;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.MemberList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks into the tree for who should belong to the ensemble. The broadcast then makes it so, in its own time, and the host
 * links with all that belong to it now or will.
 */
final class MembersDesk implements Desk {
    private final ReplicaContext context;
    private final Consumer<ReplicaEffect> effects;
    /** The transaction that wrote the list which was read last; zero for none. */
    private Zxid read = Zxid.ZERO;

    private @Nullable MemberList wanted;
    private @Nullable Known told;

    MembersDesk(ReplicaContext context, Consumer<ReplicaEffect> effects) {
        this.context = context;
        this.effects = effects;
    }

    @Override
    public void endOfDrain() {
        Znode znode = context.state.tree().get(MemberList.PATH);
        if (znode == null || context.state.semanticsVersion() < SemanticsVersion.MEMBERS) {
            return; // nearly always
        }
        if (!znode.mzxid().equals(read)) {
            read = znode.mzxid();
            wanted = MemberList.of(znode.data()); // it was checked before it was logged
            context.broadcast.handle(new Input.MembersWritten(wanted.voters(), wanted.addresses()), context.effects);
        }
        PeerId followed = context.status.role() == Role.FOLLOWING ? context.status.leader() : null;
        Known now = new Known(wanted, context.broadcast.members(), context.status.serving(), followed);
        if (!now.isThatOf(told)) {
            told = now;
            effects.accept(new ReplicaEffect.PeersWanted(links(now)));
        }
    }

    /** What links follow from. */
    private record Known(
            @Nullable MemberList list,
            @Nullable Members members,
            boolean serves,
            @Nullable PeerId followed) {
        /** Compares what is there, not what it says: this is asked all the time. */
        @SuppressWarnings("ReferenceEquality")
        boolean isThatOf(@Nullable Known other) {
            return other != null
                    && list == other.list
                    && members == other.members
                    && serves == other.serves
                    && Objects.equals(followed, other.followed);
        }
    }

    /**
     * Whoever is leaving has a say until the others have settled it, and a leader until it has handed over; where it is, the
     * host knows. A peer that does not serve may have missed who is there now, so it also tries those that it was started with.
     */
    private SortedMap<PeerId, String> links(Known known) {
        Ensemble ensemble = context.config.ensemble();
        SortedMap<PeerId, String> links = new TreeMap<>();
        if (!known.serves) {
            ensemble.startedWith().forEach(peer -> links.put(peer, ""));
            ensemble.startedAt().forEach((peer, place) -> links.put(peer, Ensemble.forPeers(place)));
        }
        if (known.members != null) {
            known.members.quorum().voters().forEach(voter -> links.putIfAbsent(voter, ""));
        }
        if (known.followed != null) {
            links.putIfAbsent(known.followed, "");
        }
        if (known.list != null) {
            known.list.peers().forEach((peer, member) -> links.put(peer, member.forPeers()));
        }
        return links;
    }

    /** For a client that asks. */
    ServerReply.Members toReply() {
        Ensemble ensemble = context.config.ensemble();
        Members members = context.broadcast.members();
        TreeSet<PeerId> all = new TreeSet<>(ensemble.addresses().keySet());
        all.addAll(ensemble.voters());
        if (members != null) {
            all.addAll(members.quorum().voters());
        }
        List<ServerReply.Member> listed = new ArrayList<>();
        for (PeerId peer : all) {
            String place = ensemble.addresses().get(peer);
            String wish = ensemble.voters().contains(peer) ? "voter" : place == null ? "none" : "observer";
            boolean votes = members != null && votes(members.settled(), members.begun(), peer);
            listed.add(new ServerReply.Member(peer, place, wish, votes));
        }
        Znode znode = context.state.tree().get(MemberList.PATH);
        return new ServerReply.Members(context.state.applied(), znode == null ? null : znode.version(), listed);
    }

    private static boolean votes(MemberSet settled, List<MemberSet> begun, PeerId peer) {
        return settled.peers().contains(peer)
                || begun.stream().anyMatch(set -> set.peers().contains(peer));
    }
}
