package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.AddressAnnouncement;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.MemberList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the desired membership from the member list znode. Passes it to consensus, which carries out the membership
 * change asynchronously, and tells the host to connect to all current and future members.
 */
public final class MembershipProcessor implements ReplicaProcessor {

    /**
     * The member list and {@code --ensemble} may give different addresses for a peer. While this peer has no leader, it
     * alternates between the two addresses at this interval.
     */
    private static final int ADDRESS_TURN_MILLIS = 3_000;

    /**
     * How long to keep warning after a connection with a peer of another ensemble was rejected. This is several times
     * the longest reconnect delay, so the warning stays in place while the attempts continue.
     */
    private static final int FOREIGN_CONTACT_MILLIS = 10_000;

    /** How long a replaced peer waits before it asks again whether it is listed. */
    private static final int REPLACED_RETRY_MILLIS = 10_000;

    /** How long a leader keeps the link to a removed follower that has not yet applied its removal. */
    private static final int DEPARTURE_MILLIS_MAX = 5_000;

    private final ReplicaContext context;
    private final Consumer<ReplicaEffect> effects;
    private final AddressBook addresses;

    /** The links to the connected peers. */
    private final SortedMap<PeerId, Long> announcing = new TreeMap<>();

    /** The mzxid of the member list znode when this processor last read it; zero if it has not read a list. */
    private Zxid listZxid = Zxid.ZERO;

    private @Nullable MemberList wanted;

    /**
     * The newest member list that a connected peer has announced; null if no announced list is newer than this peer's
     * own.
     */
    private @Nullable MemberList learned;

    private @Nullable LinkInputs reported;
    /** Whether any address has changed since {@link #reported} was sent to the host. */
    private boolean linksOutdated;

    private @Nullable String warning;

    private List<String> successors = List.of();

    /** The peers that seem to have replaced this one, and therefore get no link. */
    private final SortedMap<PeerId, Avoidance> avoided = new TreeMap<>();

    private record Avoidance(AddressAnnouncement reason, long untilTick) {}

    /** The removed followers that keep their link until they announce the new list, each with the tick of its deadline. */
    private final SortedMap<PeerId, Long> departing = new TreeMap<>();

    public MembershipProcessor(ReplicaContext context, Consumer<ReplicaEffect> effects) {
        this.context = context;
        this.effects = effects;
        this.addresses = new AddressBook(context.config.ensemble());
    }

    public void linkUp(Input.LinkUp up) {
        forget(up.peer());
        announcing.put(up.peer(), up.link());
        announce(up.peer(), up.link());
    }

    public void linkDown(Input.LinkDown down) {
        if (isCurrent(down.peer(), down.link())) {
            forget(down.peer());
        }
    }

    private boolean isCurrent(PeerId peer, long link) {
        return announcing.getOrDefault(peer, 0L) == link;
    }

    private void forget(PeerId peer) {
        announcing.remove(peer);
        if (addresses.disconnected(peer)) {
            addressesChanged();
        }
    }

    private void announce(PeerId to, long link) {
        String own = addresses.ownAddress(wanted);
        if (own != null) {
            MemberList list = wanted == null ? addresses.configuredList() : wanted;
            context.effects.emit(
                    new Effect.Send(to, link, new AddressAnnouncement(own, listZxid, list), Effect.When.NOW));
        }
    }

    public void announced(PeerId from, long link, AddressAnnouncement announcement) {
        if (isCurrent(from, link)) {
            addresses.announced(from, announcement);
            addressesChanged();
        }
    }

    public void called(ReplicaInput.Called call) {
        String before = addresses.ownAddress(wanted);
        if (!addresses.called(call.dialled())) {
            return;
        }
        avoided.values().removeIf(avoidance -> !addresses.listsSelfElsewhere(avoidance.reason(), wanted));
        if (wanted != null && !Objects.equals(before, addresses.ownAddress(wanted))) {
            context.config.ensemble().setAtListedAddress(addresses.isSelfAtListedAddress(wanted));
            announcing.forEach(this::announce);
        }
        addressesChanged();
    }

    private void addressesChanged() {
        learned = addresses.announcedListAfter(listZxid);
        departing.keySet().removeIf(peer -> !addresses.hasListBefore(peer, listZxid));
        if (wanted != null && addresses.trusts(wanted)) {
            successors = successorsIn(wanted);
        }
        linksOutdated = true;
        updateWarning();
    }

    /** The members' client addresses if a trusted member list has removed this peer; otherwise empty. */
    public List<String> successors() {
        return successors;
    }

