package io.fluxkeeper.client.cli.job;

import com.sun.jna.NativeLibrary;
import com.sun.jna.NativeLong;
import org.jspecify.annotations.Nullable;

/** Makes Linux hand orphaned descendants to this process instead of to init, so that no part of a job escapes. */
final class Subreaper {
    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int WNOHANG = 1;

    private final NativeLibrary libc;

    private Subreaper(NativeLibrary libc) {
        this.libc = libc;
    }

    /** Returns null on other systems, and where the native library cannot be unpacked. */
    static @Nullable Subreaper become() {
        NativeLibrary libc = Libc.load();
        if (libc == null) {
            return null;
        }
        try {
            NativeLong zero = new NativeLong(0);
            Object[] arguments = {PR_SET_CHILD_SUBREAPER, new NativeLong(1), zero, zero, zero};
            return libc.getFunction("prctl").invokeInt(arguments) == 0 ? new Subreaper(libc) : null;
        } catch (LinkageError unavailable) {
            return null;
        }
    }

    /** Collects an adopted process if it has exited, and returns whether it had. */
    boolean reap(ProcessHandle orphan) {
        return libc.getFunction("waitpid").invokeInt(new Object[] {(int) orphan.pid(), new int[1], WNOHANG}) > 0;
    }
}
