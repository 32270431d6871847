package io.fluxkeeper.core.released;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists this version's public API, one line per element. It covers the public types of the client, its recipes, the
 * embedded server, the JUnit extension, the simulated ensemble and the Spring starter, the core types in their
 * signatures, and the members of all of these. Anything reachable only through a signature with an internal type is
 * excluded.
 *
 * <p>{@code write-programs} in the system tests' resources runs {@link #main} with the classes of a released version.
 */
public final class PublicApi {
    /** One type from each package whose public types are API. Not every module or release has all of them. */
    private static final List<Class<?>> ROOTS = Stream.of(
                    "client.FluxkeeperClient",
                    "client.recipe.Work",
                    "client.recipe.barrier.Barrier",
                    "client.recipe.config.Counter",
                    "client.recipe.leader.Elections",
                    "client.recipe.lock.Locks",
                    "client.recipe.member.Groups",
                    "client.recipe.partition.Partitions",
                    "client.recipe.queue.SharedQueue",
                    "client.recipe.task.Tasks",
                    "server.FluxkeeperServer",
                    "server.config.ConfigKey",
                    "testing.FluxkeeperExtension",
                    "testing.simulated.SimulatedEnsemble",
                    "spring.FluxkeeperAutoConfiguration",
                    "spring.actuate.FluxkeeperActuatorAutoConfiguration",
                    "spring.config.LiveProperties",
                    "spring.discovery.FluxkeeperServiceRegistry",
                    "spring.integration.FluxkeeperLockRegistry",
                    "spring.leader.LeaderOnly",
                    "spring.shedlock.FluxkeeperLockProvider",
                    "spring.test.FluxkeeperTest")
            .map("io.fluxkeeper."::concat)
            .flatMap(name -> load(name).stream())
            .toList();

    /** Members inherited from these packages vary with the versions that an application uses. */
    private static final List<String> PLATFORMS = List.of("java.", "org.springframework.", "net.javacrumbs.");

    /** The packages whose value types may appear in API signatures. */
    private static final Set<String> VALUES = Set.of(
            "io.fluxkeeper.core",
            "io.fluxkeeper.core.protocol",
            "io.fluxkeeper.core.znode",
            "io.fluxkeeper.core.consensus");

    private final TreeMap<String, Class<?>> types = new TreeMap<>();

    private PublicApi() throws IOException {
        Deque<Class<?>> found = new ArrayDeque<>();
        for (Class<?> root : ROOTS) {
            found.addAll(publicTypesBeside(root));
        }
        for (Class<?> next = found.poll(); next != null; next = found.poll()) {
            if (isOurs(next) && isPublic(next) && types.putIfAbsent(next.getName(), next) == null) {
                found.addAll(shownBy(next));
            }
        }
    }

    /** Prints the lines. */
    public static void main(String[] args) throws IOException {
        lines().forEach(System.out::println);
    }

    /** Returns the lines of a release's record, a class path resource, that no longer describe this version. */
    public static List<String> removedSince(String resource) throws IOException {
        Collection<String> today = lines();
        try (InputStream in = Objects.requireNonNull(PublicApi.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !today.contains(line))
                    .toList();
        }
    }

    private static Collection<String> lines() throws IOException {
        return new PublicApi().allLines();
    }

    // ---- selecting types

    private static boolean isOurs(Class<?> type) {
        return VALUES.contains(type.getPackageName())
                || ROOTS.stream().anyMatch(root -> root.getPackageName().equals(type.getPackageName()));
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && !type.isAnonymousClass() && (outer == null || isPublic(outer));
    }