    private List<String> successorsIn(MemberList list) {
        return list.peers().containsKey(context.config.ensemble().self())
                ? List.of()
                : list.peers().values().stream()
                        .map(member -> member.host() + ":" + member.clientPort())
                        .toList();
    }

    public void foreignPeer(ReplicaInput.ForeignPeer peer) {
        context.config
                .ensemble()
                .foreign()
                .recordContact(peer.peer(), peer.ensembleId(), peer.claims(), context.ticksOf(FOREIGN_CONTACT_MILLIS));
        updateWarning();
    }

    @Override
    public void tick() {
        linksOutdated |= avoided.values().removeIf(avoidance -> avoidance.untilTick() <= context.tick);
        linksOutdated |= departing.values().removeIf(until -> until <= context.tick);
        if (warning != null) { // The warning about another ensemble expires over time, so refresh it.
            updateWarning();
        }
    }

    private void updateWarning() {
        String foreign = context.config.ensemble().foreign().warning();
        String mismatch = !avoided.isEmpty()
                ? "the ensemble has continued without this peer: the peers " + avoided.keySet()
                        + " list its id at another address, and have not reached it there. Stop it, or correct its"
                        + " --ensemble. If that address is its own, make it reachable, or empty its data directory"
                : wanted == null ? null : addresses.mismatchWarning(wanted);
        warning = foreign == null ? mismatch : mismatch == null ? foreign : foreign + "; " + mismatch;
    }

    public @Nullable String warning() {
        return warning;
    }

    /** Returns an error if the list has a running peer at a wrong address; otherwise null. */
    public @Nullable String addressConflict(MemberList next) {
        return addresses.conflictWith(next, wanted);
    }

    @Override
    public void endOfBatch() {
        readList();
        boolean serves = context.consensusStatus.serving();
        if (!serves) {
            avoidIfReplaced();
        }
        if (wanted == null && learned == null && reported == null && avoided.isEmpty()) {
            return; // the common case: there is no member list
        }
        // A peer that has not joined an ensemble ignores announced member lists: they may come from an ensemble that it
        // will never join.
        boolean learns = learned != null && !serves && context.status.membership() != Membership.NONE;

        LinkInputs now = new LinkInputs(
                learns ? learned : wanted,
                context.broadcast.members(),
                serves,
                context.status.role() == Role.FOLLOWING ? context.status.leader() : null,
                !serves
                        && (context.tick - context.notServingSinceTick) / context.ticksOf(ADDRESS_TURN_MILLIS) % 2
                                == 1);
        if (linksOutdated || !now.isSameAs(reported)) {
            reported = now;
            linksOutdated = false;
            effects.accept(new ReplicaEffect.PeersWanted(links(now)));
        }
    }

    /**
     * A link belongs to the first process that calls with an id. A peer that was replaced gives its links up, or it would take its successor's place during a restart, and the two could vote in different quorums.
     * A peer without a link keeps calling, so an address that does lead here ends the avoidance within seconds.
     */
    private void avoidIfReplaced() {
        if (!context.broadcast.mayBeReplaced()) {
            return;
        }
        for (PeerId peer : addresses.listingSelfElsewhere(wanted)) {
            long until = context.tick + context.ticksOf(REPLACED_RETRY_MILLIS);
            if (avoided.putIfAbsent(peer, new Avoidance(addresses.announcementOf(peer), until)) == null) {
                addressesChanged();
            }
        }
    }

    private void readList() {
        Znode znode = context.state.tree().get(MemberList.PATH);
        if (znode != null && context.state.hasReservedPaths() && !znode.mzxid().equals(listZxid)) {
            listZxid = znode.mzxid();
            MemberList list = MemberList.of(znode.data()); // cannot fail: the list was validated before it was logged
            // A list that replaces a trusted one while this peer runs cannot have come with a copied directory.
            boolean trusted =
                    context.everServed && (wanted == null || !successors.isEmpty() || addresses.trusts(wanted));
            successors = trusted ? successorsIn(list) : List.of();
            wanted = list;
            for (PeerId follower : context.broadcast.servingFollowers().keySet()) {
                if (!list.peers().containsKey(follower)) {
                    departing.putIfAbsent(follower, context.tick + context.ticksOf(DEPARTURE_MILLIS_MAX));
                }
            }
            context.config.ensemble().setAtListedAddress(addresses.isSelfAtListedAddress(list));
            context.broadcast.handle(new Input.MemberListStored(list.voters(), list.addresses()), context.effects);
            announcing.forEach(this::announce);
            addressesChanged();
        }
    }

