package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.rsocket.Payload;
import java.nio.ByteBuffer;

/**
 * The versions that a peer supports. The dialling peer sends them in the SETUP metadata. The accepting peer sends them
 * in the metadata of the first frame of each {@link LaneStream}.
 *
 * @param protocolMin the oldest supported version of the peer protocol
 * @param protocolMax the newest supported version; two peers use the newest that both support
 * @param semanticsMax the newest semantics version that the peer can execute
 */
record PeerVersions(int protocolMin, int protocolMax, int semanticsMax) {
    /** The versions of release 0.1, which announces none. Its rejection thus tells the operator to upgrade it. */
    static final PeerVersions FIRST = new PeerVersions(1, 1, SemanticsVersion.FOUNDING);

    private static final int MAGIC = 0x464b5056;
    static final int BYTES = 4 * Integer.BYTES;

    private static final int PROTOCOL = 3;

    /** The versions that this release supports. */
    static PeerVersions local() {
        return new PeerVersions(1, PROTOCOL, SemanticsVersion.known());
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
