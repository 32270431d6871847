package io.fluxkeeper.server.front;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects, in order, the output that one batch of the replica produces for the connections of one event loop. Waking
 * an event loop costs a system call, so the output is submitted once per batch. Messages are encoded on the event loop.
 */
public final class Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    private final EventLoop loop;
    private final Consumer<Outbox> filled;

    /** The output of the current batch. Confined to the replica thread. */
    private List<Runnable> pending = new ArrayList<>();

    /** Flushes to run at the end of the batch. Confined to the event loop. */
    private final List<Runnable> unflushed = new ArrayList<>();

    /** Whether a running or scheduled task will run {@link #unflushed}. Confined to the event loop. */
    private boolean flushDue;

    /**
     * Creates the outbox of an event loop.
     *
     * @param filled called on the replica thread for the first output of a batch
     */
    Outbox(EventLoop loop, Consumer<Outbox> filled) {
        this.loop = loop;
        this.filled = filled;
    }

    public EventLoop loop() {
        return loop;
    }

    /** Queues a task to run on the event loop when the batch ends. Call on the replica thread. */
    public void add(Runnable output) {
        if (pending.isEmpty()) {
            filled.accept(this);
        }
        pending.add(output);
    }

    /** Submits the collected output to the event loop. Call on the replica thread. */
    void submit() {
        List<Runnable> batch = pending;
        pending = new ArrayList<>(Math.max(10, batch.size()));
        execute(batch);
    }

    private void execute(List<Runnable> batch) {
        try {
            loop.execute(() -> runAll(batch));
        } catch (RejectedExecutionException stopped) {
            LOG.debug("an event loop has stopped; dropping the output for its connections");
        }
    }

    /**
     * Runs the task after all output of the current batch. Output that no batch produced, such as the result of a login,
     * is flushed in the event loop's next turn. Call on the event loop.
     */
    public void flushLater(Runnable flush) {
        unflushed.add(flush);
        if (!flushDue) {
            flushDue = true;
            execute(List.of());
        }
    }

    private void runAll(List<Runnable> batch) {
        flushDue = true;
        batch.forEach(Outbox::run);
        for (int i = 0; i < unflushed.size(); i++) { // a flush may schedule another
            run(unflushed.get(i));
        }
        unflushed.clear();
        flushDue = false;
    }

    private static void run(Runnable output) {
        try {
            output.run();
        } catch (RuntimeException defect) { // one failed response must not block the responses to other clients
            LOG.error("could not send a response", defect);
        }
    }
}
