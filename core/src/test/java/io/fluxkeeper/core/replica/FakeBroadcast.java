package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A broadcast that delivers proposals at the end of the batch unless they are held; the test sets its status. */
public final class FakeBroadcast implements AtomicBroadcast {
    static final PeerId SELF = new PeerId(1);
    static final PeerId OTHER = new PeerId(2);
    static final long LINK = 7;
    static final Effect.Status LOOKING = new Effect.Status(Role.LOOKING, Membership.FOUNDED, 1, null, 0, false, null);
    static final Effect.Status LEADING = new Effect.Status(Role.LEADING, Membership.FOUNDED, 1, SELF, 0, true, null);
    static final Effect.Status FOLLOWING =
            new Effect.Status(Role.FOLLOWING, Membership.FOUNDED, 1, OTHER, LINK, true, null);

    Availability availability = Availability.READY;
    boolean transferRoom = true;
    private boolean diskRoom = true;
    private boolean diskReserve = true;
    /** While set, no proposal is committed. */
    boolean held;

    private final Deque<ReplicatedEntry> proposed = new ArrayDeque<>();
    private Effect.Status status = LOOKING;
    private boolean changed;
    private Zxid last = Zxid.ZERO;
    private long chain;
    private Zxid delivered = Zxid.ZERO;

    /** Sets the status to report at the end of the next batch. */
    void stand(Effect.Status next) {
        status = next;
        changed = true;
    }

    @Override
    public void handle(Input input, Effects effects) {
        if (input instanceof Input.TransferLeadership) {
            effects.emit(new Effect.LeaderTransferDone());
        } else if (input instanceof Input.SnapshotFetched fetched) {
            effects.emit(Effect.InstallSnapshot.of(fetched));
        } else if (input instanceof Input.DiskSpace disk) {
            diskRoom = disk.room() == DiskSpaceLevel.PLENTY;
            diskReserve = disk.room() != DiskSpaceLevel.NONE;
        } else if (input instanceof Input.EndOfBatch) {
            if (changed) {
                changed = false;
                effects.emit(new Effect.StatusChanged(status));
            }
            while (!held && !proposed.isEmpty()) {
                ReplicatedEntry entry = proposed.remove();
                delivered = entry.zxid();
                effects.emit(new Effect.Deliver(entry));
            }
        }
    }

    @Override
    public boolean hasMoreToDo() {
        return false;
    }

    @Override
    public Availability availability() {
        return status.role() == Role.LEADING ? availability : Availability.NOT_LEADING;
    }

    @Override
    public List<VoterSet> voterSetsInUse() {
        return List.of();
    }

    @Override
    public @Nullable JointConfig members() {
        return null;
    }

    @Override
    public boolean hasDiskSpace() {
        return diskRoom;
    }

    @Override
    public boolean hasDiskReserve() {
        return diskReserve;
    }

    @Override
    public boolean transfersAllowWrites() {
        return transferRoom;
    }

    @Override
    public @Nullable Zxid propose(byte[] payload, Effects effects) {
        if (availability() != Availability.READY) {
            return null;
        }
        Zxid zxid = last.equals(Zxid.ZERO) ? Zxid.of(1, 1) : last.next();
        ReplicatedEntry entry = ReplicatedEntry.after(last, chain, zxid, payload);
        last = zxid;
        chain = entry.chain();
        proposed.add(entry);
        return zxid;
    }

    @Override
    public void requestReadIndex(long token, @Nullable PeerId follower, Effects effects) {
        effects.emit(new Effect.ReadIndexLost(token));
    }

    @Override
    public Effect.Status status() {
        return status;
    }

    @Override
    public Zxid lastLogged() {
        return last;
    }

    @Override
    public Zxid lastCommitted() {
        return delivered;
    }

    @Override
    public long quorumHeardTick() {
        return -1;
    }
}
