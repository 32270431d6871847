package io.fluxkeeper.client.cli.job;

import org.jspecify.annotations.Nullable;

/** Makes Linux hand orphaned descendants to this process instead of to init, so that no part of a job escapes. */
final class Subreaper {
    private final Libc libc;

    private Subreaper(Libc libc) {
        this.libc = libc;
    }

    /** Returns null on other systems, and on a JVM that cannot call C. */
    static @Nullable Subreaper become() {
        Libc libc = Libc.load();
        return libc != null && libc.becomeSubreaper() ? new Subreaper(libc) : null;
    }

    /** Collects an adopted process if it has exited, and returns whether it had. */
    boolean reap(ProcessHandle orphan) {
        return libc.reap((int) orphan.pid());
    }
}
