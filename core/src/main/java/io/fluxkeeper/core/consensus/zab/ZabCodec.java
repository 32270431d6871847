package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.PeerMessageCodec;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.health.HealthReport;
import io.fluxkeeper.core.consensus.log.EntryCodec;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import io.fluxkeeper.core.consensus.membership.MembershipStatus;
import org.jspecify.annotations.Nullable;

/** Serializes {@link ZabMessage}s and the shared messages such as {@link MembershipStatus}. Owns tags 1 to 63. */
public final class ZabCodec implements PeerMessageCodec {
    private static final int TAG_MAX = 63;
    private static final int MEMBERSHIP_STATUS = 1;
    private static final int VOTE = 2;
    private static final int FOLLOWER_INFO = 3;
    private static final int LEADER_INFO = 4;
    private static final int ACK_EPOCH = 5;
    private static final int DIFF = 6;
    private static final int TRUNC = 7;
    private static final int TRUNC_REFUSED = 8;
    private static final int SNAP = 9;
    private static final int SYNC_PROGRESS = 10;
    private static final int NEW_LEADER = 11;
    private static final int ACK_NEW_LEADER = 12;
    private static final int UP_TO_DATE = 13;
    private static final int PROPOSALS = 14;
    private static final int ACK = 15;
    private static final int COMMIT = 16;
    private static final int PING = 17;
    private static final int PONG = 18;
    private static final int ADMIT = 19;
    private static final int TAKE_OVER = 20;
    private static final int MEMBERSHIP_STATE = 21;
    private static final int LOG_OFFER = 22;
    private static final int LOG_REQUEST = 23;
    private static final int STORED = 24;
    private static final int HEALTH_REPORT = 40;

    @Override
    public boolean owns(int tag) {
        return tag >= 1 && tag <= TAG_MAX;
    }

    @Override
    public boolean write(PeerMessage message, BinaryWriter out) {
        if (message instanceof MembershipStatus membershipStatus) {
            membershipStatus.writeTo(out.writeByte(MEMBERSHIP_STATUS));
            return true;
        }
        if (message instanceof HealthReport report) {
            report.writeTo(out.writeByte(HEALTH_REPORT));
            return true;
        }
        if (message instanceof MembershipState membershipState) {
            membershipState.writeTo(out.writeByte(MEMBERSHIP_STATE));
            return true;
        }
        if (message instanceof ZabMessage zab) {
            // The sender is not encoded, because the link identifies it.
            zab.handledBy(UNUSED_SENDER, new Encoder(out));
            return true;
        }
        return false;
    }

    private static final PeerId UNUSED_SENDER = new PeerId(1);

    @Override
    public PeerMessage read(int tag, BinaryReader in) {
        return switch (tag) {
            case MEMBERSHIP_STATUS -> MembershipStatus.readFrom(in);
            case MEMBERSHIP_STATE -> MembershipState.readFrom(in);
            case HEALTH_REPORT -> HealthReport.readFrom(in);
            case VOTE -> readVote(in);
            case LOG_OFFER -> new ZabMessage.LogOffer(readEpoch(in), readZxid(in));
            case LOG_REQUEST -> new ZabMessage.LogRequest(readSession(in), readZxid(in), in.readLong());
            case FOLLOWER_INFO ->
                new ZabMessage.FollowerInfo(in.readLong(), in.readLong(), readEpoch(in), in.readBoolean());
            case LEADER_INFO -> new ZabMessage.LeaderInfo(readSession(in));
            case ACK_EPOCH ->
                new ZabMessage.AckEpoch(readSession(in), in.readBoolean(), readEpoch(in), readZxid(in), in.readLong());
            case DIFF -> new ZabMessage.Diff(readSession(in), readZxid(in), in.readLong());
            case TRUNC -> new ZabMessage.Trunc(readSession(in), readZxid(in), in.readLong());
            case TRUNC_REFUSED ->
                new ZabMessage.TruncRefused(readSession(in), in.readBoolean() ? readZxid(in) : null, in.readLong());
            case SNAP ->
                new ZabMessage.Snap(readSession(in), in.readLong(), readZxid(in), in.readLong(), in.readLong());
            case SYNC_PROGRESS -> new ZabMessage.SyncProgress(readSession(in), readZxid(in));
            case NEW_LEADER -> new ZabMessage.NewLeader(readSession(in), readZxid(in), in.readLong());
            case ACK_NEW_LEADER -> new ZabMessage.AckNewLeader(readSession(in), readZxid(in));
            case UP_TO_DATE -> new ZabMessage.UpToDate(readSession(in), readZxid(in));
            case PROPOSALS -> new ZabMessage.Proposals(readSession(in), EntryCodec.read(in));
            case ACK -> new ZabMessage.Ack(readSession(in), readZxid(in));
            case STORED -> new ZabMessage.Stored(readSession(in), readZxid(in));
            case COMMIT -> new ZabMessage.Commit(readSession(in), readZxid(in));
            case PING -> new ZabMessage.Ping(readSession(in), in.readLong());
            case PONG -> new ZabMessage.Pong(readSession(in), in.readLong(), in.readBoolean());
            case ADMIT -> new ZabMessage.Admit(readSession(in));
            case TAKE_OVER -> new ZabMessage.TakeOver(readSession(in));
            default -> throw new MalformedBytesException("unknown Zab message tag " + tag);
        };
    }

