package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.log.LogPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A peer's membership state. A peer sends this message first on a link's {@code LOG} channel, and again whenever the
 * state changes. The receiver therefore has the state before any promise or acknowledgement that depends on it. The
 * sender makes the state durable before sending it. Early releases do not support this message.
 *
 * @param boots the sender's boot history
 * @param votes whether the sender is a voter
 * @param receiverBoot the receiver's latest boot that the sender has seen; null if none
 * @param members the sender's voting configuration; null if it knows none
 * @param desiredVoters the peers that should be voters, according to the sender's member list or {@code --ensemble}
 * @param promised the highest epoch or ballot that the sender has promised
 * @param serves whether the sender is part of an established quorum
 * @param position the end of the sender's log when it sent this message
 * @param acceptsLoss whether {@code --accept-loss} is in effect at the sender
 */
public record MembershipState(
        BootHistory boots,
        boolean votes,
        @Nullable Boot receiverBoot,
        @Nullable JointConfig members,
        SortedSet<PeerId> desiredVoters,
        long promised,
        boolean serves,
        LogPosition position,
        boolean acceptsLoss)
        implements PeerMessage {
    /** A sanity limit on uncommitted configurations. They pile up only when leaders fail during a membership change. */
    private static final int PROPOSED_MAX = 1_000;

    public MembershipState {
        desiredVoters = Collections.unmodifiableSortedSet(new TreeSet<>(desiredVoters));
    }

    @Override
    public Lane lane() {
        return Lane.LOG;
    }

    /** Writes the message without its leading type tag. */
    public void writeTo(BinaryWriter out) {
        out.writeLong(boots.newest())
                .writeLong(boots.votesSince())
                .writeInt(boots.nonces().size());
        boots.nonces().forEach(out::writeInt);
        out.writeBoolean(votes).writeBoolean(receiverBoot != null);
        if (receiverBoot != null) {
            out.writeLong(receiverBoot.number()).writeInt(receiverBoot.nonce());
        }
        out.writeBoolean(members != null);
        if (members != null) {
            write(members.committed(), out);
            out.writeInt(members.proposed().size());
            members.proposed().forEach(set -> write(set, out));
        }
        write(desiredVoters, out);
        out.writeLong(promised)
                .writeBoolean(serves)
                .writeLong(position.current())
                .writeLong(position.last().value())
                .writeBoolean(acceptsLoss);
    }

    private static void write(VoterSet set, BinaryWriter out) {
        out.writeLong(set.leadership()).writeInt(set.number());
        write(set.peers(), out);
    }

    private static void write(Collection<PeerId> peers, BinaryWriter out) {
        out.writeByte(peers.size());
        peers.forEach(peer -> out.writeByte(peer.value()));
    }

    /** Reads what {@link #writeTo} wrote. */
    public static MembershipState readFrom(BinaryReader in) {
        long newest = in.readLong();
        long votesSince = in.readLong();
        int count = in.readCount(Integer.BYTES);
        List<Integer> nonces = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            nonces.add(in.readInt());
        }
        boolean votes = in.readBoolean();
        Boot receiverBoot = in.readBoolean() ? new Boot(in.readLong(), in.readInt()) : null;
        JointConfig members = in.readBoolean() ? readMembers(in) : null;
        SortedSet<PeerId> wanted = readPeers(in);
        long promised = in.readLong();
        boolean serves = in.readBoolean();
        LogPosition position = new LogPosition(in.readLong(), new Zxid(in.readNonNegative("a zxid")));
        BootHistory boots = new BootHistory(newest, votesSince, nonces);
        return new MembershipState(
                boots, votes, receiverBoot, members, wanted, promised, serves, position, in.readBoolean());
    }

    private static JointConfig readMembers(BinaryReader in) {
        VoterSet committed = readSet(in);
        int count = in.readCount(1);
        if (count > PROPOSED_MAX) {
            throw new MalformedBytesException(
                    count + " uncommitted membership changes in a peer's message exceed the limit of " + PROPOSED_MAX);
        }
        List<VoterSet> proposed = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            proposed.add(readSet(in));
        }
        return new JointConfig(committed, proposed);
    }

    private static VoterSet readSet(BinaryReader in) {
        return new VoterSet(in.readLong(), in.readInt(), readPeers(in));
    }

    private static SortedSet<PeerId> readPeers(BinaryReader in) {
        TreeSet<PeerId> peers = new TreeSet<>();
        for (int count = in.readByte(); count > 0; count--) {
            int id = in.readByte();
            if (id < 1 || id > PeerId.MAX) {
                throw new MalformedBytesException("invalid peer id " + id + " in a membership message");
            }
            peers.add(new PeerId(id));
        }
        if (peers.isEmpty()) {
            throw new MalformedBytesException("a voting configuration must have at least one voter");
        }
        return peers;
    }
}
