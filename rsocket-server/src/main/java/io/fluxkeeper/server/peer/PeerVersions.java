package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import io.rsocket.Payload;
import java.nio.ByteBuffer;

/**
 * The versions that a peer supports. The dialling peer sends them in the SETUP metadata. The accepting peer sends them
 * in the metadata of the first frame of each {@link LaneStream}. The first release neither reads nor writes this
 * metadata, so it can still link with newer releases.
 *
 * @param protocolMin the oldest supported version of the peer protocol
 * @param protocolMax the newest supported version; two peers use the newest that both support
 * @param semanticsMax the newest semantics version that the peer can execute
 */
record PeerVersions(int protocolMin, int protocolMax, int semanticsMax) {
    /** The versions assumed for a peer that does not announce its versions. */
    static final PeerVersions FIRST = new PeerVersions(1, 1, SemanticsVersion.FOUNDING);

    private static final int MAGIC = 0x464b5056;
    static final int BYTES = 4 * Integer.BYTES;

    /** The first version of the peer protocol in which each side starts by sending {@link MembershipState}. */
    private static final int MEMBERSHIP_STATE = 3;

    /**
     * The versions that this release supports. Protocol version 2 added only the exchange of these version numbers, and
     * is otherwise the same as version 1.
     */
    static PeerVersions local() {
        return new PeerVersions(1, MEMBERSHIP_STATE, SemanticsVersion.known());
    }

    boolean sendsMembershipState() {
        return protocolMax >= MEMBERSHIP_STATE;
    }

    byte[] toBytes() {
        return new BinaryWriter(BYTES)
                .writeInt(MAGIC)
                .writeInt(protocolMin)
                .writeInt(protocolMax)
                .writeInt(semanticsMax)
                .toByteArray();
    }

    /**
     * Reads the versions from the payload's metadata, or returns {@link #FIRST} if it has none. Trailing bytes are
     * ignored, so that later releases can add fields.
     */
    static PeerVersions of(Payload payload) {
        if (!payload.hasMetadata()) {
            return FIRST;
        }
        ByteBuffer metadata = payload.getMetadata();
        if (metadata.remaining() < BYTES) {
            return FIRST;
        }
        byte[] bytes = new byte[BYTES];
        metadata.get(bytes);
        BinaryReader in = new BinaryReader(bytes);
        return in.readInt() == MAGIC ? new PeerVersions(in.readInt(), in.readInt(), in.readInt()) : FIRST;
    }
}
