package io.fluxkeeper.spring.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodeData;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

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
            case START_ARRAY -> {
                int index = 0;
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    add(name + "[" + index++ + "]", parser, properties);
                }
                if (index == 0) {
                    properties.put(name, "");
                }
            }
            case VALUE_NULL -> properties.put(name, "");
            default -> properties.put(name, parser.getText());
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
