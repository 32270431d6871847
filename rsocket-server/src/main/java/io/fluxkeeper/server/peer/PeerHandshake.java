package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.Algorithm;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The handshake that a dialling peer sends in its SETUP frame.
 *
 * @param peer the id that the caller claims, 1 to 255; validated only by {@link #rejectionReason}
 * @param target the id of the peer that the caller meant to dial
 * @param ensembleId 0 if the caller has no ensemble id yet
 * @param consensus the name of the caller's consensus algorithm
 * @param incarnation identifies the caller's process
 */
record PeerHandshake(int peer, int target, long ensembleId, String consensus, long incarnation) {
    /** Must be raised whenever the peer protocol changes. */
    static final int VERSION = 1;

    /** The maximum size of a handshake. A longer one is rejected without being parsed. */
    static final int BYTES_MAX = 256;

    private static final int MAGIC = 0x464b5031;

    /**
     * Matches the rejection of a peer from another ensemble, and captures the rejecting peer's ensemble id. The id has
     * to be parsed from the message, because an RSocket SETUP rejection carries only text.
     */
    private static final Pattern FOREIGN =
            Pattern.compile("peer \\d+ belongs to the ensemble \\p{XDigit}+, but peer \\d+ to (\\p{XDigit}{1,16})");

    private static final Pattern DUPLICATE_PROCESS = Pattern.compile("peer \\d+ runs already: .*");

    private static final Pattern NOT_A_MEMBER = Pattern.compile("peer \\d+ is not a member of the ensemble .*");

    byte[] toBytes() {
        return new BinaryWriter(64)
                .writeInt(MAGIC)
                .writeInt(VERSION)
                .writeByte(peer)
                .writeByte(target)
                .writeLong(ensembleId)
                .writeString(consensus)
                .writeLong(incarnation)
                .toByteArray();
    }

    /**
     * Parses a handshake.
     *
     * @throws MalformedBytesException if the bytes are not a handshake of this protocol version; the exception's
     *     message is sent to the dialling peer
     */
    static PeerHandshake read(BinaryReader in) {
        if (in.remaining() > BYTES_MAX) {
            throw new MalformedBytesException("the peer handshake is longer than " + BYTES_MAX + " bytes");
        }
        if (in.readInt() != MAGIC) {
            throw new MalformedBytesException("this is the peer port, but the caller is not a peer");
        }
        int version = in.readInt();
        if (version != VERSION) {
            throw new MalformedBytesException("peer protocol mismatch: the other peer uses version " + version
                    + ", but this peer uses version " + VERSION);
        }
        PeerHandshake handshake =
                new PeerHandshake(in.readByte(), in.readByte(), in.readLong(), in.readString(), in.readLong());
        in.requireEnd();
        return handshake;
    }

    /** Returns why this peer rejects the link, or null if it is acceptable. Does not check the ensemble id. */
    @Nullable String rejectionReason(PeerId us, Set<PeerId> others, String ourConsensus) {
        int self = us.value();
        if (target != self) {
            return "peer " + peer + " tried to connect to peer " + target + ", but this is peer " + self;
        }
        if (peer < 1 || !others.contains(new PeerId(peer))) {
            TreeSet<PeerId> known = new TreeSet<>(others);
            known.add(us);
            return "peer " + peer + " is not a member of the ensemble " + known + " known to peer " + self;
        }
        if (peer < self) {
            return "peer " + peer + " must not connect to peer " + self
                    + ": the peer with the larger id opens the connection";
        }
        if (!consensus.equals(ourConsensus)) {
            String theirs =
                    Algorithm.of(consensus).isPresent() ? consensus : "an algorithm that this version does not know";
            return "peer " + peer + " runs " + theirs + ", but peer " + self + " runs " + ourConsensus;
        }
        return null;
    }

    /** Whether both peers have an ensemble id and the ids differ. */
    boolean isForeign(long ourEnsembleId) {
        return ensembleId != 0 && ourEnsembleId != 0 && ensembleId != ourEnsembleId;
    }

    /** The rejection message for a peer of another ensemble. {@link #ensembleIdInRejection} parses it. */
    String foreignEnsembleRejection(long ourEnsembleId) {
        return "peer " + peer + " belongs to the ensemble " + Long.toHexString(ensembleId) + ", but peer " + target
                + " to " + Long.toHexString(ourEnsembleId);
    }

    /**
     * The rejection message for a second process with the same peer id. {@link #isDuplicateProcessRejection} recognizes
     * it.
     */
    String duplicateProcessRejection(String whereFirst) {
        return "peer " + peer + " runs already: another process of it" + whereFirst + " is linked with peer " + target;
    }

    static boolean isNotAMemberRejection(String refusal) {
        return NOT_A_MEMBER.matcher(refusal).matches();
    }

    static boolean isDuplicateProcessRejection(String refusal) {
        return DUPLICATE_PROCESS.matcher(refusal).matches();
    }

    /** Parses the rejecting peer's ensemble id from a rejection message. Returns 0 for any other kind of rejection. */
    static long ensembleIdInRejection(String refusal) {
        Matcher foreign = FOREIGN.matcher(refusal);
        return foreign.matches() ? Long.parseUnsignedLong(foreign.group(1), 16) : 0;
    }
}
