package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.EnsembleMembers;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Member;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A change of the members, as the user has asked for it.
 *
 * @param before the members before the change
 * @param changes the new address of each named peer, or {@link EnsembleMembers#NONE}
 * @param all whether the peers that are not named are removed
 */
record MembershipChange(ServerReply.Members before, Map<Integer, String> changes, boolean all) {
    private static final String VOTER = "voter";
    private static final String OBSERVER = "observer";

    private boolean removes(int id) {
        return changes.containsKey(id) ? EnsembleMembers.NONE.equals(changes.get(id)) : all;
    }

    List<Integer> removed() {
        return before.members().stream()
                .map(member -> member.peer().value())
                .filter(this::removes)
                .toList();
    }

    /** The peers that were to be removed, but are no members. */
    List<Integer> unknown() {
        return changes.keySet().stream()
                .filter(id -> removes(id) && !removed().contains(id))
                .toList();
    }

    /** The client addresses of the members after the change. */
    List<String> remainingAddresses() {
        Map<Integer, String> addresses = new TreeMap<>(changes);
        for (Member member : before.members()) {
            if (member.address() != null) {
                addresses.putIfAbsent(member.peer().value(), member.address());
            }
        }
        addresses.keySet().removeIf(this::removes);
        return addresses.values().stream()
                .map(address -> MemberQueries.clientAddress(address.replaceFirst(":[a-z]+$", "")))
                .distinct()
                .toList();
    }

    /** Whether a later change has taken back an addition, a removal or a change of role. */
    boolean isOverriddenIn(ServerReply.Members now) {
        return Stream.concat(changes.keySet().stream(), removed().stream())
                .anyMatch(id -> !wantedRole(now, id).equals(requestedRole(id)));
    }

    private String requestedRole(int id) {
        if (removes(id)) {
            return EnsembleMembers.NONE;
        }
        String member = Objects.requireNonNull(changes.get(id));
        boolean observes = member.endsWith(":" + OBSERVER)
                || !member.endsWith(":" + VOTER) && wantedRole(before, id).equals(OBSERVER);
        return observes ? OBSERVER : VOTER;
    }

    private static String wantedRole(ServerReply.Members list, int id) {
        return list.members().stream()
                .filter(member -> member.peer().value() == id)
                .map(Member::wanted)
                .findAny()
                .orElse(EnsembleMembers.NONE);
    }

    /**
     * Whether a removed peer's status shows that the whole change is complete. All voters change in one step, but an observer leaves
     * before that.
     */
    boolean isConfirmedBy(ServerReply.Status status) {
        String note = status.note();
        int id = status.peer().value();
        boolean voted =
                before.members().stream().anyMatch(member -> member.peer().value() == id && member.votes());
        return removes(id)
                && (voted || !all && changes.size() == 1)
                && note != null
                && note.contains("peer " + id + " is no longer a member: stop it");
    }
}
