package io.fluxkeeper.server.front;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs authentication work on one thread, in an order that keeps one client's backlog from delaying other clients.
 * Client addresses take turns, and the user names of one address take turns too. Within an address, a user name that
 * was not queued yet goes first, and so does the newest attempt for a name. A client with the right password therefore
 * does not wait behind an attacker's queued guesses. Thread-safe.
 */
public final class FairExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(FairExecutor.class);

    /** The memory of a queued task, excluding its credential. */
    static final int TASK_OVERHEAD_BYTES = 512;

    /** Addresses are grouped by their first 8 bytes, because one machine can use every address of an IPv6 /64. */
    private static final int ADDRESS_BYTES_MAX = 8;

    private record Task(int bytes, Runnable work, Runnable rejected) {}

    private final long bytesMax;

    /**
     * The executor's single thread. Its queue is lock-free, because event loops submit tasks to it and must not block.
     */
    private final ThreadPoolExecutor thread;

    // Guarded by this object's lock, which is never held while a task runs.
    private final Map<ByteBuffer, Source> sources = new LinkedHashMap<>();
    private long bytes;
    private boolean draining;

    /**
     * Creates an executor, whose thread starts on demand.
     *
     * @param bytesMax the memory limit for queued tasks. When the limit is exceeded, the executor finds the address
     *     that uses the most memory and rejects one of its old tasks
     */
    public FairExecutor(String threadName, long bytesMax) {
        this.bytesMax = bytesMax;
        thread = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedTransferQueue<>(), work -> {
            Thread daemon = new Thread(work, threadName);
            daemon.setDaemon(true);
            return daemon;
        });
        thread.allowCoreThreadTimeOut(true); // an idle thread exits, so no shutdown is needed
    }

    /**
     * Queues {@code work}. If the task is evicted for lack of memory, {@code rejected} runs instead, on any thread.
     *
     * @param credentialBytes the memory that the task holds while it waits
     */
    public void execute(InetAddress address, String user, int credentialBytes, Runnable work, Runnable rejected) {
        byte[] raw = address.getAddress();
        ByteBuffer key = ByteBuffer.wrap(raw, 0, Math.min(raw.length, ADDRESS_BYTES_MAX));
        List<Task> evicted = new ArrayList<>();
        boolean start;
        synchronized (this) {
            sources.computeIfAbsent(key, Source::new)
                    .add(user, new Task(TASK_OVERHEAD_BYTES + credentialBytes, work, rejected));
            while (bytes > bytesMax) {
                evicted.add(Collections.max(sources.values(), Comparator.comparingLong(source -> source.held))
                        .removeLast());
            }
            start = !draining;
            draining = true;
        }
        evicted.forEach(task -> task.rejected.run());
        if (start) {
            thread.execute(this::drain);
        }
    }

    private void drain() {
        for (Task task = next(); task != null; task = next()) {
            try {
                task.work.run();
            } catch (RuntimeException bug) { // the other clients still need their answers
                LOG.error("unexpected error while authenticating a client", bug);
                task.rejected.run();
            }
        }
    }

    private synchronized @Nullable Task next() {
        if (sources.isEmpty()) {
            draining = false;
            return null;
        }
        Source first = sources.values().iterator().next();
        sources.remove(first.key);
        sources.put(first.key, first);
        return first.removeNext();
    }

    /** The waiting tasks of one address; never empty while it is in {@link #sources}. */
    private final class Source {
        private final ByteBuffer key;
        private final ArrayDeque<User> turns = new ArrayDeque<>(1);
        private final Map<String, User> users = new HashMap<>(2);
        private long held;

        private record User(String name, ArrayDeque<Task> newestFirst) {}

        Source(ByteBuffer key) {
            this.key = key;
        }

        void add(String name, Task task) {
            User user = users.get(name);
            if (user == null) {
                user = new User(name, new ArrayDeque<>(1));
                users.put(name, user);
                turns.addFirst(user);
            }
            user.newestFirst.addFirst(task);
            held += task.bytes;
            bytes += task.bytes;
        }

        Task removeNext() {
            User user = turns.removeFirst();
            return removed(user, user.newestFirst.removeFirst());
        }

        Task removeLast() {
            User user = turns.removeLast();
            return removed(user, user.newestFirst.removeLast());
        }

        private Task removed(User user, Task task) {
            if (user.newestFirst.isEmpty()) {
                users.remove(user.name);
            } else {
                turns.addLast(user);
            }
            held -= task.bytes;
            bytes -= task.bytes;
            if (turns.isEmpty()) {
                sources.remove(key);
            }
            return task;
        }
    }
}
