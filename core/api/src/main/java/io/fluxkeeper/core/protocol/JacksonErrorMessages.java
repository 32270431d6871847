package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.exc.StreamReadException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidNullException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates Jackson exceptions into one sentence that names the field and the allowed values. */
final class JacksonErrorMessages {
    /** The maximum number of characters of untrusted input to quote in a message. */
    private static final int QUOTED_LENGTH_MAX = 60;

    private JacksonErrorMessages() {}

    /** The input has trailing data after the message. */
    static final class TrailingDataException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    static MalformedRequestException translate(IOException notReadable, ApiCodec.Format format) {
        if (notReadable instanceof StreamConstraintsException
                || notReadable.getCause() instanceof StreamConstraintsException) {
            return malformed(
                    "the data exceeds a parser limit: nesting depth " + ApiCodec.NESTING_DEPTH_MAX + ", field names of "
                            + ApiCodec.NAME_LENGTH_MAX + " characters, numbers of " + ApiCodec.NUMBER_LENGTH_MAX
                            + " digits, " + ApiCodec.MESSAGE_BYTES_MAX + " bytes in total");
        }
        if (notReadable instanceof JsonMappingException mapping) {
            return mapping(mapping, format);
        }
        if (notReadable instanceof StreamReadException syntax) {
            return syntax(syntax, format);
        }
        return malformed(
                notReadable instanceof TrailingDataException
                        ? "unexpected data after the end of the object"
                        : "the data is not valid " + format);
    }

    private static MalformedRequestException syntax(StreamReadException syntax, ApiCodec.Format format) {
        String duplicate = "Duplicate field";
        String message = syntax.getOriginalMessage();
        if (message != null && message.startsWith(duplicate)) {
            return malformed("duplicate field:" + safe(message.substring(duplicate.length())));
        }
        JsonLocation at = syntax.getLocation();
        String where = at == null
                ? ""
                : format == ApiCodec.Format.JSON
                        ? " at line " + at.getLineNr() + ", column " + at.getColumnNr()
                        : " at byte " + at.getByteOffset();
        return malformed("the data is not valid " + format + where);
    }

    private static MalformedRequestException mapping(JsonMappingException mapping, ApiCodec.Format format) {
        String field = field(mapping.getPath());
        if (mapping.getCause() instanceof IllegalArgumentException refused && refused.getMessage() != null) {
            return new MalformedRequestException(
                    ErrorCode.BAD_ARGUMENTS,
                    field.isEmpty() ? refused.getMessage() : field + ": " + refused.getMessage());
        }
        if (mapping.getCause() instanceof StreamReadException syntax) {
            return syntax(syntax, format);
        }
        if (mapping instanceof UnrecognizedPropertyException unknown) {
            return malformed(
                    "unknown field " + quoted(field) + "; valid fields: " + names(unknown.getKnownPropertyIds()));
        }
        if (mapping instanceof InvalidTypeIdException unknown) {
            return malformed(unknownTypeId(field, unknown));
        }
        if (mapping instanceof InvalidNullException) {
            return malformed("field '" + field + "' must not be null");
        }
        if (mapping instanceof MismatchedInputException mismatched) {
            String subject = field.isEmpty() ? "the data" : "field '" + field + "'";
            return malformed(subject + " must be " + allowed(mismatched.getTargetType(), format));
        }
        return malformed(field.isEmpty() ? "the data is not valid " + format : "cannot parse field '" + field + "'");
    }

    /**
     * Builds the message for a missing or unknown type field, such as {@code op}. The field's name and its valid values
     * come from the base type's Jackson annotations.
     */
    private static String unknownTypeId(String field, InvalidTypeIdException unknown) {
        Class<?> family = unknown.getBaseType().getRawClass();
        String property = family.getAnnotation(JsonTypeInfo.class).property();
        String known = Arrays.stream(family.getAnnotation(JsonSubTypes.class).value())
                .map(JsonSubTypes.Type::name)
                .collect(Collectors.joining(", "));
        String subject = field.isEmpty() ? property : field + "." + property;
        String id = unknown.getTypeId();
        return "field '" + subject + (id == null ? "' is missing" : "' has the unknown value " + quoted(id))
                + "; valid values: " + known;
    }

    /** Throws for a value of the wrong type. The message for the client is built later, from the expected type. */
    @SuppressWarnings("TypeParameterUnusedInFormals") // never returns
    static <T> T mismatch(Class<?> type, JsonParser parser, DeserializationContext context) throws IOException {
        throw MismatchedInputException.from(parser, type, "the value has the wrong type");
    }

    private static String allowed(@Nullable Class<?> type, ApiCodec.Format format) {
        boolean json = format == ApiCodec.Format.JSON;
        if (type == null) {
            return "a valid value";
        }
        if (type == long.class || type == Long.class || type == Zxid.class || type == SessionId.class) {
            return json ? "a 64-bit integer (a number or a decimal string)" : "a 64-bit integer";
        }
        if (type == int.class || type == Integer.class || type == PeerId.class) {
            return "a 32-bit integer";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "true or false";
        }
        if (type == byte[].class) {
            return json ? "a base64 string" : "a byte string";
        }
        if (type == String.class || type == ZnodePath.class) {
            return "a string";
        }
        if (type.isEnum()) {
            return "one of "
                    + Arrays.stream(type.getEnumConstants())
                            .map(Object::toString)
                            .collect(Collectors.joining(", "));
        }
        return Collection.class.isAssignableFrom(type) ? "a list" : "an object";
    }

    /** Formats a field path, such as {@code operations[2].path}. */
    private static String field(List<JsonMappingException.Reference> path) {
        StringBuilder field = new StringBuilder();
        for (JsonMappingException.Reference step : path) {
            if (step.getFieldName() == null) {
                field.append('[').append(step.getIndex()).append(']');
            } else {
                field.append(field.isEmpty() ? "" : ".").append(step.getFieldName());
            }
        }
        return safe(field.toString());
    }

    private static String names(@Nullable Collection<Object> ids) {
        return ids == null || ids.isEmpty()
                ? "none"
                : ids.stream().map(Object::toString).collect(Collectors.toCollection(TreeSet::new)).stream()
                        .collect(Collectors.joining(", "));
    }

    private static String quoted(String text) {
        return '"' + safe(text) + '"';
    }

    private static String safe(String text) {
        return LogSanitizer.sanitize(text, QUOTED_LENGTH_MAX);
    }

    private static MalformedRequestException malformed(String message) {
        return new MalformedRequestException(ErrorCode.MALFORMED, message);
    }
}
