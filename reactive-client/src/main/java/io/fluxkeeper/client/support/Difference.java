package io.fluxkeeper.client.support;

import org.jspecify.annotations.Nullable;

/**
 * Why a value would not be read back equal. It names classes instead of quoting values, which may be secret.
 *
 * @param part the path from the value to the part that differs, such as {@code .items[2].price}
 * @param cause the failure if the value cannot be read at all
 */
record Difference(
        String part,
        String problem,
        String remedy,
        @Nullable Throwable cause) {
    private static final String KEEP =
            "Use a type that JSON keeps exactly, such as a String, or change how Jackson maps it. For the zone of a time,"
                    + " disable WRITE_DATES_AS_TIMESTAMPS in your mapper";
    private static final String DECLARE = "Declare its exact type, or annotate the declared type with @JsonTypeInfo";

    static Difference otherValue() {
        return new Difference("", "would be read back as another value", KEEP, null);
    }

    static Difference isNull() {
        return new Difference("", "would be read back as null", KEEP, null);
    }

    static Difference notNull() {
        return new Difference("", "is null, but would be read back as a value", "Give it a value", null);
    }

    static Difference otherClass(Object value, Object copy) {
        return new Difference(
                "",
                "is a " + value.getClass().getTypeName() + ", but would be read back as a "
                        + copy.getClass().getTypeName(),
                DECLARE,
                null);
    }

    static Difference unmatched() {
        return new Difference(
                "",
                "would not be read back with the same key",
                "Use strings as keys, or declare their exact type",
                null);
    }

    static Difference notStored() {
        return new Difference(
                "",
                "would not be stored",
                "Annotate it with @JsonProperty, or with @JsonIgnore if it may be lost",
                null);
    }

    static Difference unreadable(Throwable failure) {
        return new Difference(
                "",
                "could not be read back (" + (failure.getMessage() == null ? failure : failure.getMessage()) + ")",
                "Declare its type with as(type), make it readable for Jackson, or write ZnodeData.json(value) to skip this check",
                failure);
    }

    Difference inField(String name) {
        return new Difference("." + name + part, problem, remedy, cause);
    }

    Difference inElement(@Nullable Object indexOrKey) {
        return new Difference("[" + indexOrKey + "]" + part, problem, remedy, cause);
    }

    IllegalArgumentException refusal(Object value) {
        String whole = value.getClass().isRecord() || part.startsWith(".")
                ? value.getClass().getSimpleName()
                : "value";
        return new IllegalArgumentException(whole + part + " " + problem + ". " + remedy, cause);
    }
}
