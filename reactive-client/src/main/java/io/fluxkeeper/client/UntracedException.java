package io.fluxkeeper.client;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An exception without a stack trace. A trace would be useless, because it would show the event loop rather than the
 * caller.
 */
public abstract class UntracedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final String SOURCE_LAUNCHER = "com.sun.tools.javac.launcher.";

    /**
     * The number of dummy frames that {@link #getStackTrace} gives to Java's single-file source launcher. The launcher
     * trims its own frames from the trace, so this number must be at least the launcher's stack depth.
     */
    private static final int LAUNCHER_FRAMES_MAX = 64;

    protected UntracedException(String message, @Nullable Throwable cause) {
        super(message, cause, true, false);
    }

    /**
     * Returns an empty trace, unless the caller is the single-file source launcher ({@code java Hello.java}). The
     * launcher trims its own frames from the end of the trace, and would crash on an empty trace instead of reporting
     * this exception. The launcher therefore gets dummy frames.
     */
    @Override
    public StackTraceElement[] getStackTrace() {
        StackTraceElement[] frames = super.getStackTrace();
        boolean launcher = frames.length == 0
                && StackWalker.getInstance()
                        .walk(callers -> callers.skip(1).findFirst())
                        .filter(caller -> caller.getClassName().startsWith(SOURCE_LAUNCHER))
                        .isPresent();
        if (!launcher) {
            return frames;
        }
        StackTraceElement[] toCut = new StackTraceElement[LAUNCHER_FRAMES_MAX];
        Arrays.fill(toCut, new StackTraceElement(getClass().getName(), "none", null, -1));
        return toCut;
    }
}
