package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.paxos.PaxosFollowerSession;
import io.fluxkeeper.core.consensus.paxos.PaxosMessage;
import io.fluxkeeper.core.consensus.zab.ZabMessage;
import java.util.HashMap;
import java.util.Map;

/**
 * A message is sent only after the state that it vouches for is on disk; see the column "durable before it" in
 * core/docs/internals/zab.md and core/docs/internals/paxos.md.
 */
public final class DurableBeforeMessage implements Checker {
    private final Map<PeerId, ? extends Disk> disks;
    /** The last slot that each Multi-Paxos follower has acknowledged, per session with its leader. */
    private final Map<Stay, Zxid> told = new HashMap<>();

    private record Stay(PeerId follower, PaxosFollowerSession bond) {}

    public DurableBeforeMessage(Map<PeerId, ? extends Disk> disks) {
        this.disks = disks;
    }

    @Override
    public void sent(PeerId from, PeerId to, PeerMessage message) {
        Disk disk = disks.get(from);
        boolean kept = message instanceof PaxosMessage paxos ? isKept(from, disk, paxos) : isKept(disk, message);
        if (!kept) {
            throw new Violation("durable before message", "%s sends %s and has not that on disk", from, message);
        }
    }

    private static boolean isKept(Disk disk, PeerMessage message) {
        if (message instanceof ZabMessage.Ack ack) {
            return disk.reaches(ack.last());
        } else if (message instanceof ZabMessage.Stored stored) {
            return disk.reaches(stored.last());
        } else if (message instanceof ZabMessage.AckNewLeader ack) {
            return disk.reaches(ack.last())
                    && disk.currentEpoch() >= ack.session().epoch();
        } else if (message instanceof ZabMessage.AckEpoch ack) {
            return disk.acceptedEpoch() >= ack.session().epoch();
        } else if (message instanceof ZabMessage.LeaderInfo info) {
            return disk.acceptedEpoch() >= info.session().epoch();
        } else if (message instanceof ZabMessage.NewLeader newLeader) {
            return disk.currentEpoch() >= newLeader.session().epoch();
        }
        return true;
    }

    private boolean isKept(PeerId from, Disk disk, PaxosMessage message) {
        long promised = disk.acceptedEpoch();
        if (message instanceof PaxosMessage.Prepare prepare) {
            return promised >= prepare.ballot().number();
        } else if (message instanceof PaxosMessage.Promise promise) {
            return promised >= promise.ballot().number()
                    && disk.reaches(promise.decided())
                    && promise.votes().stream().allMatch(vote -> disk.hasAccepted(vote.slot(), vote.ballot()));
        } else if (message instanceof PaxosMessage.Nack nack) {
            return promised >= nack.promised().number();
        } else if (message instanceof PaxosMessage.Join join) {
            told.put(new Stay(from, join.session()), join.decided());
            return promised >= join.session().ballot().number() && disk.reaches(join.decided());
        } else if (message instanceof PaxosMessage.Stored stored) {
            return disk.hasAccepted(stored.last(), stored.session().ballot().number());
        } else if (message instanceof PaxosMessage.Accepted accepted) {
            return promised >= accepted.session().ballot().number() && hasAccepted(from, disk, accepted);
        }
        return true;
    }

    /** Checks all slots since the follower's previous acknowledgement. */
    private boolean hasAccepted(PeerId from, Disk disk, PaxosMessage.Accepted accepted) {
        Zxid before = told.put(new Stay(from, accepted.session()), accepted.last());
        if (before == null) {
            return false;
        }
        for (Zxid slot = before; accepted.last().isAfter(slot); ) {
            slot = AcceptedTail.next(slot);
            if (!disk.hasAccepted(slot, accepted.session().ballot().number())) {
                return false;
            }
        }
        return true;
    }
}
