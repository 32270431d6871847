package io.fluxkeeper.client.recipe.support;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.BitSet;

/**
 * The content of a worker's znode. Across all workers, a partition appears in at most one {@code has} or
 * {@code leaving} set. The sets must not be modified.
 *
 * @param weight 0 for a worker that is draining
 * @param has the partitions assigned to the worker
 * @param leaving revoked partitions that the worker has not released yet
 */
public record WorkerAssignment(String worker, int weight, BitSet has, BitSet leaving) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The JSON representation. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Stored(String worker, int weight, String has, String leaving) {}

    public static WorkerAssignment of(byte[] data, int partitions) throws IOException {
        Stored stored = JSON.readValue(data, Stored.class);
        return new WorkerAssignment(
                stored.worker,
                stored.weight,
                Ranges.parse(stored.has, partitions),
                Ranges.parse(stored.leaving, partitions));
    }

    public byte[] data() {
        try {
            return JSON.writeValueAsBytes(new Stored(worker, weight, Ranges.text(has), Ranges.text(leaving)));
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    public boolean isEmpty() {
        return has.isEmpty() && leaving.isEmpty();
    }

    /** Returns a copy with the given number of partitions, highest first, moved from {@code has} to {@code leaving}. */
    public WorkerAssignment revoking(int partitions) {
        BitSet less = (BitSet) has.clone();
        BitSet more = (BitSet) leaving.clone();
        for (int i = 0; i < partitions; i++) {
            int last = less.length() - 1;
            less.clear(last);
            more.set(last);
        }
        return new WorkerAssignment(worker, weight, less, more);
    }

    public WorkerAssignment assigning(BitSet partitions) {
        BitSet more = (BitSet) has.clone();
        more.or(partitions);
        return new WorkerAssignment(worker, weight, more, leaving);
    }
}
