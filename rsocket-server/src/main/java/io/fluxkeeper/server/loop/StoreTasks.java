package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import java.io.IOException;

/** Runs tasks that need the state store on the store thread. Thread-safe and non-blocking. */
public interface StoreTasks {
    /**
     * Runs the task after all work submitted before it. Keep it short (one chunk, not a whole transfer), because it
     * delays checkpoints. The task is silently dropped if the store thread has ended.
     */
    void execute(StoreTask task);

    /**
     * Queues a task that opens the file as the current store, and then closes and deletes the previous one.
     *
     * @param keepOld whether to keep the previous file under another name, because it may hold data that no other peer
     *     has
     */
    void install(String fileName, boolean keepOld);

    /** A task for the store thread. */
    @FunctionalInterface
    interface StoreTask {
        /**
         * Runs on the store thread.
         *
         * @param inUse the current store; a task that pins a version of the store must also release that version
         * @param files all state files in the data directory
         * @throws IOException if the current store has failed, which stops the peer; a task must catch any failure that
         *     it can handle itself
         */
        void run(StateStore inUse, StateStores files) throws IOException;
    }
}
