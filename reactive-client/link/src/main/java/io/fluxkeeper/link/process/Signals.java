package io.fluxkeeper.link.process;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/** Handles POSIX signals. Uses {@code sun.misc.Signal} by reflection, because the compiler's warning cannot be suppressed. */
public final class Signals {
    private Signals() {}

    /**
     * Replaces a signal's handler. Does nothing if this system lacks the signal, or the JVM reserves it.
     *
     * @param name the name without {@code SIG}
     * @return an action that restores the previous handler
     */
    public static Runnable handle(String name, Runnable handler) {
        // Every command pays for this at startup, and a plain proxy is cheaper to make than one of a method handle.
        InvocationHandler onSignal = (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
                return method.invoke(handler, arguments);
            }
            handler.run();
            return null;
        };
        Object previous = install(
                name, Proxy.newProxyInstance(Signals.class.getClassLoader(), new Class<?>[] {handlerType()}, onSignal));
        return previous == null ? () -> {} : () -> install(name, previous);
    }

    /** Gives the signal the operating system's default action. Returns false if the signal is ignored or unavailable. */
    public static boolean useDefaultAction(String name) {
        Object previous = install(name, nativeHandler("SIG_DFL"));
        return previous != null && !previous.equals(nativeHandler("SIG_IGN"));
    }

    /** Returns the previous handler; null if the signal is unavailable. */
    private static @Nullable Object install(String name, Object handler) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Object signal = signalType.getConstructor(String.class).newInstance(name);
            return signalType.getMethod("handle", signalType, handlerType()).invoke(null, signal, handler);
        } catch (InvocationTargetException unavailable) {
            return null;
        } catch (ReflectiveOperationException missing) {
            throw unsupported(missing);
        }
    }

    private static Object nativeHandler(String name) {
        try {
            return handlerType().getField(name).get(null);
        } catch (ReflectiveOperationException missing) {
            throw unsupported(missing);
        }
    }

    private static Class<?> handlerType() {
        try {
            return Class.forName("sun.misc.SignalHandler");
        } catch (ClassNotFoundException missing) {
            throw unsupported(missing);
        }
    }

    private static IllegalStateException unsupported(ReflectiveOperationException cause) {
        return new IllegalStateException("handling signals requires the Java module jdk.unsupported", cause);
    }
}
