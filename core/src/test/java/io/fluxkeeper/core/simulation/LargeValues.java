package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.replica.contract.CheckpointBounds;
import io.fluxkeeper.core.value.BlobRef;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/** The values of runs with {@link Scenario#BLOBS}, many of which are large enough to be stored as blobs. */
final class LargeValues {
    /** Flush bounds scaled down for the simulation, so that the change log is flushed ahead of pending rows. */
    static final CheckpointBounds FOLDS = new CheckpointBounds(20, 1_000, 3_000, 30_000);

    private LargeValues() {}

    /**
     * Generates a value: some are short, some just below the blob threshold, and half are large.
     *
     * @param number the value's prefix, which also determines the rest
     */
    static byte[] of(long number) {
        SplittableRandom random = new SplittableRandom(number);
        byte[] value = new byte
                [random.nextInt(4) == 0
                        ? Long.BYTES
                        : BlobRef.LENGTH_MIN - 1 + random.nextInt(3) * random.nextInt(100)];
        random.nextBytes(value);
        return ByteBuffer.wrap(value).putLong(number).array();
    }

    /** Small enough that most blobs are read from disk. */
    static long cacheBytes(PeerId peer) {
        return peer.value() == 2 ? 12_000 : 0;
    }
}