    private static ZabMessage.Vote readVote(BinaryReader in) {
        int role = in.readByte();
        if (role >= Role.values().length) {
            throw new MalformedBytesException("unknown role " + role + " in an election vote");
        }
        long round = in.readLong();
        return new ZabMessage.Vote(Role.values()[role], round, in.readBoolean() ? readCandidate(in) : null);
    }

    private static Candidate readCandidate(BinaryReader in) {
        long epoch = readEpoch(in);
        Zxid last = readZxid(in);
        int id = in.readByte();
        if (id < 1 || id > PeerId.MAX) {
            throw new MalformedBytesException("invalid peer id " + id + " in an election vote");
        }
        return new Candidate(epoch, last, new PeerId(id));
    }

    private static ZabFollowerSession readSession(BinaryReader in) {
        return new ZabFollowerSession(readEpoch(in), in.readLong());
    }

    private static long readEpoch(BinaryReader in) {
        long epoch = in.readLong();
        if (epoch < 0 || epoch > Zxid.EPOCH_MAX) {
            throw new MalformedBytesException(
                    "the epoch in a Zab message must be between 0 and " + Zxid.EPOCH_MAX + ", not " + epoch);
        }
        return epoch;
    }

    private static Zxid readZxid(BinaryReader in) {
        return new Zxid(in.readNonNegative("a zxid"));
    }

    /**
     * Encodes each type of Zab message. It is a visitor, so a message type without an encoding causes a compile error.
     */
    private record Encoder(BinaryWriter out) implements ZabMessage.Handler {
        private BinaryWriter tagged(int tag, ZabFollowerSession session) {
            return out.writeByte(tag).writeLong(session.epoch()).writeLong(session.join());
        }

        private BinaryWriter tagged(int tag, ZabFollowerSession session, Zxid zxid) {
            return tagged(tag, session).writeLong(zxid.value());
        }

        @Override
        public void onVote(PeerId from, ZabMessage.Vote vote) {
            Candidate candidate = vote.candidate();
            out.writeByte(VOTE)
                    .writeByte(vote.role().ordinal())
                    .writeLong(vote.round())
                    .writeBoolean(candidate != null);
            if (candidate != null) {
                out.writeLong(candidate.currentEpoch())
                        .writeLong(candidate.last().value())
                        .writeByte(candidate.id().value());
            }
        }

        @Override
        public void onLogOffer(PeerId from, ZabMessage.LogOffer offer) {
            out.writeByte(LOG_OFFER)
                    .writeLong(offer.currentEpoch())
                    .writeLong(offer.last().value());
        }

