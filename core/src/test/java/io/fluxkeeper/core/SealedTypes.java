package io.fluxkeeper.core;

import java.util.stream.Stream;

/** For tests that must cover every kind of a sealed type. */
public final class SealedTypes {
    private SealedTypes() {}

    /** Returns the implementations of the type, including those of its sealed subtypes. */
    public static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(SealedTypes::kindsOf)
                : Stream.of(type);
    }
}
