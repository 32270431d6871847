package io.fluxkeeper.core.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.rounds.RoundsIT;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The schedules of an ordinary run of {@link RoundsIT} notice if a candidate counts the promise of a replaced disk. */
@Tag("slow")
class ReplacedDiskMutantIT {
    private static final Mutant UNCONFIRMED = Mutant.of(
            "a candidate counts promises that never held at the same moment",
            Mutant.REPLICA,
            "consensus/Promises",
            "return first <= round && round <= last;",
            "return first > 0;");

    @ParameterizedTest
    @EnumSource
    void theRoundsFindTheLostWrite(Algorithm algorithm) {
        BiFunction<String, Long, String> probe = MutantLoader.probe(UNCONFIRMED, "consensus.rounds.RoundsProbe");
        int schedules = RoundsIT.SEEDS / RoundsIT.REPLACED_DISK_SHARE;

        long losses = LongStream.range(-schedules, 0)
                .mapToObj(seed -> String.valueOf(probe.apply(algorithm.name(), seed)))
                .filter(failure -> failure.matches(".*delivery \\d+ of peer \\d is .*, elsewhere.*"))
                .count();

        System.out.println("rounds: without the rule, " + losses + " of " + schedules + " schedules lose a write under "
                + algorithm);
        assertThat(losses).isPositive();
    }
}
