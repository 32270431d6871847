package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.PeerMessageCodec;
import java.util.ArrayList;
import java.util.List;

/**
 * The wire format of a peer frame: a sequence of messages, which may belong to different codecs. Two concatenated
 * frames form a valid frame, so a sender may merge frames that are queued on a slow link.
 */
public final class PeerFrameCodec {
    private final List<PeerMessageCodec> families;

    /** @param families one codec per family of messages; no two codecs may use the same tag */
    public PeerFrameCodec(List<PeerMessageCodec> families) {
        for (int tag = 0; tag <= 0xff; tag++) {
            int owned = tag;
            if (families.stream().filter(family -> family.owns(owned)).count() > 1) {
                throw new IllegalArgumentException("peer message tag " + tag + " is claimed by two codecs");
            }
        }
        this.families = List.copyOf(families);
    }

    /**
     * Appends one message.
     *
     * @throws IllegalArgumentException if no codec handles the message
     */
    public void write(PeerMessage message, BinaryWriter out) {
        for (PeerMessageCodec family : families) {
            if (family.write(message, out)) {
                return;
            }
        }
        throw new IllegalArgumentException("no codec for the peer message " + message);
    }

    /**
     * Reads all messages up to the end.
     *
     * @throws MalformedBytesException if the bytes are not a sequence of known messages
     */
    public List<PeerMessage> read(BinaryReader in) {
        List<PeerMessage> messages = new ArrayList<>();
        while (in.remaining() > 0) {
            int tag = in.readByte();
            messages.add(familyOf(tag).read(tag, in));
        }
        return messages;
    }

    private PeerMessageCodec familyOf(int tag) {
        for (PeerMessageCodec family : families) {
            if (family.owns(tag)) {
                return family;
            }
        }
        throw new MalformedBytesException("unknown peer message tag " + tag);
    }
}
