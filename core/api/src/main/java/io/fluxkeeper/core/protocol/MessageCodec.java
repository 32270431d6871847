package io.fluxkeeper.core.protocol;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** An encoding of API messages. Implementations are thread-safe. */
public interface MessageCodec {
    /** Whether this codec supports the given request or reply type. */
    boolean has(Class<?> type);

    /**
     * Decodes a request.
     *
     * @throws MalformedRequestException if the request is invalid
     */
    <Q extends ClientRequest> Q readRequest(Class<Q> type, byte[] bytes, int offset, int length)
            throws MalformedRequestException;

    /**
     * Extracts the stamp (session and cxid) from a write that could not be decoded. The rejected write must still
     * consume its cxid, or the gap would block the session's later writes.
     *
     * @return null if there is no valid stamp
     */
    @Nullable WriteStamp findStamp(InputStream bytes);

    /**
     * Decodes a reply or a watch item.
     *
     * @param type a record of {@link ServerReply}, or {@link WatchItem}
     * @throws IllegalArgumentException if the bytes cannot be decoded, which means that the peer uses another protocol
     */
    <R> R readReply(Class<R> type, byte[] bytes, int offset, int length);

    /** Writes a {@link ClientRequest}, a {@link ServerReply} or a {@link WatchItem}. */
    void write(Object message, OutputStream out) throws IOException;

    /** Like {@link #write(Object, OutputStream)}, but returns a new array. */
    default byte[] write(Object message) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            write(message, out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(
                    "failed to encode a " + message.getClass().getSimpleName() + " message", impossible);
        }
        return out.toByteArray();
    }
}
