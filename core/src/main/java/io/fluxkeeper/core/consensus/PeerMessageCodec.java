package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;

/** Serializes one family of {@link PeerMessage}s. Each message starts with a tag byte from the family's range. */
public interface PeerMessageCodec {
    /** Whether the tag byte belongs to this family. */
    boolean owns(int tag);

    /** Writes the message with its tag. Returns false and writes nothing if the message is of another family. */
    boolean write(PeerMessage message, BinaryWriter out);

    /**
     * Reads one message, whose tag has already been read.
     *
     * @throws io.fluxkeeper.core.binary.MalformedBytesException if the bytes are not a valid message
     */
    PeerMessage read(int tag, BinaryReader in);
}
