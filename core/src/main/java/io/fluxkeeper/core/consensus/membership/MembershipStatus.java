package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.PeerMessage;

/**
 * The sender's membership status and ensemble id, sent when a link comes up and whenever they change. Each algorithm's
 * codec has its own tag for this message.
 *
 * @param ensembleId if the membership is NONE, either 0 or the encoded {@link InitialState} of a restored directory
 */
public record MembershipStatus(Membership membership, long ensembleId) implements PeerMessage {
    @Override
    public Lane lane() {
        return Lane.LIVE;
    }

    /** Writes the message without its leading type tag. */
    public void writeTo(BinaryWriter out) {
        out.writeByte(membership.ordinal()).writeLong(ensembleId);
    }

    /** Reads what {@link #writeTo} wrote. */
    public static MembershipStatus readFrom(BinaryReader in) {
        int ordinal = in.readByte();
        if (ordinal >= Membership.values().length) {
            throw new MalformedBytesException("unknown membership status " + ordinal);
        }
        return new MembershipStatus(Membership.values()[ordinal], in.readLong());
    }
}
