package io.fluxkeeper.server.audit;

import com.fasterxml.jackson.core.JsonGenerator;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One line of the audit log.
 *
 * @param protocol the client's protocol. If the peer itself acted, this field, {@code address} and {@code identities}
 *     are empty
 * @param identities the client's identities, already formatted by {@link AuditTrail}
 * @param session null if there is none
 * @param path the znode's path or another target of the operation; may be empty
 * @param zxid null if nothing was executed
 * @param trace null if the request is not traced
 */
record AuditLine(
        long millis,
        String protocol,
        String address,
        String identities,
        @Nullable SessionId session,
        String operation,
        String path,
        String result,
        @Nullable Zxid zxid,
        @Nullable String trace) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

    private static final int CHARACTERS_TYPICAL = 250;

    /** Creates the audit line for an action that the peer took without a client request. */
    static AuditLine ofPeer(@Nullable SessionId session, String operation, String path, @Nullable Zxid zxid) {
        return new AuditLine(System.currentTimeMillis(), "", "", "", session, operation, path, "OK", zxid, null);
    }

    /** Formats the line. JSON and plain text use the same field names in the same order. */
    String text(boolean json) {
        String time = TIME.format(Instant.ofEpochMilli(millis));
        if (json) {
            return LogText.json(out -> {
                out.writeStartObject();
                out.writeStringField("time", time);
                for (Field field : fields()) {
                    field.writeTo(out);
                }
                out.writeEndObject();
            });
        }
        StringBuilder out = new StringBuilder(CHARACTERS_TYPICAL).append(time);
        for (Field field : fields()) {
            out.append(' ').append(field.name()).append('=').append(field.value());
        }
        return out.toString();
    }

    private List<Field> fields() {
        List<Field> fields = new ArrayList<>();
        fields.add(Field.plain("operation", operation));
        if (!path.isEmpty()) {
            fields.add(Field.json("path", LogText.quote(path)));
        }
        fields.add(Field.plain("result", result));
        if (zxid != null) {
            fields.add(Field.plain("zxid", zxid.toString()));
        }
        if (session != null) {
            fields.add(Field.plain("session", session.toString()));
        }
        if (trace != null) {
            fields.add(Field.plain("trace", trace));
        }
        if (!protocol.isEmpty()) {
            fields.add(Field.plain("protocol", protocol));
            fields.add(Field.plain("address", address));
            fields.add(Field.json("identities", identities));
        }
        return fields;
    }

    private record Field(String name, String value, boolean isJson) {
        /** Creates a field for a value that the server generated. Such a value needs no quotes in a plain-text log. */
        static Field plain(String name, String value) {
            return new Field(name, value, false);
        }

        /**
         * Creates a field for client input that is already encoded as JSON. The value stays JSON even in a plain-text
         * log.
         */
        static Field json(String name, String value) {
            return new Field(name, value, true);
        }

        void writeTo(JsonGenerator out) throws IOException {
            out.writeFieldName(name);
            if (isJson) {
                out.writeRawValue(value);
            } else {
                out.writeString(value);
            }
        }
    }
}
