package io.fluxkeeper.server.client;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import org.jspecify.annotations.Nullable;

/** Estimates the memory that a {@code lock} or {@code consume} stream holds beyond that of a watch. */
final class RecipeStreamCost {
    /** The objects and index entries for one lock, lock node, claim or directory, without its path. */
    private static final int ENTRY_BYTES = 200;

    /** The directories of a queue, the consumer's znode, and the indexes of the queue's consumers. */
    private static final int QUEUE_ENTRIES = 8;

    private RecipeStreamCost() {}

    /** The memory for as long as the stream is open. */
    static long heapBytes(RecipeRequest request) {
        if (request instanceof RecipeRequest.Lock lock) {
            long bytes = lengthOf(lock.nodeData());
            for (RecipeRequest.Target target : lock.locks()) {
                bytes += (1 + target.permits()) * entryBytes(target.path().value());
            }
            return bytes;
        }
        RecipeRequest.Consume consume = (RecipeRequest.Consume) request;
        long bytes = lengthOf(consume.nodeData())
                + QUEUE_ENTRIES * entryBytes(consume.path().value());
        for (ClaimId claim : consume.held()) {
            bytes += entryBytes(claim.element());
        }
        return bytes;
    }

    /** The size of the stream's write, in which each lock repeats the data. */
    static int writeBytes(RecipeRequest request) {
        if (request instanceof RecipeRequest.Lock lock) {
            int data = Math.min(lengthOf(lock.nodeData()), RecipeOperation.Lock.DATA_BYTES_MAX);
            int bytes = lengthOf(lock.nodeData()) - data;
            for (RecipeRequest.Target target : lock.locks()) {
                bytes += target.path().value().length() + data;
            }
            return bytes;
        }
        return request.path().value().length() + lengthOf(((RecipeRequest.Consume) request).nodeData());
    }

    private static long entryBytes(String text) {
        return ENTRY_BYTES + WatchBudget.bytesOf(text);
    }

    private static int lengthOf(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }
}
