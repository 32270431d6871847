package io.fluxkeeper.client.call;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.WithData;
import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;

/**
 * Rejects arguments that match a write's {@code Object} parameter by mistake. A codec would store most of them without
 * complaint, as a description of the object.
 */
final class NonValues {
    private static final List<Class<?>> ASYNCHRONOUS =
            List.of(Publisher.class, Flow.Publisher.class, Future.class, CompletionStage.class);
    private static final List<Class<?>> UNREAD = List.of(InputStream.class, Reader.class, BaseStream.class);

    /** In the place of a value, these were meant as options of the write, which would silently not apply. */
    private static final Set<Class<?>> OPTIONS =
            Set.of(Acl.class, CreateMode.class, CreateOption.class, CreateSpec.class);

    private NonValues() {}

    /** @throws IllegalArgumentException if the argument, or one of its direct elements, is not meant to be stored */
    static void reject(@Nullable Object value) {
        if (value == null || value instanceof Optional) {
            throw invalid(String.valueOf(value), "pass a null byte array to store no data");
        }
        Class<?> type = value.getClass();
        rejectType(type, "");
        if (isApiType(type) && value instanceof WithData) {
            throw mistaken(type.getName(), "only a result that includes data can be copied");
        }
        if (isApiType(type) && !(value instanceof Record || value instanceof Enum)) {
            throw mistaken(type.getName(), "write the value that it provides");
        }
        List<? extends Class<?>> elements = elementsOf(value).stream()
                .filter(Objects::nonNull)
                .map(Object::getClass)
                .distinct()
                .toList();
        elements.forEach(element -> rejectType(element, "a collection of "));
        boolean acl = !(value instanceof Map) && elements.size() == 1 && elements.contains(Acl.class);
        if (acl || OPTIONS.contains(type)) {
            throw mistaken(
                    acl ? "an ACL" : type.getName(), "pass modes and ACLs as in create(value, spec -> spec.acl(acl))");
        }
    }

    private static Collection<?> elementsOf(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values();
        }
        if (value instanceof Object[] array) {
            return Arrays.asList(array);
        }
        return value instanceof Collection<?> elements ? elements : List.of();
    }

    private static void rejectType(Class<?> type, String prefix) {
        String advice = adviceFor(type);
        if (advice != null) {
            throw invalid(prefix + type.getName(), advice);
        }
    }

    /** Returns what to do instead of storing an object of this type; null if the object may be stored. */
    private static @Nullable String adviceFor(Class<?> type) {
        if (ASYNCHRONOUS.stream().anyMatch(kind -> kind.isAssignableFrom(type))) {
            return "write its result instead, for example in flatMap";
        }
        if (UNREAD.stream().anyMatch(kind -> kind.isAssignableFrom(type))
                || type.getName().startsWith("io.netty.buffer.")) {
            return "read its content first";
        }
        if (type.isSynthetic()) {
            return "pass the value before the options, or use Setting.update to compute a value";
        }
        return null;
    }

    static boolean isApiType(Class<?> type) {
        String name = type.getName();
        return Modifier.isPublic(type.getModifiers())
                && (name.startsWith("io.fluxkeeper.client.") || name.startsWith("io.fluxkeeper.core."));
    }

    private static IllegalArgumentException mistaken(String given, String advice) {
        return invalid(given, advice + ". To store the object itself, pass ZnodeData.json(object)");
    }

    private static IllegalArgumentException invalid(String given, String advice) {
        return new IllegalArgumentException(
                "a znode's value must be bytes, text or a plain object, not " + given + "; " + advice);
    }
}