    private static List<Class<?>> publicTypesBeside(Class<?> root) throws IOException {
        String folder = root.getPackageName().replace('.', '/');
        Path classes;
        try {
            classes = Path.of(
                    root.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IOException(e);
        }
        if (Files.isDirectory(classes)) {
            return typesIn(classes.resolve(folder), root.getPackageName());
        }
        try (FileSystem jar = FileSystems.newFileSystem(classes)) {
            return typesIn(jar.getPath(folder), root.getPackageName());
        }
    }

    private static List<Class<?>> typesIn(Path folder, String packageName) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            List<Class<?>> types = new ArrayList<>();
            for (Path file : (Iterable<Path>) files::iterator) {
                String name = file.getFileName().toString();
                if (name.endsWith(".class") && !name.equals("package-info.class")) {
                    load(packageName + "." + name.substring(0, name.length() - ".class".length()))
                            .ifPresent(types::add);
                }
            }
            return types;
        }
    }

    /** Empty if the class is absent or needs another Spring version. A released class then counts as removed. */
    private static Optional<Class<?>> load(String name) {
        try {
            return Optional.of(Class.forName(name, false, PublicApi.class.getClassLoader()));
        } catch (ClassNotFoundException | NoClassDefFoundError absent) {
            return Optional.empty();
        }
    }

    private static Set<Class<?>> shownBy(Class<?> type) {
        Set<Class<?>> shown = new LinkedHashSet<>(Arrays.asList(type.getClasses()));
        supertypes(type).forEach(each -> collect(each, shown));
        constants(type).forEach(field -> collect(field.getGenericType(), shown));
        for (Executable member : members(type)) {
            Arrays.stream(member.getGenericParameterTypes()).forEach(each -> collect(each, shown));
            if (member instanceof Method method) {
                collect(method.getGenericReturnType(), shown);
            }
        }
        return shown;
    }

    private static void collect(Type type, Set<Class<?>> into) {
        if (type instanceof Class<?> plain) {
            into.add(plain.isArray() ? plain.getComponentType() : plain);
        } else if (type instanceof ParameterizedType generic) {
            collect(generic.getRawType(), into);
            Arrays.stream(generic.getActualTypeArguments()).forEach(each -> collect(each, into));
        } else if (type instanceof WildcardType wildcard) {
            Arrays.stream(wildcard.getUpperBounds()).forEach(each -> collect(each, into));
            Arrays.stream(wildcard.getLowerBounds()).forEach(each -> collect(each, into));
        } else if (type instanceof GenericArrayType array) {
            collect(array.getGenericComponentType(), into);
        }
    }

    // ---- listing members

    /** Includes inherited members, because callers do not care where a method is declared. */
    private static List<Executable> members(Class<?> type) {
        List<Executable> members = new ArrayList<>();
        for (Method method : type.getMethods()) {
            if (!method.isSynthetic() && !isOfAPlatform(method) && !isOfEveryObject(method)) {
                members.add(method);
            }
        }
        members.addAll(Arrays.asList(type.getConstructors()));
        Stream.of(type.getDeclaredMethods(), type.getDeclaredConstructors())
                .flatMap(Stream::of)
                .filter(member -> canBeExtended(type) && Modifier.isProtected(member.getModifiers()))
                .forEach(members::add);
        return members;
    }

    private static boolean isOfAPlatform(Member member) {
        return PLATFORMS.stream().anyMatch(member.getDeclaringClass().getName()::startsWith);
    }

    private static boolean isOfEveryObject(Method method) {
        return Arrays.stream(Object.class.getMethods())
                .anyMatch(each -> each.getName().equals(method.getName())
                        && Arrays.equals(each.getParameterTypes(), method.getParameterTypes()));
    }

    private static boolean canBeExtended(Class<?> type) {
        return !Modifier.isFinal(type.getModifiers())
                && !type.isSealed()
                && Arrays.stream(type.getDeclaredConstructors())
                        .anyMatch(c -> Modifier.isPublic(c.getModifiers()) || Modifier.isProtected(c.getModifiers()));
    }

    private static List<Field> constants(Class<?> type) {
        return Arrays.stream(type.getFields())
                .filter(field -> !isOfAPlatform(field))
                .toList();
    }

    /** Includes indirect supertypes, so that inserting an intermediate class is not a change. */
    private static List<Type> supertypes(Class<?> type) {
        List<Type> all = new ArrayList<>(Arrays.asList(type.getGenericInterfaces()));
        Type parent = type.getGenericSuperclass();
        if (parent != null && parent != Object.class) {
            all.add(parent);
            if (parent instanceof Class<?> plain) {
                all.addAll(supertypes(plain));
            }
        }
        return all;
    }

    private Set<String> allLines() {
        Set<String> lines = new TreeSet<>();
        for (Class<?> type : types.values()) {
            String name = type.getName();
            lines.add((type.isInterface() ? "interface " : "class ") + name + variables(type.getTypeParameters()));
            if (canBeExtended(type)) {
                lines.add(name + " can be extended");
            }
            for (Type parent : supertypes(type)) {
                if (isKnown(parent) && parent != Record.class) {
                    lines.add(name + " is a " + parent.getTypeName());
                }
            }
            for (Field field : constants(type)) {
                if (isKnown(field.getGenericType())) {
                    lines.add(name + "." + field.getName() + " : "
                            + field.getGenericType().getTypeName() + value(field));
                }
            }
            for (Executable member : members(type)) {
                if (isKnown(member)) {
                    lines.add(name + line(member));
                }
            }
        }
        return lines;
    }

    /** A constant's value is API, because the compiler inlines it into programs. */
    private static String value(Field field) {
        boolean copied = Modifier.isStatic(field.getModifiers())
                && (field.getType().isPrimitive() || field.getType() == String.class);
        try {
            return copied ? " = " + field.get(null) : "";
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }

    private boolean isKnown(Executable member) {
        return Arrays.stream(member.getGenericParameterTypes()).allMatch(this::isKnown)
                && (!(member instanceof Method method) || isKnown(method.getGenericReturnType()));
    }

    /** Whether the type refers to no internal type. */
    private boolean isKnown(Type type) {
        Set<Class<?>> parts = new LinkedHashSet<>();
        collect(type, parts);
        return parts.stream()
                .allMatch(part -> !part.getName().startsWith("io.fluxkeeper.") || types.containsKey(part.getName()));
    }

    private static String line(Executable member) {
        String parameters = Arrays.stream(member.getGenericParameterTypes())
                .map(Type::getTypeName)
                .collect(Collectors.joining(", ", "(", ")"));
        String thrown = Arrays.stream(member.getExceptionTypes())
                .filter(type -> !RuntimeException.class.isAssignableFrom(type))
                .map(type -> " throws " + type.getName())
                .collect(Collectors.joining());
        if (member instanceof Constructor<?>) {
            return parameters + thrown;
        }
        return (Modifier.isStatic(member.getModifiers()) ? " static " : ".")
                + member.getName()
                + variables(member.getTypeParameters())
                + parameters
                + " : "
                + ((Method) member).getGenericReturnType().getTypeName()
                + thrown;
    }

    private static String variables(TypeVariable<?>[] variables) {
        return variables.length == 0
                ? ""
                : Arrays.stream(variables)
                        .map(variable -> variable.getName() + " extends "
                                + Arrays.stream(variable.getBounds())
                                        .map(Type::getTypeName)
                                        .collect(Collectors.joining(" & ")))
                        .collect(Collectors.joining(", ", "<", ">"));
    }
}
