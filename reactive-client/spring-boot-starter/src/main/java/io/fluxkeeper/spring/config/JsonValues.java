package io.fluxkeeper.spring.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodeData;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the JSON that the client stores for a typed value to the form that Spring binds. */
final class JsonValues {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern PLAIN_KEY = Pattern.compile("[\\w-]++");

    private JsonValues() {}

    /** A JSON string stands for its content, and any other text for itself. */
    static String unquoted(String text) {
        JsonNode json = text.startsWith("\"") ? Json.parse(ZnodeData.text(text)) : null;
        return json == null ? text : json.asText();
    }

    static boolean isObject(String text) {
        JsonNode json = text.stripLeading().startsWith("{") ? Json.parse(ZnodeData.text(text)) : null;
        return json != null;
    }

    /** Whether the text is a JSON object in which each key names a component of the record. */
    static boolean isObjectOf(Class<?> record, String text) {
        JsonNode json = Json.parse(ZnodeData.text(text));
        Set<String> components = Stream.of(record.getRecordComponents())
                .map(RecordComponent::getName)
                .collect(Collectors.toSet());
        return json != null
                && json.isObject()
                && json.properties().stream().allMatch(field -> components.contains(field.getKey()));
    }

    static boolean isArray(String text) {
        JsonNode json = text.stripLeading().startsWith("[") ? Json.parse(ZnodeData.text(text)) : null;
        return json != null;
    }

    /** Returns the parts of valid JSON as properties below the name, as a YAML document would define them. */
    static Map<String, Object> partsOf(String name, String json) {
        Map<String, Object> properties = new LinkedHashMap<>();
        try (JsonParser parser = JSON.createParser(json)) {
            parser.nextToken();
            add(name, parser, properties);
        } catch (IOException invalid) {
            throw new IllegalArgumentException(name + " is not valid JSON: " + invalid.getMessage(), invalid);
        }
        return properties;
    }

    /** Copies the text of numbers, because the version {@code 1.10} must not become {@code 1.1}. */
    private static void add(String name, JsonParser parser, Map<String, Object> properties) throws IOException {
        switch (parser.currentToken()) {
            case START_OBJECT -> {
                for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
                    if (parser.nextToken() != JsonToken.VALUE_NULL) {
                        add(child(name, key), parser, properties);
                    }
                }
            }
            case START_ARRAY -> addArray(name, parser, properties);
            case VALUE_NULL -> properties.put(name, "");
            default -> properties.put(name, parser.getText());
        }
    }

    /** Integers become one comma-separated value, from which Spring binds a list, because the default codec also writes dates so. */
    private static void addArray(String name, JsonParser parser, Map<String, Object> properties) throws IOException {
        Map<String, Object> elements = new LinkedHashMap<>();
        boolean integers = true;
        for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
            integers &= parser.currentToken() == JsonToken.VALUE_NUMBER_INT;
            add(name + "[" + index + "]", parser, elements);
        }
        if (integers) {
            properties.put(
                    name, elements.values().stream().map(Object::toString).collect(Collectors.joining(",")));
        } else {
            properties.putAll(elements);
        }
    }

    /** A key of the imported znode's own object may be a whole property name. */
    private static String child(String name, String key) {
        if (name.isEmpty()) {
            return key;
        }
        return name + (PLAIN_KEY.matcher(key).matches() ? "." + key : "[" + key + "]");
    }
}
