package io.fluxkeeper.link.process;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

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
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Method install = signalType.getMethod("handle", signalType, handlerType);
            Object signal = signalType.getConstructor(String.class).newInstance(name);
            MethodHandle run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(handler);
            Object previous = install.invoke(
                    null,
                    signal,
                    MethodHandleProxies.asInterfaceInstance(
                            handlerType, MethodHandles.dropArguments(run, 0, signalType)));
            return () -> restore(install, signal, previous);
        } catch (InvocationTargetException unavailable) {
            return () -> {};
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException("handling signals requires the Java module jdk.unsupported", missing);
        }
    }

    /** Gives the signal the operating system's default action. Returns false if the signal is ignored or unavailable. */
    public static boolean useDefaultAction(String name) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Object previous = signalType
                    .getMethod("handle", signalType, handlerType)
                    .invoke(
                            null,
                            signalType.getConstructor(String.class).newInstance(name),
                            handlerType.getField("SIG_DFL").get(null));
            return !handlerType.getField("SIG_IGN").get(null).equals(previous);
        } catch (ReflectiveOperationException unavailable) {
            return false;
        }
    }

    private static void restore(Method install, Object signal, Object previous) {
        try {
            install.invoke(null, signal, previous);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("cannot restore the handler of " + signal, failure);
        }
    }
}