    /**
     * The inputs that determine which peers to connect to.
     *
     * @param fallback whether to dial each peer's second-choice address now
     */
    private record LinkInputs(
            @Nullable MemberList list,
            @Nullable JointConfig members,
            boolean serves,
            @Nullable PeerId followed,
            boolean fallback) {
        /**
         * Whether the inputs are unchanged. The member list and the configuration are compared by reference for speed,
         * because this runs after every input batch.
         */
        @SuppressWarnings("ReferenceEquality")
        boolean isSameAs(@Nullable LinkInputs other) {
            return other != null
                    && list == other.list
                    && members == other.members
                    && serves == other.serves
                    && Objects.equals(followed, other.followed)
                    && fallback == other.fallback;
        }
    }

    /**
     * Returns the peers to connect to, with their addresses. A voter that is being removed stays in the result until
     * the membership change commits. A leader that is being removed stays until its leader transfer ends. Both get an
     * empty address, which tells the host to keep the address it already has. While this peer is not serving, it may
     * have missed membership changes, so the result also includes the peers in its {@code --ensemble}.
     */
    private SortedMap<PeerId, String> links(LinkInputs known) {
        TreeSet<PeerId> peers = new TreeSet<>();
        if (!known.serves || known.list == null) {
            peers.addAll(context.config.ensemble().startedWith());
        }
        if (known.list != null) {
            peers.addAll(known.list.peers().keySet());
        }
        SortedMap<PeerId, String> links = new TreeMap<>();
        for (PeerId peer : peers) {
            String address = addresses.dialAddress(peer, known.list, known.fallback);
            links.put(peer, address == null ? "" : Ensemble.peerAddress(address));
        }
        if (known.members != null) {
            known.members.quorum().voters().forEach(voter -> links.putIfAbsent(voter, ""));
        }
        if (known.followed != null) {
            links.putIfAbsent(known.followed, "");
        }
        // No commit waits for an observer, which must learn of its removal to redirect its clients.
        departing.keySet().forEach(peer -> links.putIfAbsent(peer, ""));
        links.keySet().removeAll(avoided.keySet());
        return links;
    }

    /** Builds the response to a client's request for the member list. */
    public ServerReply.Members toReply() {
        readList(); // a change of leader applies transactions before the batch ends
        Ensemble ensemble = context.config.ensemble();
        List<VoterSet> voterSets = context.broadcast.voterSetsInUse();
        TreeSet<PeerId> all = new TreeSet<>(ensemble.addresses().keySet());
        all.addAll(ensemble.voters());
        voterSets.forEach(set -> all.addAll(set.peers()));
        List<ServerReply.Member> listed = new ArrayList<>();
        for (PeerId peer : all) {
            String clientAddress = addresses.clientAddress(peer, wanted);
            boolean shouldVote = ensemble.voters().contains(peer);
            String desiredRole = shouldVote ? "voter" : ensemble.addresses().containsKey(peer) ? "observer" : "none";
            boolean votes = !voterSets.isEmpty() && votes(voterSets, peer, shouldVote);
            listed.add(new ServerReply.Member(peer, clientAddress, desiredRole, votes));
        }
        Znode znode = context.state.tree().get(MemberList.PATH);
        return new ServerReply.Members(
                context.state.applied(),
                znode == null ? null : znode.version(),
                listed,
                context.broadcast.ensembleId());
    }

    /** Counts the peers by role. A follower that is joining, or has lost its data, is neither voter nor observer. */
    public ServerReply.Overview.QuorumStats quorumStats(int pendingSyncs) {
        Ensemble ensemble = context.config.ensemble();
        JointConfig members = context.broadcast.members();
        Collection<PeerId> voters =
                members == null ? ensemble.voters() : members.committed().peers();
        Predicate<PeerId> observes =
                peer -> !voters.contains(peer) && !ensemble.voters().contains(peer);
        Map<PeerId, Boolean> serving = context.broadcast.servingFollowers();
        return new ServerReply.Overview.QuorumStats(
                voters.size(),
                observes.test(ensemble.self()),
                (int) voters.stream()
                        .filter(peer -> serving.getOrDefault(peer, false))
                        .count(),
                (int) serving.keySet().stream().filter(observes).count(),
                pendingSyncs);
    }

    /**
     * Callers take a change for complete once every peer has its wanted role, and may then stop the old voters. So a peer gains or loses
     * its vote only when all voter sets agree.
     */
    private static boolean votes(List<VoterSet> voterSets, PeerId peer, boolean shouldVote) {
        Predicate<VoterSet> hasPeer = set -> set.peers().contains(peer);
        return shouldVote
                ? voterSets.stream().allMatch(hasPeer)
                : voterSets.stream().anyMatch(hasPeer);
    }
}
