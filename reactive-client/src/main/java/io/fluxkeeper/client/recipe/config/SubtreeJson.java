package io.fluxkeeper.client.recipe.config;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.fluxkeeper.client.support.GenericType;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes a subtree as one JSON document. Leaves are copied verbatim, because parsing a number before its field's type
 * is known would change it: the version {@code 1.10} would become {@code 1.1}.
 */
final class SubtreeJson {
    private static final ObjectMapper TYPES = new ObjectMapper();

    private SubtreeJson() {}

    static byte[] of(ZnodePath top, SortedMap<ZnodePath, byte[]> znodes, Type type) {
        return ZnodeData.text(node(top, znodes, TYPES.constructType(type)));
    }

    /** Visits the znodes that become entries of a map, with the map's type. If an entry is a map, its entries come before it. */
    static void forEachMapEntry(
            ZnodePath top, SortedMap<ZnodePath, byte[]> znodes, Type type, BiConsumer<ZnodePath, Type> action) {
        JavaType mapped = TYPES.constructType(type);
        List<ZnodePath> children = childrenOf(top, znodes);
        if (children.isEmpty()) {
            return;
        }
        Function<String, JavaType> fieldTypes = fieldTypes(mapped);
        for (ZnodePath child : children) {
            JavaType field = fieldTypes.apply(child.name());
            if (!mapped.isMapLikeType() || field.isMapLikeType()) {
                forEachMapEntry(child, znodes, field, action);
            }
            if (mapped.isMapLikeType()) {
                action.accept(child, reflected(mapped));
            }
        }
    }

    /** Whether the znode would fill a field of an object, rather than be an entry of a map or be ignored. */
    static boolean isField(ZnodePath top, Type type, ZnodePath znode) {
        JavaType owner = typeAt(top, type, Objects.requireNonNull(znode.parent()));
        return !owner.isMapLikeType() && !fieldTypes(owner).apply(znode.name()).equals(TypeFactory.unknownType());
    }

    /** Whether the znode becomes an object from its children, and has none for one of that object's fields. */
    static boolean lacksField(ZnodePath top, Type type, ZnodePath znode, SortedMap<ZnodePath, byte[]> znodes) {
        List<ZnodePath> children = childrenOf(znode, znodes);
        if (children.isEmpty() && Objects.requireNonNull(znodes.get(znode)).length > 0) {
            return false;
        }
        JavaType object = typeAt(top, type, znode);
        Set<String> present = children.stream()
                .map(child -> withoutSeparators(child.name()).toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        return !object.isContainerType()
                && TYPES.getDeserializationConfig().introspect(object).findProperties().stream()
                        .anyMatch(field -> !present.contains(
                                withoutSeparators(field.getName()).toLowerCase(Locale.ROOT)));
    }

    private static JavaType typeAt(ZnodePath top, Type type, ZnodePath znode) {
        return znode.equals(top)
                ? TYPES.constructType(type)
                : fieldTypes(typeAt(top, type, Objects.requireNonNull(znode.parent())))
                        .apply(znode.name());
    }

    /** A codec need not know Jackson 2's types. */
    private static Type reflected(JavaType type) {
        List<JavaType> arguments = type.getBindings().getTypeParameters();
        return arguments.isEmpty() || type.isArrayType()
                ? type.getRawClass()
                : new GenericType(
                        type.getRawClass(),
                        arguments.stream().map(SubtreeJson::reflected).toList());
    }

    private static List<ZnodePath> childrenOf(ZnodePath path, SortedMap<ZnodePath, byte[]> znodes) {
        return znodes.tailMap(path).keySet().stream()
                .takeWhile(path::contains)
                .filter(below -> path.equals(below.parent()))
                .toList();
    }

    private static String node(ZnodePath path, SortedMap<ZnodePath, byte[]> znodes, JavaType type) {
        List<ZnodePath> children = childrenOf(path, znodes);
        if (children.isEmpty()) {
            return leaf(znodes.getOrDefault(path, new byte[0]), type);
        }
        Function<String, JavaType> fieldTypes = fieldTypes(type);
        StringJoiner fields = new StringJoiner(",", "{", "}");
        for (ZnodePath child : children) {
            fields.add(quoted(child.name()) + ":" + node(child, znodes, fieldTypes.apply(child.name())));
        }
        return fields.toString();
    }

    private static String leaf(byte[] data, JavaType type) {
        String text = new String(data, StandardCharsets.UTF_8);
        boolean isText = type.isTypeOrSubTypeOf(CharSequence.class);
        // Parsing plain text costs an exception, and text without a quote cannot be a JSON string.
        JsonNode json = isText && text.indexOf('"') < 0 ? null : Json.parse(data);
        if (isText) {
            return quoted(json != null && json.isTextual() ? json.textValue() : text);
        }
        if (type.hasRawClass(byte[].class) && (json == null || !json.isTextual())) {
            return quoted(Base64.getEncoder().encodeToString(data));
        }
        if (data.length == 0) {
            return "{}";
        }
        return json == null ? quoted(text) : text;
    }

    /**
     * Returns a function from a child znode's name to the type of the matching field. Matching ignores case and
     * separators, because the codec may use a naming strategy. A name without a match maps to Jackson's unknown type.
     */
    private static Function<String, JavaType> fieldTypes(JavaType type) {
        if (type.isMapLikeType()) {
            return name -> type.getContentType();
        }
        List<BeanPropertyDefinition> fields =
                TYPES.getDeserializationConfig().introspect(type).findProperties();
        return name -> fields.stream()
                .filter(field -> withoutSeparators(field.getName()).equalsIgnoreCase(withoutSeparators(name)))
                .max(Comparator.comparing(field -> field.getName().equals(name)))
                .map(BeanPropertyDefinition::getPrimaryType)
                .orElse(TypeFactory.unknownType());
    }

    private static String withoutSeparators(String name) {
        return name.replace("_", "").replace("-", "").replace(".", "");
    }

    private static String quoted(String text) {
        return TextNode.valueOf(text).toString();
    }
}
