package io.fluxkeeper.client.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a typed value that other programs may store as plain text or bytes, as {@code put} and the command
 * line do. Text and bytes in the codec's form, as settings store them, are readable too.
 */
public record PlainValues<T>(TypedCodec<T> codec) implements ValueFormat<T> {
    @Override
    public T read(ZnodePath znode, byte @Nullable [] data) {
        T value;
        try {
            value = read(data == null ? new byte[0] : data);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(znode + ": the data " + invalid.getMessage(), invalid);
        }
        if (value == null) {
            throw new IllegalArgumentException(znode + ": the data is null");
        }
        return value;
    }

    /** @throws IllegalArgumentException if the data does not match the type */
    public @Nullable T read(byte @Nullable [] data) {
        if (data == null) {
            return codec.read(null);
        }
        if (isPlainType() && isNonStringJson(data)) {
            return plain(data);
        }
        try {
            return codec.read(data);
        } catch (IllegalArgumentException invalid) {
            T value = isPlainType() ? plain(data) : unquotedScalar(data);
            if (value == null) {
                throw invalid;
            }
            return value;
        }
    }

    /** Writes text and bytes as they are, unless {@link #read(byte[])} would take them for the codec's form of another value. */
    @Override
    public byte[] write(T value) {
        byte[] plain = isPlainType() ? bytesOf(value) : null;
        return plain != null && Objects.deepEquals(read(plain), value) ? plain : codec.write(value);
    }

    @Override
    public byte[] reencode(ZnodePath znode, byte[] data) {
        T value = read(znode, data);
        return isPlainType() ? write(value) : codec.rewrite(value);
    }

    private static byte[] bytesOf(Object value) {
        if (value instanceof ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            return bytes;
        }
        return value instanceof byte[] bytes ? bytes : ZnodeData.text(value.toString());
    }

    private boolean isPlainType() {
        return List.<Type>of(String.class, byte[].class, ByteBuffer.class).contains(codec.type());
    }

    /** Returns null if the type is text and the data is not UTF-8. */
    @SuppressWarnings("unchecked") // each cast follows a check of the type
    private @Nullable T plain(byte[] data) {
        if (!codec.type().equals(String.class)) {
            return (T) (codec.type().equals(byte[].class) ? data : ByteBuffer.wrap(data));
        }
        String text = new String(data, StandardCharsets.UTF_8);
        return Arrays.equals(ZnodeData.text(text), data) ? (T) text : null;
    }

    /** Reads text such as an enum's name or {@code PT5M}, which JSON would put in quotes; null if that fails. */
    private @Nullable T unquotedScalar(byte[] data) {
        String text = new String(data, StandardCharsets.UTF_8).strip();
        if (text.isEmpty() || "{[\"".indexOf(text.charAt(0)) >= 0) {
            return null;
        }
        try {
            T value = codec.read(ZnodeData.json(text));
            // A type that accepts any JSON, or an object with a constructor for text, would accept every mistake.
            JsonNode json =
                    value instanceof String || value instanceof Iterable ? null : Json.parse(codec.rewrite(value));
            return json != null && json.isValueNode() ? value : null;
        } catch (IllegalArgumentException notAScalar) {
            return null;
        }
    }

    private static boolean isNonStringJson(byte[] data) {
        JsonNode json = Json.parse(data);
        return json != null && !json.isTextual();
    }
}
