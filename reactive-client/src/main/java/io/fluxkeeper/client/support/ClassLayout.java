package io.fluxkeeper.client.support;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields that make up the value of a class's instances: all but those that are transient, or that Jackson is told to ignore.
 *
 * @param isOpaque whether the fields are closed to the client, as in the JDK's classes
 */
record ClassLayout(List<Part> parts, boolean isOpaque, boolean hasEquals) {
    /** For each class, its layout under each mix-in. The class itself stands for no mix-in. */
    private static final ClassValue<Map<Class<?>, ClassLayout>> LAYOUTS = new ClassValue<>() {
        @Override
        protected Map<Class<?>, ClassLayout> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    /**
     * @param isProperty whether the field is written to JSON under its own name, or an annotated one
     * @param isGeneric whether its type depends on a type argument
     */
    record Part(Field field, @Nullable AnnotatedMethod getter, boolean isProperty, boolean isGeneric) {
        String name() {
            return field.getName();
        }

        /** A getter may replace null with a default, which is then the value for the application and for JSON. */
        @Nullable Object of(Object owner) {
            try {
                Object value = field.get(owner);
                return value == null && getter != null ? getter.getValue(owner) : value;
            } catch (IllegalAccessException closed) {
                throw new IllegalStateException(closed);
            }
        }
    }

    static ClassLayout of(Class<?> type, @Nullable Class<?> mixIn) {
        Map<Class<?>, ClassLayout> layouts = LAYOUTS.get(type);
        Class<?> key = mixIn == null ? type : mixIn;
        ClassLayout known = layouts.get(key);
        return known != null ? known : layouts.computeIfAbsent(key, _ -> inspect(type, mixIn));
    }

    private static ClassLayout inspect(Class<?> type, @Nullable Class<?> mixIn) {
        boolean hasEquals = Stream.of(type.getMethods())
                .anyMatch(method -> method.getName().equals("equals")
                        && List.of(method.getParameterTypes()).equals(List.of(Object.class))
                        && method.getDeclaringClass() != Object.class);
        if (isOfJdk(type) || Enum.class.isAssignableFrom(type)) {
            return new ClassLayout(List.of(), true, hasEquals);
        }
        try {
            return new ClassLayout(partsOf(type, mixIn), false, hasEquals);
        } catch (IllegalArgumentException closedOrNoBean) {
            return new ClassLayout(List.of(), true, hasEquals);
        }
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
    }

    private static List<Part> partsOf(Class<?> type, @Nullable Class<?> mixIn) {
        // This mapper only reads annotations, which Jackson 2 and 3 share.
        ObjectMapper annotations = mixIn == null ? new ObjectMapper() : new ObjectMapper().addMixIn(type, mixIn);
        JavaType bean = annotations.constructType(type);
        Set<String> ignored = ignoredNames(annotations, bean);
        Map<String, BeanPropertyDefinition> properties = new HashMap<>();
        annotations.getSerializationConfig().introspect(bean).findProperties().stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .forEach(property -> properties.put(property.getInternalName(), property));
        List<Part> parts = new ArrayList<>();
        for (Class<?> owner = type; !isOfJdk(owner); owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                BeanPropertyDefinition property = properties.get(field.getName());
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                        && !field.isSynthetic()
                        && !ignored.contains(property == null ? field.getName() : property.getName())) {
                    parts.add(partOf(field, property));
                }
            }
        }
        return List.copyOf(parts);
    }

    private static Set<String> ignoredNames(ObjectMapper annotations, JavaType bean) {
        DeserializationConfig config = annotations.getDeserializationConfig();
        BeanDescription description = config.introspect(bean);
        description.findProperties(); // collects the ignored names
        Set<String> names = new HashSet<>(description.getIgnoredPropertyNames());
        names.addAll(config.getAnnotationIntrospector()
                .findPropertyIgnoralByName(config, description.getClassInfo())
                .getIgnored());
        return names;
    }

    /** Jackson opens the members, because a module opens the packages of its stored objects to Jackson alone. */
    private static Part partOf(Field field, @Nullable BeanPropertyDefinition property) {
        ClassUtil.checkAndFixAccess(field, true);
        AnnotatedMethod getter = property == null ? null : property.getGetter();
        if (getter != null) {
            getter.fixAccess(true);
        }
        return new Part(field, getter, property != null, isGeneric(field.getGenericType()));
    }

    private static boolean isGeneric(Type type) {
        return switch (type) {
            case TypeVariable<?> _ -> true;
            case ParameterizedType generic ->
                Stream.of(generic.getActualTypeArguments()).anyMatch(ClassLayout::isGeneric);
            case GenericArrayType array -> isGeneric(array.getGenericComponentType());
            case WildcardType wildcard -> isGeneric(wildcard.getUpperBounds()[0]);
            default -> false;
        };
    }
}
