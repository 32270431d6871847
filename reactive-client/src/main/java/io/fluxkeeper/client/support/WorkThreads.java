package io.fluxkeeper.client.support;

import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import reactor.util.context.ContextView;

/** The threads that are running one job's code. The job's Reactor context holds an instance under this class. Thread-safe. */
public final class WorkThreads {
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    /** Runs the code on this thread, as part of the context's job if there is one. */
    public static void run(ContextView context, Runnable code) {
        WorkThreads job = context.getOrDefault(WorkThreads.class, null);
        if (job == null || !job.threads.add(Thread.currentThread())) {
            code.run();
            return;
        }
        try {
            code.run();
        } finally {
            job.threads.remove(Thread.currentThread());
        }
    }

    /** Whether the job has called {@link System#exit}. Its thread stays in that call while the shutdown hooks run. */
    public boolean isExiting() {
        return threads.stream()
                .flatMap(thread -> Arrays.stream(thread.getStackTrace()))
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }
}
