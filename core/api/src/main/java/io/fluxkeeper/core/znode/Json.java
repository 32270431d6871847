package io.fluxkeeper.core.znode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonMappingException.Reference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.binary.JacksonModules;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.ServiceLoader.Provider;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts values of one type to and from JSON. Unknown fields are ignored, as a newer version may have added them. */
public record Json<T>(ObjectMapper mapper, JavaType type) {
    /** Parsing a number takes quadratic time, on an event loop. This is enough for 32,768 bits. */
    private static final int NUMBER_DIGITS_MAX = 10_000;

    private static final ObjectMapper MAPPER = newMapper();

    /** Returns a mapper like that of {@link #of}, for further configuration. */
    public static ObjectMapper newMapper() {
        return new ObjectMapper(newFactory())
                .registerModules(
                        JacksonModules.find().stream().map(Provider::get).toList())
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }

    /** Returns a factory with the limits for stored values. Only a znode's size limits their strings. */
    public static JsonFactory newFactory() {
        return JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNumberLength(NUMBER_DIGITS_MAX)
                        .maxStringLength(Integer.MAX_VALUE)
                        .maxNameLength(Integer.MAX_VALUE)
                        .build())
                .build();
    }

    public static <T> Json<T> of(Type type) {
        return new Json<>(MAPPER, MAPPER.constructType(type));
    }

    /** Returns a converter for lists of this type. */
    public Json<List<T>> list() {
        return new Json<>(mapper, mapper.getTypeFactory().constructCollectionType(List.class, type));
    }

    /** @throws IllegalArgumentException if the value cannot be serialized */
    public byte[] write(@Nullable T value) {
        try {
            // Without the type arguments, Jackson omits the type ids of polymorphic elements.
            return type.hasGenericTypes()
                            && value != null
                            && (type.hasContentType() || type.hasRawClass(value.getClass()))
                    ? mapper.writerFor(type).writeValueAsBytes(value)
                    : mapper.writeValueAsBytes(value);
        } catch (JsonProcessingException failure) {
            throw new IllegalArgumentException(
                    "cannot serialize " + name() + " as JSON: " + where(failure) + failure.getOriginalMessage(),
                    failure);
        }
    }

    /**
     * Returns null for the JSON value {@code null}.
     *
     * @throws IllegalArgumentException if the data cannot be parsed as this type
     */
    public @Nullable T read(byte @Nullable [] data) {
        try {
            return mapper.readValue(data == null ? new byte[0] : data, type);
        } catch (IOException failure) {
            throw invalid(failure);
        }
    }

    /** Like {@link #read}, but converts a JSON tree. */
    public @Nullable T read(JsonNode tree) {
        try {
            return mapper.readValue(mapper.treeAsTokens(tree), type);
        } catch (IOException failure) {
            throw invalid(failure);
        }
    }

    /** Returns null if the data is not valid JSON. */
    public static @Nullable JsonNode parse(byte[] data) {
        try {
            JsonNode tree = MAPPER.readTree(data);
            return tree.isMissingNode() ? null : tree;
        } catch (IOException notJson) {
            return null;
        }
    }

    private IllegalArgumentException invalid(IOException failure) {
        String why = failure instanceof JsonProcessingException json ? json.getOriginalMessage() : failure.getMessage();
        return new IllegalArgumentException("is not a valid " + name() + ": " + where(failure) + why, failure);
    }

    /** Returns the path of the failing field, such as {@code limits.requests}; empty if the whole value failed. */
    private static String where(IOException failure) {
        List<Reference> path = failure instanceof JsonMappingException mapping ? mapping.getPath() : List.of();
        String field = path.stream()
                .map(part -> part.getFieldName() == null ? Integer.toString(part.getIndex()) : part.getFieldName())
                .collect(Collectors.joining("."));
        return field.isEmpty() ? "" : field + ": ";
    }

    private String name() {
        return type.toCanonical();
    }
}
