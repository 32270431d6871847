package io.fluxkeeper.server.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Parses YAML while preserving the literal text of scalars. YAML would read {@code off} as false, {@code 010} as 8 and
 * {@code 1.10} as 1.1; here they stay text until a key's parser interprets them.
 */
final class LiteralYaml {
    private static final YAMLFactory YAML = YAMLFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final Pattern INDENTED_BY_TAB = Pattern.compile("^ *\\t\\s*[^\\s#]");
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("\u00A0");

    private final String source;
    private final YAMLParser parser;

    private LiteralYaml(String source, YAMLParser parser) {
        this.source = source;
        this.parser = parser;
    }

    /** A YAML node, with the line on which it starts. */
    sealed interface Node {
        int line();

        /** Whether the node is empty. Unquoted {@code ~} and {@code null} count as empty. */
        default boolean isEmpty() {
            return false;
        }
    }

    /**
     * A scalar value.
     *
     * @param typed the literal text
     * @param asYaml the value as YAML reads it, which differs from the literal text for some numbers and booleans
     */
    record Scalar(int line, String typed, String asYaml) implements Node {
        @Override
        public boolean isEmpty() {
            return typed.isEmpty();
        }
    }

    record SequenceNode(int line, List<Node> nodes) implements Node {}

    record MappingNode(int line, Map<String, Node> nodes) implements Node {}

    /** Returns the root node, or null if the file is empty or has only comments. */
    static @Nullable Node parse(String yaml, String source) {
        try (YAMLParser parser = YAML.createParser(yaml)) {
            JsonToken first = parser.nextToken();
            if (first == null) {
                return null;
            }
            LiteralYaml reading = new LiteralYaml(source, parser);
            Node root = reading.node(first);
            if (parser.nextToken() != null) {
                throw reading.syntaxError("begins a second YAML document; the file must contain only one");
            }
            return root;
        } catch (JsonProcessingException malformed) {
            throw malformed(malformed, yaml, source);
        } catch (IOException impossible) {
            throw new IllegalStateException("unexpected I/O error while parsing YAML from a string", impossible);
        }
    }

    private Node node(JsonToken token) throws IOException {
        int line = parser.currentTokenLocation().getLineNr();
        return switch (token) {
            case VALUE_NULL -> new Scalar(line, "", "");
            case START_OBJECT -> mapping(line);
            case START_ARRAY -> sequence(line);
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Scalar(line, parser.getText(), number());
            case VALUE_TRUE, VALUE_FALSE -> new Scalar(line, parser.getText(), token.asString());
            default -> string(line);
        };
    }

    private Node string(int line) throws IOException {
        if (parser.isCurrentAlias()) {
            throw syntaxError(
                    "uses a YAML alias (*" + parser.getText() + "), which is not supported; write the value itself");
        }
        String text = parser.getText();
        return new Scalar(line, text == null ? "" : text, text == null ? "" : text);
    }

    private String number() throws IOException {
        try {
            return String.valueOf(parser.getNumberValue());
        } catch (JsonProcessingException notANumber) {
            return parser.getText();
        }
    }

    private SequenceNode sequence(int line) throws IOException {
        List<Node> nodes = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            nodes.add(node(token));
        }
        return new SequenceNode(line, nodes);
    }

    private MappingNode mapping(int line) throws IOException {
        Map<String, Node> nodes = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            nodes.put(name, node(parser.nextToken()));
        }
        return new MappingNode(line, nodes);
    }

    private ConfigException syntaxError(String what) {
        return new ConfigException(
                source + ": line " + parser.currentTokenLocation().getLineNr() + " " + what);
    }

    /**
     * Builds the exception for a syntax error. If a line is indented with a tab or contains a non-breaking space, the
     * message names that line. The parser's own error would point to a later line.
     */
    private static ConfigException malformed(JsonProcessingException malformed, String yaml, String source) {
        String reason = reason(malformed);
        int line = malformed.getLocation() == null ? 0 : malformed.getLocation().getLineNr();
        List<String> lines = yaml.lines().toList();
        if (reason.contains("(TAB)")) {
            line = first(lines, INDENTED_BY_TAB).orElse(line);
        } else {
            OptionalInt noBreak = first(lines, NO_BREAK_SPACE);
            if (noBreak.isPresent()) {
                line = noBreak.getAsInt();
                reason = "it contains a non-breaking space; replace it with a normal space";
            }
        }
        return new ConfigException(source + ": line " + line + " is not YAML: " + reason);
    }

    private static OptionalInt first(List<String> lines, Pattern with) {
        return IntStream.range(0, lines.size())
                .filter(i -> with.matcher(lines.get(i)).find())
                .map(i -> i + 1)
                .findFirst();
    }

    /** Extracts the problem from the parser's message, dropping its "while …" prefix and its indented location. */
    private static String reason(JsonProcessingException malformed) {
        return malformed
                .getOriginalMessage()
                .lines()
                .filter(line -> !line.startsWith("while ") && !line.startsWith(" "))
                .findFirst()
                .orElse("it cannot be parsed");
    }
}
