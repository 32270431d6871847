package io.fluxkeeper.core.protocol;

import java.util.regex.Pattern;

/**
 * The W3C {@code traceparent} header, which identifies a request's trace and parent span. For example:
 * {@code 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01}.
 */
public final class TraceParent {
    /**
     * The key under which a request's composite metadata carries the header. RSocket's own tracing uses the same key.
     */
    public static final String NAME = "traceparent";

    /** The length of the header value in ASCII characters. */
    public static final int LENGTH = 55;

    private static final int TRACE_AT = 3;
    private static final int TRACE_LENGTH = 32;
    private static final Pattern FORM =
            Pattern.compile("(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");

    private TraceParent() {}

    public static boolean isValid(String text) {
        return text.length() == LENGTH && FORM.matcher(text).matches();
    }

    /**
     * Returns the trace id.
     *
     * @param valid a value for which {@link #isValid} is true
     */
    public static String traceOf(String valid) {
        return valid.substring(TRACE_AT, TRACE_AT + TRACE_LENGTH);
    }
}
