package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import java.util.Set;
import java.util.TreeSet;

/** A peer that has followed a leader as a non-voter does not lead until it is a voter again. */
public final class OnlyVotersLead implements Checker {
    private final Set<PeerId> withoutVote = new TreeSet<>();

    /** The non-voters that have since followed a leader, and so have no earlier candidacy left. */
    private final Set<PeerId> aside = new TreeSet<>();

    @Override
    public void started(PeerId peer, RecoveredLog log) {
        mayLead(peer); // the previous process may not have persisted its configuration
    }

    @Override
    public void knows(PeerId peer, JointConfig members) {
        if (members.quorum().voters().contains(peer)) {
            mayLead(peer);
        } else {
            withoutVote.add(peer);
        }
    }

    private void mayLead(PeerId peer) {
        withoutVote.remove(peer);
        aside.remove(peer);
    }

    @Override
    public void statusChanged(PeerId peer, Effect.Status status, Zxid lastLogged) {
        if (status.role() == Role.LEADING && aside.contains(peer)) {
            throw new Violation("only voters lead", "%s leads, though it knows that it has no vote", peer);
        }
        if (status.role() == Role.FOLLOWING && status.serving() && withoutVote.contains(peer)) {
            aside.add(peer);
        }
    }
}
