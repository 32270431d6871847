package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ErrorCode;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * For random requests from clients with several identities, a peer's replies and events match a naive model.
 * {@code -Dsequences.seeds=10000} runs more seeds, and {@code -Dsequences.seed=N} runs one.
 */
@Tag("slow")
class RandomSequencesTest {
    private static final long SEEDS = 400;

    @Test
    void replicaMatchesTheReferenceModel() {
        Long only = Long.getLong("sequences.seed");

        long count = only == null ? Long.getLong("sequences.seeds", SEEDS) : 1;
        Set<ErrorCode> met = EnumSet.noneOf(ErrorCode.class);
        for (long seed : only == null ? RandomOperations.seeds(count) : new long[] {only}) {
            RandomSequence sequence = new RandomSequence(seed);
            try {
                met.addAll(sequence.run());
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "-Dsequences.seed=" + seed + " repeats this: " + e.getMessage() + "\nIt ended with\n"
                                + sequence.trace(),
                        e);
            }
        }
        if (only == null) {
            assertThat(met)
                    .containsExactlyInAnyOrder(
                            ErrorCode.NO_NODE,
                            ErrorCode.NODE_EXISTS,
                            ErrorCode.BAD_VERSION,
                            ErrorCode.NOT_EMPTY,
                            ErrorCode.NO_CHILDREN_FOR_EPHEMERALS,
                            ErrorCode.TOO_MANY_EPHEMERALS,
                            ErrorCode.NO_AUTH,
                            ErrorCode.QUOTA_EXCEEDED,
                            ErrorCode.INVALID_ACL,
                            ErrorCode.BAD_ARGUMENTS);
        }
    }
}
