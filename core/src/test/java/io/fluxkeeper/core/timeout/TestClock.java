package io.fluxkeeper.core.timeout;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Arrays;

/**
 * The time that a test has used. While any thread of the JVM has work to do, only CPU time counts, so a test in virtual time
 * uses the same on a busy machine as on an idle one. While all threads wait, real time counts.
 */
final class TestClock {
    private Sample last;
    private long usedNanos;

    /** @param computing whether any thread is running or waiting for a processor */
    record Sample(long realNanos, long cpuNanos, boolean computing) {
        static Sample now() {
            ThreadInfo[] threads = ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 1);
            return new Sample(
                    System.nanoTime(),
                    ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                            .getProcessCpuTime(),
                    Arrays.stream(threads).anyMatch(Sample::computes));
        }

        /** The JVM also calls a thread runnable while it waits in a system call, or serves the JVM without any Java code. */
        private static boolean computes(ThreadInfo thread) {
            StackTraceElement[] stack = thread.getStackTrace();
            return thread.getThreadState() == Thread.State.RUNNABLE && stack.length > 0 && !stack[0].isNativeMethod();
        }
    }

    /** Returns the time used since the first sample. */
    Duration advanceTo(Sample now) {
        if (last != null) {
            long realNanos = now.realNanos - last.realNanos;
            usedNanos += now.computing ? Math.min(realNanos, now.cpuNanos - last.cpuNanos) : realNanos;
        }
        last = now;
        return Duration.ofNanos(usedNanos);
    }
}
