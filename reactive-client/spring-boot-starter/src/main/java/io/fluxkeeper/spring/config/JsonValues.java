package io.fluxkeeper.spring.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Converts the text of a znode to properties, so that the JSON that the client stores for a typed value means the same to Spring. */
final class JsonValues {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern START = Pattern.compile("\\s*+[\"\\[{]");
    private static final Pattern PLAIN_KEY = Pattern.compile("[\\w-]++");

    private JsonValues() {}

    /**
     * A JSON string stands for its content, and any other text for itself. The parts of a JSON object or array become further
     * properties, as in a YAML document.
     */
    static Map<String, Object> propertiesOf(String name, String text) {
        Map<String, Object> properties = new LinkedHashMap<>(Map.of(name, text));
        if (!START.matcher(text).lookingAt()) {
            return properties;
        }
        try (JsonParser parser = JSON.createParser(text)) {
            parser.nextToken();
            add(name, parser, properties);
            return parser.nextToken() == null ? properties : Map.of(name, text);
        } catch (IOException notJson) {
            return Map.of(name, text);
        }
    }

    /** Copies the text of numbers, because the version {@code 1.10} must not become {@code 1.1}. */
    private static void add(String name, JsonParser parser, Map<String, Object> properties) throws IOException {
        switch (parser.currentToken()) {
            case START_OBJECT -> {
                for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
                    if (parser.nextToken() != JsonToken.VALUE_NULL) {
                        add(
                                name + (PLAIN_KEY.matcher(key).matches() ? "." + key : "[" + key + "]"),
                                parser,
                                properties);
                    }
                }
            }
            case START_ARRAY -> {
                int index = 0;
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    add(name + "[" + index++ + "]", parser, properties);
                }
                if (index == 0) {
                    properties.putIfAbsent(name, "");
                }
            }
            case VALUE_NULL -> properties.put(name, "");
            default -> properties.put(name, parser.getText());
        }
    }
}
