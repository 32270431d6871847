package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.rsocket.Payload;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The address that a caller has dialled, from which the called peer learns its other names. It follows the {@link PeerVersions} in the
 * SETUP metadata.
 */
final class DialledAddress {
    /** Room for the longest DNS name, a port and the length. Later fields are ignored. */
    private static final int BYTES_MAX = 300;

    private DialledAddress() {}

    /** Formats the address as {@code --ensemble} does. */
    static String format(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /** The SETUP metadata of a call to this address. */
    static byte[] appendTo(PeerVersions versions, InetSocketAddress address) {
        byte[] text = new BinaryWriter().writeString(format(address)).toByteArray();
        byte[] metadata = Arrays.copyOf(versions.toBytes(), PeerVersions.BYTES + text.length);
        System.arraycopy(text, 0, metadata, PeerVersions.BYTES, text.length);
        return metadata;
    }

    /**
     * Returns {@code HOST:PEERPORT}; null if the caller does not say.
     *
     * @throws MalformedBytesException if the address is cut off or too long
     */
    static @Nullable String of(Payload setup) {
        ByteBuffer metadata = setup.hasMetadata() ? setup.getMetadata().duplicate() : ByteBuffer.allocate(0);
        int length = Math.min(metadata.remaining() - PeerVersions.BYTES, BYTES_MAX);
        if (length <= 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        metadata.get(metadata.position() + PeerVersions.BYTES, bytes);
        return new BinaryReader(bytes).readString();
    }
}
