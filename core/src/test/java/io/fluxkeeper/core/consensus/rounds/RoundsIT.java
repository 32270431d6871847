package io.fluxkeeper.core.consensus.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Algorithm;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs schedules of rounds. {@code -Drounds.seeds=N} samples N schedules, and {@code -Drounds.every=1} runs every schedule of
 * two rounds. A failure says how to replay it with a trace.
 */
@Tag("slow")
public class RoundsIT {
    /** The sampled schedules of an ordinary run. */
    public static final int SEEDS = 1_500;

    /** For this many of them, a run adds one schedule with a replaced disk. */
    public static final int REPLACED_DISK_SHARE = 15;

    /** An ordinary run takes one of this many schedules of two rounds. A prime falls in step with none of the choices. */
    private static final int EVERY = 499;

    @ParameterizedTest
    @EnumSource
    void sampledSchedulesKeepEveryPromiseAndReachEverySituation(Algorithm algorithm) {
        if (isReplay(algorithm, "rounds.seed", SampledSchedules::of)) {
            return;
        }
        Map<Situation, Integer> counts = new EnumMap<>(Situation.class);
        int seeds = Integer.getInteger("rounds.seeds", SEEDS);
        for (int seed = -seeds / REPLACED_DISK_SHARE; seed <= seeds; seed++) {
            run(algorithm, SampledSchedules.of(seed), "rounds.seed")
                    .forEach(each -> counts.merge(each, 1, Integer::sum));
        }
        System.out.println("rounds: " + seeds + " sampled schedules pass under " + algorithm + ", and reach " + counts);

        assertThat(counts.keySet())
                .containsAll(Stream.of(Situation.values())
                        .filter(situation -> situation.canOccurUnder(algorithm))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    void schedulesOfTwoRoundsKeepEveryPromise(Algorithm algorithm) {
        if (isReplay(algorithm, "rounds.pair", TwoRoundSchedules::of)) {
            return;
        }
        Map<Situation, Integer> counts = new EnumMap<>(Situation.class);
        int every = Integer.getInteger("rounds.every", EVERY);
        for (int index = 0; index < TwoRoundSchedules.count(); index += every) {
            run(algorithm, TwoRoundSchedules.of(index), "rounds.pair")
                    .forEach(each -> counts.merge(each, 1, Integer::sum));
        }
        System.out.println("rounds: one in " + every + " of the " + TwoRoundSchedules.count()
                + " schedules of two rounds pass under " + algorithm + ", and reach " + counts);

        assertThat(counts)
                .containsKeys(
                        Situation.TWO_LEADERS_WITH_DIFFERENT_VOTERS, Situation.LEADER_HEARS_OF_ANOTHER_LEADERS_COMMIT);
    }

    private static boolean isReplay(Algorithm algorithm, String property, LongFunction<Schedule> schedules) {
        Long number = Long.getLong(property);
        if (number != null) {
            new ScheduleRun(algorithm, schedules.apply(number), System.out::println).run();
        }
        return Long.getLong("rounds.seed") != null || Long.getLong("rounds.pair") != null;
    }

    private static Set<Situation> run(Algorithm algorithm, Schedule schedule, String property) {
        try {
            return new ScheduleRun(algorithm, schedule, null).run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + "\nunder " + algorithm + ", with " + schedule + "\nreplay: .ci/long rounds -D"
                            + property + "=" + schedule.seed(),
                    e);
        }
    }
}