        @Override
        public void onLogRequest(PeerId from, ZabMessage.LogRequest request) {
            tagged(LOG_REQUEST, request.session(), request.last()).writeLong(request.chain());
        }

        @Override
        public void onFollowerInfo(PeerId from, ZabMessage.FollowerInfo info) {
            out.writeByte(FOLLOWER_INFO)
                    .writeLong(info.ensembleId())
                    .writeLong(info.join())
                    .writeLong(info.acceptedEpoch())
                    .writeBoolean(info.voter());
        }

        @Override
        public void onLeaderInfo(PeerId from, ZabMessage.LeaderInfo info) {
            tagged(LEADER_INFO, info.session());
        }

        @Override
        public void onAckEpoch(PeerId from, ZabMessage.AckEpoch ack) {
            tagged(ACK_EPOCH, ack.session())
                    .writeBoolean(ack.counts())
                    .writeLong(ack.currentEpoch())
                    .writeLong(ack.last().value())
                    .writeLong(ack.chain());
        }

        @Override
        public void onDiff(PeerId from, ZabMessage.Diff diff) {
            tagged(DIFF, diff.session(), diff.from()).writeLong(diff.chain());
        }

        @Override
        public void onTrunc(PeerId from, ZabMessage.Trunc trunc) {
            tagged(TRUNC, trunc.session(), trunc.to()).writeLong(trunc.chain());
        }

        @Override
        public void onTruncRefused(PeerId from, ZabMessage.TruncRefused refused) {
            @Nullable Zxid held = refused.held();
            tagged(TRUNC_REFUSED, refused.session()).writeBoolean(held != null);
            if (held != null) {
                out.writeLong(held.value());
            }
            out.writeLong(refused.chain());
        }

        @Override
        public void onSnap(PeerId from, ZabMessage.Snap snap) {
            tagged(SNAP, snap.session())
                    .writeLong(snap.transfer())
                    .writeLong(snap.zxid().value())
                    .writeLong(snap.chain())
                    .writeLong(snap.digest());
        }

        @Override
        public void onSyncProgress(PeerId from, ZabMessage.SyncProgress progress) {
            tagged(SYNC_PROGRESS, progress.session(), progress.received());
        }

        @Override
        public void onNewLeader(PeerId from, ZabMessage.NewLeader newLeader) {
            tagged(NEW_LEADER, newLeader.session(), newLeader.last()).writeLong(newLeader.chain());
        }

        @Override
        public void onAckNewLeader(PeerId from, ZabMessage.AckNewLeader ack) {
            tagged(ACK_NEW_LEADER, ack.session(), ack.last());
        }

        @Override
        public void onUpToDate(PeerId from, ZabMessage.UpToDate upToDate) {
            tagged(UP_TO_DATE, upToDate.session(), upToDate.committed());
        }

        @Override
        public void onProposals(PeerId from, ZabMessage.Proposals proposals) {
            EntryCodec.write(proposals.entries(), tagged(PROPOSALS, proposals.session()));
        }

        @Override
        public void onAck(PeerId from, ZabMessage.Ack ack) {
            tagged(ACK, ack.session(), ack.last());
        }

        @Override
        public void onStored(PeerId from, ZabMessage.Stored stored) {
            tagged(STORED, stored.session(), stored.last());
        }

        @Override
        public void onCommit(PeerId from, ZabMessage.Commit commit) {
            tagged(COMMIT, commit.session(), commit.last());
        }

        @Override
        public void onPing(PeerId from, ZabMessage.Ping ping) {
            tagged(PING, ping.session()).writeLong(ping.round());
        }

        @Override
        public void onPong(PeerId from, ZabMessage.Pong pong) {
            tagged(PONG, pong.session()).writeLong(pong.round()).writeBoolean(pong.diskLow());
        }

        @Override
        public void onAdmit(PeerId from, ZabMessage.Admit admit) {
            tagged(ADMIT, admit.session());
        }

        @Override
        public void onTakeOver(PeerId from, ZabMessage.TakeOver takeOver) {
            tagged(TAKE_OVER, takeOver.session());
        }
    }
}
