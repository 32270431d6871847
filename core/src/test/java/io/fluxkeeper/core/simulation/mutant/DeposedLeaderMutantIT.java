package io.fluxkeeper.core.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.rounds.RoundsIT;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The schedules of an ordinary run of {@link RoundsIT} notice if a leader goes on among a successor's voters. */
@Tag("slow")
class DeposedLeaderMutantIT {
    private static final Mutant GOES_ON = Mutant.of(
            "a leader counts among voters that another leader has committed",
            Mutant.REPLICA,
            "consensus/RolePeer",
            "if (leadership() != null && !Objects.equals(before, peer.voterTracker.committed())) {",
            "if (false) {");

    private static final String LOST_WRITE = "delivery \\d+ of peer \\d is .*, elsewhere";

    @ParameterizedTest
    @EnumSource
    void theRoundsFindTheLostWriteAndTheInvariantPreventsIt(Algorithm algorithm) {
        Mutant unchecked = GOES_ON.and("consensus/lead/LeaderRole", "if (ownVoters != null &&", "if (false &&");
        BiFunction<String, Long, String> probe = probe(unchecked);

        long seed = LongStream.rangeClosed(1, RoundsIT.SEEDS)
                .filter(each ->
                        String.valueOf(probe.apply(algorithm.name(), each)).matches(".*" + LOST_WRITE + ".*"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no schedule loses a write"));

        System.out.println("rounds: without the rule, seed " + seed + " loses a write under " + algorithm);
        assertThat(probe(GOES_ON).apply(algorithm.name(), seed))
                .contains("Invariant$Broken", "which it has not committed");
    }

    private static BiFunction<String, Long, String> probe(Mutant mutant) {
        return MutantLoader.probe(mutant, "consensus.rounds.RoundsProbe");
    }
}
