package io.fluxkeeper.server.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the examples of {@code docs/reference/rsocket.md} and {@code docs/reference/pipeline.md}, in order, so they can be sent to a server. A
 * placeholder {@code <name>} is bound at its first occurrence in a response. Later requests substitute the bound value,
 * and later responses must match it.
 */
final class ApiDocument {
    /**
     * One code block of the document.
     *
     * @param kind {@code request}, {@code reply}, {@code item} or {@code error}
     */
    record Block(String kind, String route, String json) {}

    /** A request and its documented outcome: a reply, an error, or stream items. */
    record Example(Block request, List<Block> answers) {}

    private static final Pattern FENCE =
            Pattern.compile("```json (request|reply|item|error) ?([\\w.]*)\\n(.*?)\\n```", Pattern.DOTALL);
    private static final Pattern PLACEHOLDER = Pattern.compile("<(\\w+|\\*)>");
    private static final ObjectMapper JSON = new ObjectMapper();

    private ApiDocument() {}

    static List<Example> examples() throws IOException {
        return examples(Files.readString(Path.of("docs/reference/rsocket.md"))
                + Files.readString(Path.of("docs/reference/pipeline.md")));
    }

    static List<Example> examples(String document) {
        List<Example> examples = new ArrayList<>();
        Matcher fence = FENCE.matcher(document);
        while (fence.find()) {
            Block block = new Block(fence.group(1), fence.group(2), fence.group(3));
            if (block.kind().equals("request")) {
                examples.add(new Example(block, new ArrayList<>()));
            } else {
                examples.get(examples.size() - 1).answers().add(block);
            }
        }
        return examples;
    }

    /** Substitutes the bound placeholders in the JSON. */
    static String filled(String json, Map<String, String> learned) {
        return PLACEHOLDER.matcher(json).replaceAll(match -> {
            String value = learned.get(match.group(1));
            if (value == null) {
                throw new AssertionError("nobody has said yet what " + match.group() + " is, in " + json);
            }
            return Matcher.quoteReplacement(value);
        });
    }

    /** Compares a response with the documented one, and binds new placeholders. */
    static void match(String documented, String actual, Map<String, String> learned) throws IOException {
        match("", JSON.readTree(documented), JSON.readTree(actual), true, learned, documented + "\n" + actual);
    }

    /** Like {@link #match}, but for an earlier version's document, so the response may have additional fields. */
    static void matchEarlier(String documented, String actual, Map<String, String> learned) throws IOException {
        match("", JSON.readTree(documented), JSON.readTree(actual), false, learned, documented + "\n" + actual);
    }

    private static void match(
            String where,
            JsonNode documented,
            JsonNode actual,
            boolean exact,
            Map<String, String> learned,
            String both) {
        if (documented.isTextual()
                && PLACEHOLDER.matcher(documented.textValue()).matches()) {
            String name =
                    documented.textValue().substring(1, documented.textValue().length() - 1);
            if (!name.equals("*")) {
                String before = learned.putIfAbsent(name, actual.asText());
                same(before == null || before.equals(actual.asText()), where, both);
            }
        } else if (documented.isObject()) {
            same(actual.isObject(), where, both);
            Set<String> fields = difference(documented, actual);
            fields.removeIf(field -> !exact && !documented.has(field));
            same(fields.isEmpty(), (where.isEmpty() ? "the top" : where) + ", fields " + fields, both);
            fields(documented)
                    .forEach(field ->
                            match(where + "." + field, documented.get(field), actual.get(field), exact, learned, both));
        } else if (documented.isArray()) {
            same(actual.isArray() && documented.size() == actual.size(), where, both);
            for (int i = 0; i < documented.size(); i++) {
                match(where + "[" + i + "]", documented.get(i), actual.get(i), exact, learned, both);
            }
        } else {
            same(documented.equals(actual), where, both);
        }
    }

    /** Returns the field names that occur in only one of the two nodes. */
    private static Set<String> difference(JsonNode documented, JsonNode actual) {
        Set<String> all = new TreeSet<>(fields(documented));
        all.addAll(fields(actual));
        all.removeIf(field -> documented.has(field) && actual.has(field));
        return all;
    }

    private static List<String> fields(JsonNode object) {
        List<String> fields = new ArrayList<>();
        for (Iterator<String> names = object.fieldNames(); names.hasNext(); ) {
            fields.add(names.next());
        }
        fields.sort(null);
        return fields;
    }

    private static void same(boolean holds, String where, String both) {
        if (!holds) {
            throw new AssertionError(
                    "documented and actual differ at " + (where.isEmpty() ? "the top" : where) + ":\n" + both);
        }
    }
}
