package io.fluxkeeper.core.consensus.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumTest {
    @ParameterizedTest
    @CsvSource({"1,1", "2,2", "3,2", "4,3", "5,3", "6,4", "7,4"})
    void quorumIsAStrictMajority(int voters, int size) {
        assertThat(of(voters).size()).isEqualTo(size);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void anyTwoQuorumsIntersect(int voters) {
        Quorum quorum = of(voters);
        for (int some = 0; some < 1 << voters; some++) {
            if (quorum.isReachedBy(chosen(some))) {
                assertThat(quorum.isReachedBy(chosen((1 << voters) - 1 - some)))
                        .as("those without %s", chosen(some))
                        .isFalse();
            }
        }
    }

    @Test
    void nonVotersDoNotCount() {
        assertThat(of(3).isReachedBy(List.of(peer(1), peer(7), peer(8)))).isFalse();
        assertThat(of(3).isReachedBy(List.of(peer(1), peer(3)))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"5,5", "5 3,3", "5 3 9,5", "-1 -1 9,-1", "-1 4 9,4", "7 7 1 1,1", "8 2 5 1 9,5", "0 0 6 6 6,6"})
    void highestReturnsTheGreatestValueReachedByAMajority(String values, long highest) {
        long[] each =
                Arrays.stream(values.split(" ")).mapToLong(Long::parseLong).toArray();
        assertThat(of(each.length).highest(voter -> each[voter.value() - 1])).isEqualTo(highest);
    }

    /** Checks the definition: a majority has reached the result, and no majority has reached a higher value. */
    @Test
    void highestIsCorrectForRandomValues() {
        SplittableRandom random = new SplittableRandom(11);
        for (int run = 0; run < 1_000; run++) {
            long[] each = random.longs(1 + random.nextInt(7), -1, 6).toArray();
            Quorum quorum = of(each.length);
            long highest = quorum.highest(voter -> each[voter.value() - 1]);
            assertThat(quorum.isReachedWhere(voter -> each[voter.value() - 1] >= highest))
                    .as("run %d: %s", run, Arrays.toString(each))
                    .isTrue();
            assertThat(quorum.isReachedWhere(voter -> each[voter.value() - 1] > highest))
                    .as("run %d: %s", run, Arrays.toString(each))
                    .isFalse();
        }
    }

    @Test
    void agreedReturnsTheValueOfAMajorityOfVoters() {
        assertThat(of(3).agreed(new TreeMap<>(Map.of(peer(1), "a", peer(2), "b"))))
                .isNull();
        assertThat(of(3).agreed(new TreeMap<>(Map.of(peer(1), "a", peer(2), "b", peer(3), "b"))))
                .isEqualTo("b");
        assertThat(of(3).agreed(new TreeMap<>(Map.of(peer(1), "a", peer(8), "b", peer(9), "b"))))
                .as("two that do not vote")
                .isNull();
    }

    private static Quorum of(int voters) {
        return new Quorum(
                IntStream.rangeClosed(1, voters).mapToObj(QuorumTest::peer).toList());
    }

    private static Collection<PeerId> chosen(int bits) {
        return IntStream.range(0, 8)
                .filter(bit -> (bits >> bit & 1) == 1)
                .mapToObj(bit -> peer(bit + 1))
                .collect(java.util.stream.Collectors.toCollection(() -> new java.util.TreeSet<>(Set.of())));
    }

    private static PeerId peer(int id) {
        return new PeerId(id);
    }
}
