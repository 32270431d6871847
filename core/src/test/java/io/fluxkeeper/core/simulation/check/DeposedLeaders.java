package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Multi-Paxos: once a leader has served without a value of an earlier leader, that value is never delivered. */
public final class DeposedLeaders implements Checker {
    /** The end of each leader's log when it began to serve, by ballot. */
    private final TreeMap<Long, Zxid> servedFrom = new TreeMap<>();

    private final Map<Zxid, TreeMap<Long, byte[]>> proposals = new HashMap<>();
    private final TreeMap<Zxid, byte[]> delivered = new TreeMap<>();

    @Override
    public void statusChanged(PeerId peer, Effect.Status status, Zxid lastLogged) {
        if (status.role() == Role.LEADING && status.serving()) {
            servedFrom.putIfAbsent(status.epoch(), lastLogged);
        }
    }

    @Override
    public void accepted(PeerId peer, DurableRecord.Accepted vote) {
        proposals.computeIfAbsent(vote.slot(), slot -> new TreeMap<>()).put(vote.ballot(), vote.payload());
    }

    @Override
    public void delivered(PeerId peer, ReplicatedEntry entry) {
        delivered.putIfAbsent(entry.zxid(), entry.payload());
    }

    /** Runs last, so that a consequence that a client can see is reported instead, if there is one. */
    @Override
    public void ended() {
        delivered.forEach((slot, value) -> servedFrom.descendingKeySet().stream()
                .filter(ballot -> slot.isAfter(servedFrom.get(ballot)))
                .findFirst()
                .ifPresent(ballot -> check(slot, value, ballot)));
    }

    /** A resubmitted request can have the same bytes and slot under two leaders. */
    private void check(Zxid slot, byte[] value, long served) {
        TreeMap<Long, byte[]> byBallot = proposals.getOrDefault(slot, new TreeMap<>());
        boolean isOld = byBallot.headMap(served).values().stream().anyMatch(old -> Arrays.equals(old, value));
        if (isOld && value.length > 0 && !Arrays.equals(byBallot.get(served), value)) {
            throw new Violation(
                    "deposed leaders",
                    "slot %s got a value from before ballot %s, which served without it",
                    slot,
                    served);
        }
    }
}
