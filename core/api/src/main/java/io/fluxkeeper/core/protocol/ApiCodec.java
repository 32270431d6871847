package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperBuilder;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.fluxkeeper.core.Zxid;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes API messages as JSON or CBOR, with the same fields in both and null fields omitted. JSON uses decimal strings
 * for 64-bit numbers, because JavaScript numbers have only 53 bits, and base64 for bytes. CBOR supports both natively.
 *
 * <p>Requests are parsed strictly: an unknown field is rejected, since ignoring it would silently drop what the caller
 * asked for. Replies are parsed leniently, since a newer peer may add fields. Thread-safe.
 */
public final class ApiCodec implements MessageCodec {
    /** The size of the largest message that can be parsed, in bytes. The server's limit for requests is lower. */
    public static final int MESSAGE_BYTES_MAX = 15 << 20;

    /**
     * The maximum size of znode data that fits in one message, even as base64. A client must read larger data in parts,
     * and watch streams omit it.
     */
    public static final int DATA_BYTES_MAX = 11 << 20;

    /** RSocket's maximum frame size, which bounds every incoming message. */
    private static final int FRAME_BYTES_MAX = 1 << 24;

    /** The maximum nesting depth. The deepest valid message, a multi with an ACL, needs 6. */
    static final int NESTING_DEPTH_MAX = 16;

    /** The maximum length of a field name. The longest valid one has 15 characters. */
    static final int NAME_LENGTH_MAX = 100;

    /** The maximum length of a number as text: a sign and 19 digits. */
    static final int NUMBER_LENGTH_MAX = 20;

    /** The wire format. */
    public enum Format {
        JSON("application/json"),
        CBOR("application/cbor");

        private final String mimeType;

        Format(String mimeType) {
            this.mimeType = mimeType;
        }

        /** The MIME type used in RSocket's SETUP frame. */
        public String mimeType() {
            return mimeType;
        }

        /** Returns null for an unsupported MIME type. */
        public static @Nullable Format ofMimeType(String mimeType) {
            return JSON.mimeType.equalsIgnoreCase(mimeType)
                    ? JSON
                    : CBOR.mimeType.equalsIgnoreCase(mimeType) ? CBOR : null;
        }
    }

    private static final byte[] EMPTY_OBJECT_JSON = {'{', '}'};
    private static final byte[] EMPTY_OBJECT_CBOR = {(byte) 0xa0};

    /** A lazy holder, so that a client does not pay at startup for a format that it never uses. */
    private static final class Json {
        static final ApiCodec CODEC = new ApiCodec(Format.JSON);
    }

    private static final class Cbor {
        static final ApiCodec CODEC = new ApiCodec(Format.CBOR);
    }

    private final Format format;
    private final byte[] emptyObject;
    private final ObjectWriter writer;
    /**
     * Extracts only the {@link WriteStamp} from a request. Has looser limits than the other readers, so that it can
     * read oversized requests.
     */
    private final ObjectReader stamps;

    private final Map<Class<?>, ObjectReader> readers;

