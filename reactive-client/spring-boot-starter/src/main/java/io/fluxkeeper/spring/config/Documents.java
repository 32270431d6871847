package io.fluxkeeper.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.SetupException;
import io.fluxkeeper.spring.config.ImportProperties.Format;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.Assert;

/** Parses YAML and properties documents with Spring Boot's loaders. */
final class Documents {
    private static final Pattern ENTRY = Pattern.compile("(?m)^[ \\t]*+[\\w.\\[\\]\"'-]++[ \\t]*+(=|:(?=\\s|$))");
    private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");

    private Documents() {}

    /** Returns the format indicated by the name's extension; null if it is not a YAML or properties extension. */
    static @Nullable Format formatOfName(String name) {
        if (name.endsWith(".yml") || name.endsWith(".yaml")) {
            return Format.YAML;
        }
        return name.endsWith(".properties") ? Format.PROPERTIES : null;
    }

    /** Guesses the document's format from its first key-value line; null if there is no such line. */
    static @Nullable Format formatOfText(String text) {
        Matcher entry = ENTRY.matcher(text);
        if (!entry.find()) {
            return null;
        }
        return entry.group(1).equals("=") ? Format.PROPERTIES : Format.YAML;
    }

    /**
     * Parses the text, which may contain several documents, and returns one property map per document. Skips documents
     * that do not apply to the active profiles.
     *
     * @throws SetupException if the text is invalid
     */
    static List<Map<String, Object>> parse(ZnodePath znode, String text, Format format, List<String> profiles) {
        try {
            return load(znode.value(), text, format).stream()
                    .filter(document -> isActive(document, profiles))
                    .map(document -> valuesOf((EnumerablePropertySource<?>) document))
                    .toList();
        } catch (IOException | RuntimeException invalid) {
            throw new SetupException(
                    "The znode " + znode + " is not a valid " + format + " document: " + invalid.getMessage(),
                    "Correct the znode's data.",
                    invalid);
        }
    }

    private static List<PropertySource<?>> load(String name, String text, Format format) throws IOException {
        if (format == Format.YAML) {
            return new YamlPropertySourceLoader().load(name, new ByteArrayResource(text.getBytes(UTF_8)));
        }
        // Escape non-ASCII characters: znodes hold UTF-8, but Spring's properties loader reads ISO 8859-1.
        String escaped = NOT_ASCII
                .matcher(text)
                .replaceAll(match -> match.group()
                        .chars()
                        .mapToObj(unit -> String.format("\\\\u%04x", unit))
                        .collect(Collectors.joining()));
        return new PropertiesPropertySourceLoader().load(name, new ByteArrayResource(escaped.getBytes(UTF_8)));
    }

    private static boolean isActive(PropertySource<?> document, List<String> profiles) {
        Binder binder = new Binder(ConfigurationPropertySources.from(document));
        Assert.isTrue(
                !binder.bind("spring.config.activate.on-cloud-platform", String.class)
                        .isBound(),
                "spring.config.activate.on-cloud-platform is not supported; use on-profile");
        String[] wanted =
                binder.bind("spring.config.activate.on-profile", String[].class).orElseGet(() -> new String[0]);
        return wanted.length == 0 || Profiles.of(wanted).matches(profiles::contains);
    }

    private static Map<String, Object> valuesOf(EnumerablePropertySource<?> document) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (String name : document.getPropertyNames()) {
            values.put(name, Objects.requireNonNullElse(document.getProperty(name), ""));
        }
        // Reject plain text such as "limit:5". Spring's YAML loader returns it as one property named "document".
        Assert.isTrue(!values.keySet().equals(Set.of("document")), "entries must have the form 'key: value'");
        return values;
    }
}
