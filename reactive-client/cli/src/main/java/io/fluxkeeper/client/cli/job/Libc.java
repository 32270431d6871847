package io.fluxkeeper.client.cli.job;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The functions of Linux's C library that Java lacks. Each method returns whether the call succeeded. */
public final class Libc {
    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int WNOHANG = 1;

    private final Linker linker;
    private @Nullable MethodHandle waitpid;

    private Libc(Linker linker) {
        this.linker = linker;
    }

    /** Returns null on other systems, and on a JVM that cannot call C. */
    public static @Nullable Libc load() {
        if (!System.getProperty("os.name").equals("Linux")) {
            return null;
        }
        try {
            return new Libc(Linker.nativeLinker());
        } catch (UnsupportedOperationException unavailable) {
            return null;
        }
    }

    boolean becomeSubreaper() {
        // The arguments are of type long, which on Linux is as wide as an address.
        MethodHandle prctl = function(
                "prctl",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS),
                Linker.Option.firstVariadicArg(1));
        MemorySegment zero = MemorySegment.NULL;
        return call(() -> (int) prctl.invokeExact(PR_SET_CHILD_SUBREAPER, MemorySegment.ofAddress(1), zero, zero, zero))
                == 0;
    }

    /** Collects a child process; fails if it still runs. */
    synchronized boolean reap(int pid) {
        if (waitpid == null) {
            waitpid = function("waitpid", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
        }
        MethodHandle wait = waitpid;
        return call(() -> (int) wait.invokeExact(pid, MemorySegment.NULL, WNOHANG)) > 0;
    }

    public boolean removeAttribute(Path file, String name) {
        MethodHandle removexattr = function("removexattr", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
        byte[] path = file.toString().getBytes(Charset.forName(System.getProperty("sun.jnu.encoding")));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment terminated = arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(path, path.length + 1));
            return call(() -> (int) removexattr.invokeExact(terminated, arena.allocateFrom(name))) == 0;
        }
    }

    @SuppressWarnings("restricted") // the executable's manifest enables native access
    private MethodHandle function(String name, FunctionDescriptor signature, Linker.Option... options) {
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }

    private interface Call {
        int run() throws Throwable;
    }

    private static int call(Call call) {
        try {
            return call.run();
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable impossible) {
            throw new AssertionError("a C function throws no checked exception", impossible);
        }
    }
}