    private ApiCodec(Format format) {
        this.format = format;
        this.emptyObject = format == Format.JSON ? EMPTY_OBJECT_JSON : EMPTY_OBJECT_CBOR;
        ObjectMapper mapper = mapper(format, constraints(MESSAGE_BYTES_MAX, NESTING_DEPTH_MAX));
        this.writer = mapper.writer();
        this.readers = readers(mapper);
        this.stamps = mapper(format, constraints(FRAME_BYTES_MAX, StreamReadConstraints.DEFAULT_MAX_DEPTH))
                // Duplicate detection would keep every field name of an oversized request in the heap.
                .disable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                .disable(DeserializationFeature.EAGER_DESERIALIZER_FETCH) // a client never reads stamps
                .readerFor(WriteStamp.class)
                .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    public static ApiCodec of(Format format) {
        return format == Format.JSON ? Json.CODEC : Cbor.CODEC;
    }

    public Format format() {
        return format;
    }

    @Override
    public boolean has(Class<?> type) {
        return readers.containsKey(type);
    }

    /**
     * Decodes a request; empty input counts as a request with no fields. If the request is invalid, the exception names
     * the field and the allowed values.
     */
    @Override
    public <Q extends ClientRequest> Q readRequest(Class<Q> type, byte[] bytes, int offset, int length)
            throws MalformedRequestException {
        try {
            Object request =
                    length == 0 ? read(type, emptyObject, 0, emptyObject.length) : read(type, bytes, offset, length);
            if (request == null) {
                throw new MalformedRequestException(ErrorCode.MALFORMED, "the data must be an object, but is null");
            }
            return type.cast(request);
        } catch (IOException notReadable) {
            throw JacksonErrorMessages.translate(notReadable, format);
        }
    }

    /** Parses a transaction written by a user. If parsing fails, the exception names the invalid field or line. */
    public TransactionScript readInstructions(byte[] bytes) throws MalformedRequestException {
        try {
            Object instructions = read(TransactionScript.class, bytes, 0, bytes.length);
            if (instructions == null) {
                throw new MalformedRequestException(ErrorCode.MALFORMED, "the data must be an object, but is null");
            }
            return (TransactionScript) instructions;
        } catch (IOException notReadable) {
            throw JacksonErrorMessages.translate(notReadable, format);
        }
    }

    /**
     * Extracts the {@link WriteStamp} (session and cxid) from a request. Returns null if the input has no valid stamp,
     * or is not exactly one complete object.
     */
    @Override
    public @Nullable WriteStamp findStamp(InputStream bytes) {
        try (JsonParser parser = stamps.createParser(bytes)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return null;
            }
            WriteStamp stamp = null;
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                boolean isStamp = parser.currentName().equals("stamp");
                parser.nextToken();
                if (isStamp && stamp != null) {
                    return null;
                } else if (isStamp) {
                    stamp = stamps.readValue(parser);
                } else {
                    parser.skipChildren();
                }
            }
            return parser.currentToken() == JsonToken.END_OBJECT && parser.nextToken() == null ? stamp : null;
        } catch (IOException notReadable) {
            return null;
        }
    }

    @Override
    public <R> R readReply(Class<R> type, byte[] bytes, int offset, int length) {
        Object reply;
        try {
            reply = read(type, bytes, offset, length);
        } catch (IOException notReadable) {
            throw new IllegalArgumentException(
                    "cannot decode the reply as " + type.getSimpleName() + ": "
                            + JacksonErrorMessages.translate(notReadable, format)
                                    .getMessage(),
                    notReadable);
        }
        if (reply == null) {
            throw new IllegalArgumentException(
                    "cannot decode the reply as " + type.getSimpleName() + ": the reply is null");
        }
        return type.cast(reply);
    }

    @Override
    public void write(Object message, OutputStream out) throws IOException {
        writer.writeValue(out, message);
    }

    /** Encodes the data of an ERROR frame. It is always a JSON object, even for CBOR clients. */
    public static String writeError(ServerReply.Refused refused) {
        return new String(Json.CODEC.write(refused), StandardCharsets.UTF_8);
    }

    /**
     * Decodes the data of an ERROR frame whose code is in RSocket's application range. An error that this version does
     * not know becomes {@code OUTCOME_UNKNOWN}, because that code makes no claim about whether the request was applied.
     */
    public static ServerReply.Refused readError(String json) {
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        try {
            return Json.CODEC.readReply(ServerReply.Refused.class, bytes, 0, bytes.length);
        } catch (IllegalArgumentException unparseable) {
            String head = json.length() <= 300 ? json : json.substring(0, 300) + "...";
            return ServerReply.Refused.of(
                    Zxid.ZERO, ErrorCode.OUTCOME_UNKNOWN, "cannot parse the error response: " + head);
        }
    }

    private @Nullable Object read(Class<?> type, byte[] bytes, int offset, int length) throws IOException {
        ObjectReader reader = readers.get(type);
        if (reader == null) {
            throw new IllegalArgumentException(
                    type.getSimpleName() + " is not a request or reply type of the client API");
        }
        try (JsonParser parser = reader.createParser(bytes, offset, length)) {
            Object value = reader.readValue(parser);
            if (parser.nextToken() != null) {
                throw new JacksonErrorMessages.TrailingDataException();
            }
            return value;
        }
    }

    private static Map<Class<?>, ObjectReader> readers(ObjectMapper mapper) {
        Map<Class<?>, ObjectReader> readers = new HashMap<>();
        // Build each deserializer on first use: building all of them up front would slow down client startup.
        ObjectReader lazy = mapper.reader().without(DeserializationFeature.EAGER_DESERIALIZER_FETCH);
        ObjectReader strict = lazy.with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        ObjectReader lenient = lazy.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        for (Routes.Route<?, ?> route : Routes.ALL) {
            readers.put(route.request(), strict.forType(route.request()));
            readers.put(route.reply(), lenient.forType(route.reply()));
        }
        readers.put(TransactionScript.class, strict.forType(TransactionScript.class));
        readers.put(ServerReply.Refused.class, lenient.forType(ServerReply.Refused.class));
        return Map.copyOf(readers);
    }

    private static StreamReadConstraints constraints(int bytesMax, int nestingDepthMax) {
        return StreamReadConstraints.builder()
                .maxNestingDepth(nestingDepthMax)
                .maxNameLength(NAME_LENGTH_MAX)
                .maxNumberLength(NUMBER_LENGTH_MAX)
                .maxStringLength(bytesMax)
                .maxDocumentLength(bytesMax)
                .build();
    }

    private static ObjectMapper mapper(Format format, StreamReadConstraints constraints) {
        // Do not intern field names: untrusted input must not fill the JVM's string table.
        return format == Format.JSON
                ? built(
                        JsonMapper.builder(JsonFactory.builder()
                                .streamReadConstraints(constraints)
                                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                                // Reject duplicate fields only in JSON, which people may write by hand.
                                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                                .build()),
                        format)
                : built(
                        CBORMapper.builder(CBORFactory.builder()
                                        .streamReadConstraints(constraints)
                                        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                                        .build())
                                .addModule(new SimpleModule().addSerializer(new CborNames())),
                        format);
    }

    private static <M extends ObjectMapper, B extends MapperBuilder<M, B>> M built(
            MapperBuilder<M, B> builder, Format format) {
        return builder.addModule(new ApiScalars(format))
                .addMixIn(ServerReply.Refused.class, ErrorOrder.class)
                .defaultPropertyInclusion(
                        JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
                .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .build();
    }

    /** Orders the fields of an error for human readers. */
    @JsonPropertyOrder({"code", "zxid", "path", "message", "failedOperation", "expected", "actual", "resume"})
    private interface ErrorOrder {}
}
