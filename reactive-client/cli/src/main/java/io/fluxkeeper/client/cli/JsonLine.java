package io.fluxkeeper.client.cli;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.fluxkeeper.client.inspect.Text;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.znode.Stat;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a JSON object on one line. Uses Jackson's streaming API, which loads much faster than an {@code ObjectMapper}.
 * Not thread-safe.
 */
final class JsonLine {
    private static final JsonFactory JSON = new JsonFactory();

    private final List<Field> fields = new ArrayList<>();

    private record Field(String name, Content value) {}

    private interface Content {
        void writeTo(JsonGenerator json) throws IOException;
    }

    JsonLine put(String name, @Nullable String value) {
        return field(name, json -> json.writeString(value));
    }

    JsonLine put(String name, long value) {
        return field(name, json -> json.writeNumber(value));
    }

    JsonLine put(String name, boolean value) {
        return field(name, json -> json.writeBoolean(value));
    }

    JsonLine put(String name, List<String> values) {
        String[] array = values.toArray(String[]::new);
        return field(name, json -> json.writeArray(array, 0, array.length));
    }

    /** Writes text as {@code data}, and binary data as {@code dataBase64}. */
    JsonLine putData(byte @Nullable [] data) {
        String asText = data == null ? null : Text.of(data);
        return data != null && asText == null ? put("dataBase64", Text.base64(data)) : put("data", asText);
    }

    /** Writes zxids as strings, and times as milliseconds since 1970. */
    JsonLine putStat(@Nullable Stat stat) {
        return putObject("stat", stat == null ? null : new JsonLine().stat(stat));
    }

    /** Like {@link #putStat}, without the fields about children, which the undo log does not have for a point in time. */
    JsonLine putPastStat(@Nullable Stat stat) {
        return putObject("stat", stat == null ? null : new JsonLine().stat(stat).without(OutputFormat.CHILD_FIELDS));
    }

    JsonLine putObject(String name, @Nullable JsonLine object) {
        return field(name, object == null ? JsonGenerator::writeNull : object::writeObject);
    }

    private JsonLine without(List<String> names) {
        fields.removeIf(field -> names.contains(field.name()));
        return this;
    }

    /** Writes the data and stat that a write replaced, if they were requested. */
    JsonLine putPrevious(@Nullable Previous previous) {
        if (previous == null) {
            return this;
        }
        JsonLine replaced = new JsonLine().putData(previous.data()).putStat(previous.stat());
        return field("previous", replaced::writeObject);
    }

    JsonLine stat(Stat stat) {
        return put("czxid", stat.czxid().toString())
                .put("mzxid", stat.mzxid().toString())
                .put("ctime", stat.ctime())
                .put("mtime", stat.mtime())
                .put("version", stat.version())
                .put("cversion", stat.cversion())
                .put("aversion", stat.aversion())
                .put("ephemeralOwner", OutputFormat.owner(stat))
                .put("dataLength", stat.dataLength())
                .put("numChildren", stat.numChildren())
                .put("pzxid", stat.pzxid().toString());
    }

    /** The value as a JSON string, with its quotes. */
    static String quote(String value) {
        return write(json -> json.writeString(value));
    }

    @Override
    public String toString() {
        return write(this::writeObject);
    }

    private JsonLine field(String name, Content value) {
        fields.add(new Field(name, value));
        return this;
    }

    private void writeObject(JsonGenerator json) throws IOException {
        json.writeStartObject();
        for (Field field : fields) {
            json.writeFieldName(field.name());
            field.value().writeTo(json);
        }
        json.writeEndObject();
    }

    private static String write(Content content) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            content.writeTo(json);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.toString();
    }
}
