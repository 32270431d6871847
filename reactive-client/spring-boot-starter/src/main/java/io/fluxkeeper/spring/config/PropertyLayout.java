package io.fluxkeeper.spring.config;

import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.config.ImportProperties.Format;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.StringUtils;

/**
 * Converts the znodes of an import to properties. A znode holds either one property value or a whole YAML or properties
 * document. If both set the same property, the single-value znode wins.
 */
final class PropertyLayout {
    private static final Logger LOG = LoggerFactory.getLogger(PropertyLayout.class);
    private static final Pattern SINGLE_LINE = Pattern.compile("([^\\r\\n]*+)\\r?\\n");
    private static final Pattern FIRST_ELEMENT = Pattern.compile("\\[0].*");
    private static final Pattern INDEX_OR_END = Pattern.compile("\\[\\d+]|$");
    private static final Pattern CONTENT = Pattern.compile("(?m)^[^#!\\w\\n]*+\\w");
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private PropertyLayout() {}

    /**
     * Returns the properties defined by the znodes at and below {@code top}.
     *
     * @throws SetupException if a document is invalid
     */
    static Map<String, Object> read(ImportedPath imported, ZnodePath top, Map<ZnodePath, String> texts) {
        int nameStart = nameStart(top);
        Map<String, Object> properties = new LinkedHashMap<>();
        Map<String, Object> values = new LinkedHashMap<>();
        texts.forEach((znode, data) -> {
            String text = withoutMark(data);
            String name = znode.equals(top) ? "" : znode.value().substring(nameStart);
            Format format = name.isEmpty() ? formatOfTop(imported, text) : formatOfChild(imported.settings, name);
            if (format != null) {
                Documents.parse(znode, text, format, imported.activeProfiles)
                        .forEach(document -> override(properties, document));
            } else if (!name.isEmpty()) {
                values.put(name.replace('/', '.'), JsonValues.unquoted(withoutLineEnd(text)));
            } else if (JsonValues.isObject(text)) {
                override(properties, JsonValues.partsOf("", text));
            } else if (!text.isBlank()) {
                LOG.warn("Ignoring the data of {}, which is neither a YAML nor a properties document", znode);
            }
        });
        override(properties, values);
        return properties;
    }

    /** Returns the property names that have znodes below them. The first znode is the imported one. */
    static Set<ConfigurationPropertyName> directoriesOf(Set<ZnodePath> znodes) {
        int nameStart =
                znodes.stream().findFirst().map(PropertyLayout::nameStart).orElse(0);
        return znodes.stream()
                .skip(1)
                .map(znode -> relaxed(znode.value().substring(nameStart).replace('/', '.')))
                .flatMap(name -> IntStream.range(1, name.getNumberOfElements()).mapToObj(name::chop))
                .collect(Collectors.toSet());
    }

    /** Returns the name at and below which a znode below {@code top} defines properties; empty for a document. */
    static ConfigurationPropertyName scopeOf(ImportedPath imported, ZnodePath top, ZnodePath znode) {
        String name = znode.value().substring(nameStart(top));
        return formatOfChild(imported.settings, name) == null
                ? relaxed(name.replace('/', '.'))
                : ConfigurationPropertyName.EMPTY;
    }

    private static int nameStart(ZnodePath top) {
        return top.isRoot() ? 1 : top.value().length() + 1;
    }

    /** Whether the imported znode held a document, and now has other text than comments that would be ignored. */
    static boolean isNoLongerADocument(ImportedPath imported, String before, String now) {
        return isDocument(imported, withoutMark(before))
                && !isDocument(imported, withoutMark(now))
                && CONTENT.matcher(now).find();
    }

    private static boolean isDocument(ImportedPath imported, String text) {
        return formatOfTop(imported, text) != null || JsonValues.isObject(text);
    }

    private static String withoutMark(String data) {
        return data.startsWith(BYTE_ORDER_MARK) ? data.substring(1) : data;
    }

    private static @Nullable Format formatOfTop(ImportedPath imported, String text) {
        Format named = Documents.formatOfName(imported.path.value());
        return named != null ? named : Documents.formatOfText(text);
    }

    private static @Nullable Format formatOfChild(ImportProperties settings, String name) {
        if (name.equals(settings.dataKey()) && settings.format() != null) {
            return settings.format();
        }
        return StringUtils.stripFilenameExtension(name).equals("application") ? Documents.formatOfName(name) : null;
    }

    /**
     * Strips the trailing newline, which {@code echo} and editors add, from a one-line value. A multi-line value, such
     * as a certificate, is returned unchanged.
     */
    private static String withoutLineEnd(String text) {
        Matcher line = SINGLE_LINE.matcher(text);
        return line.matches() ? line.group(1) : text;
    }

    /**
     * Merges {@code later} into {@code properties}, as Spring would merge two property sources: names are compared with
     * relaxed binding, maps are merged, and a list is replaced as a whole. A property counts as a list only if it has
     * an element {@code [0]}, because a numeric map key also looks like a list index.
     */
    private static void override(Map<String, Object> properties, Map<String, Object> later) {
        if (!properties.isEmpty()) {
            Set<ConfigurationPropertyName> replaced = later.keySet().stream()
                    .map(name -> relaxed(FIRST_ELEMENT.matcher(name).replaceFirst("")))
                    .collect(Collectors.toSet());
            properties
                    .keySet()
                    .removeIf(name -> INDEX_OR_END
                            .matcher(name)
                            .results()
                            .anyMatch(end -> replaced.contains(relaxed(name.substring(0, end.start())))));
        }
        properties.putAll(later);
    }

    private static ConfigurationPropertyName relaxed(String name) {
        return ConfigurationPropertyName.adapt(name, '.');
    }
}
