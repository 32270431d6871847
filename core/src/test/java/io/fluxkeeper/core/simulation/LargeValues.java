package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.replica.contract.FoldBounds;
import io.fluxkeeper.core.value.ValueName;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * In runs of {@link #FIRST_SEED} and above, many values are large enough to stay in the journal. Each of these runs is
 * otherwise like the one of a seed that is so much lower: with upgrades, mistakes or changing members.
 */
final class LargeValues {
    static final long FIRST_SEED = 10_000_000;

    /** Rows wait, and the change log goes ahead of them, at the pace of a simulation. */
    static final FoldBounds FOLDS = new FoldBounds(20, 1_000, 3_000, 30_000);

    private LargeValues() {}

    /** Some are short, some just below the bound, and half of them large. @param number what it begins with, and what decides the rest */
    static byte[] of(long number) {
        SplittableRandom random = new SplittableRandom(number);
        byte[] value = new byte
                [random.nextInt(4) == 0
                        ? Long.BYTES
                        : ValueName.LENGTH_MIN - 1 + random.nextInt(3) * random.nextInt(100)];
        random.nextBytes(value);
        return ByteBuffer.wrap(value).putLong(number).array();
    }

    /** So little that most are read from the disk. */
    static long cacheBytes(PeerId peer) {
        return peer.value() == 2 ? 12_000 : 0;
    }
}
