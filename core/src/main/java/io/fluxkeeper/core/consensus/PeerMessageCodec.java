package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;

/** Serializes one family of {@link PeerMessage}s. Each message starts with a tag byte from the family's range. */
public interface PeerMessageCodec {
    /** Whether this codec decodes the messages that start with the given tag byte. */
    boolean owns(int tag);

    /**
     * Writes the message with its tag. Returns false and writes nothing if this codec does not handle the message's
     * type.
     */
    boolean write(PeerMessage message, BinaryWriter out);

    /**
     * Reads one message, whose tag has already been read.
     *
     * @throws io.fluxkeeper.core.binary.MalformedBytesException if the bytes are not a valid message
     */
    PeerMessage read(int tag, BinaryReader in);
}
