package io.fluxkeeper.core.protocol;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** One form of the API's messages. Safe for any number of threads. */
public interface MessageCodec {
    /** Whether there is a form of the requests, or replies, of that type. */
    boolean has(Class<?> type);

    /**
     * Reads a request.
     *
     * @throws MalformedRequestException with a sentence that says what is wrong
     */
    <Q extends ClientRequest> Q readRequest(Class<Q> type, byte[] bytes, int offset, int length)
            throws MalformedRequestException;

    /**
     * Looks for the stamp of a write that cannot be read as its route wants: what is refused for good keeps its number.
     *
     * @return null when there is none, or no sound one
     */
    @Nullable WriteStamp findStamp(InputStream bytes);

    /**
     * Reads a reply or a watch item.
     *
     * @param type a record of {@link ServerReply}, or {@link WatchItem}
     * @throws IllegalArgumentException when the bytes are none; the peer speaks another protocol
     */
    <R> R readReply(Class<R> type, byte[] bytes, int offset, int length);

    /** Writes a {@link ClientRequest}, a {@link ServerReply} or a {@link WatchItem}. */
    void write(Object message, OutputStream out) throws IOException;

    /** As {@link #write(Object, OutputStream)}, to a new array. */
    default byte[] write(Object message) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            write(message, out);
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing " + message.getClass().getSimpleName() + " to memory", impossible);
        }
        return out.toByteArray();
    }
}
