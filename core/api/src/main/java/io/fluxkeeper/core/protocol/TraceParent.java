package io.fluxkeeper.core.protocol;

import java.util.regex.Pattern;

/**
 * Which trace a request belongs to, and which step of it has sent the request: W3C's {@code traceparent}, as {@code
 * 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01}.
 */
public final class TraceParent {
    /** Its name in a request's composite metadata, where RSocket's own instrumentation puts it too. */
    public static final String NAME = "traceparent";

    /** ASCII characters of one. */
    public static final int LENGTH = 55;

    private static final int TRACE_AT = 3;
    private static final int TRACE_LENGTH = 32;
    private static final Pattern FORM =
            Pattern.compile("(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");

    private TraceParent() {}

    public static boolean isValid(String text) {
        return text.length() == LENGTH && FORM.matcher(text).matches();
    }

    /** The id of the trace. @param valid as above */
    public static String traceOf(String valid) {
        return valid.substring(TRACE_AT, TRACE_AT + TRACE_LENGTH);
    }
}
