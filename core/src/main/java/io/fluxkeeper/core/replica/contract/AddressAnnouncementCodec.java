package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.PeerMessageCodec;
import io.fluxkeeper.core.znode.MemberList;
import java.util.regex.Pattern;

/** The wire format of {@link AddressAnnouncement}. */
public final class AddressAnnouncementCodec implements PeerMessageCodec {
    private static final int TAG = 240;

    /**
     * Matches {@code HOST:PEERPORT:CLIENTPORT}. Only printable ASCII is allowed, because the address appears in logs.
     */
    private static final Pattern ADDRESS = Pattern.compile("\\p{Graph}{1,300}:\\d{1,5}:\\d{1,5}");

    @Override
    public boolean owns(int tag) {
        return tag == TAG;
    }

    @Override
    public boolean write(PeerMessage message, BinaryWriter out) {
        if (!(message instanceof AddressAnnouncement announcement)) {
            return false;
        }
        MemberList list = announcement.list();
        out.writeByte(TAG)
                .writeString(announcement.address())
                .writeLong(announcement.listZxid().value());
        out.writeBytes(list == null ? new byte[0] : list.toBytes());
        return true;
    }

    @Override
    public PeerMessage read(int tag, BinaryReader in) {
        String address = in.readString();
        Zxid listZxid = new Zxid(in.readNonNegative("a zxid"));
        byte[] list = in.readBytes();
        if (!ADDRESS.matcher(address).matches()) {
            throw new MalformedBytesException("an announced address must be HOST:PEERPORT:CLIENTPORT");
        }
        try {
            return new AddressAnnouncement(address, listZxid, list.length == 0 ? null : MemberList.of(list));
        } catch (IllegalArgumentException invalid) {
            throw new MalformedBytesException("the announced member list is invalid");
        }
    }
}
