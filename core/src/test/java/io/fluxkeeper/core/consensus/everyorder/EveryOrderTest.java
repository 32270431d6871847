package io.fluxkeeper.core.consensus.everyorder;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Model-checks membership changes: in every order of events, committed entries survive, each epoch has one leader, and
 * the ensemble can make progress. {@code -Dorders.full=true} uses larger bounds; {@code docs/internals/testing.md} has the
 * command.
 */
@Tag("slow")
class EveryOrderTest {
    private static final boolean FULL = Boolean.getBoolean("orders.full");
    private static final int ANY = Integer.MAX_VALUE;

    /** The voter sets and learners of a scenario, with the bounds for a quick and for a full search. */
    private record Tried(List<String> sets, String learners, Bounds quick, Bounds full) {}

    private static final List<Tried> TRIED = List.of(
            new Tried(List.of("A", "ABC"), "", new Bounds(3, 1, 1, 0, 9), new Bounds(3, 2, 2, 0, ANY)),
            new Tried(List.of("A", "ABC"), "BC", new Bounds(2, 1, 1, 1, ANY), new Bounds(3, 1, 1, 1, ANY)),
            new Tried(List.of("ABC", "ABCDE"), "", new Bounds(2, 1, 2, 0, 7), new Bounds(2, 1, 2, 0, 12)),
            new Tried(List.of("ABC", "ABCDE"), "", new Bounds(2, 1, 1, 1, 6), new Bounds(2, 1, 1, 1, 9)),
            new Tried(List.of("ABC", "CDE"), "", new Bounds(2, 1, 1, 0, 7), new Bounds(2, 1, 1, 0, ANY)),
            new Tried(List.of("ABC", "CDE"), "", new Bounds(2, 1, 1, 1, 6), new Bounds(2, 1, 1, 1, 9)));

    static Stream<Arguments> scenarios() {
        return TRIED.stream()
                .flatMap(tried -> Stream.of(Algorithm.values())
                        .map(algorithm -> Arguments.of(Scenario.of(
                                algorithm,
                                FULL ? tried.full() : tried.quick(),
                                tried.learners(),
                                tried.sets().toArray(new String[0])))));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void invariantsHoldInEveryInterleaving(Scenario scenario) {
        Search.Result result = new Search(scenario, null).run();

        if (FULL) {
            System.out.printf("%s: %,d states%n", scenario, result.states());
        }
        assertThat(result.violation()).isNull();
        assertThat(result.states())
                .as("fewer would mean that something is not tried")
                .isGreaterThan(1_000);
    }

    @ParameterizedTest
    @EnumSource
    void everyRuleIsNeededUnderZab(Rule rule) {
        assertThat(without(rule, Algorithm.ZAB)).isNotNull();
    }

    @ParameterizedTest
    @EnumSource
    void everyRuleIsNeededUnderMultiPaxos(Rule rule) {
        assertThat(without(rule, Algorithm.MULTI_PAXOS)).isNotNull();
    }

    private static String without(Rule rule, Algorithm algorithm) {
        Scenario scenario = switch (rule) {
            case NEW_SETS_CAN_VOTE -> Scenario.of(algorithm, new Bounds(2, 1, 1, 0, ANY), "BC", "A", "ABC");
            case EMPTY_DISKS_HAVE_NO_VOTE -> Scenario.of(algorithm, new Bounds(2, 1, 1, 1, ANY), "", "A", "ABC");
            case ONLY_WHO_ADMITS_A_PEER_COUNTS_WHAT_IT_SAID_BEFORE ->
                Scenario.of(algorithm, new Bounds(2, 1, 0, 1, ANY), "", "ABC", "ABCD");
            default -> Scenario.of(algorithm, new Bounds(2, 1, 1, 0, ANY), "", "A", "ABC");
        };
        return new Search(scenario, rule).run().violation();
    }

    @Test
    void violationIsReportedAsAReadableTrace() {
        assertThat(without(Rule.NEW_SETS_CAN_VOTE, Algorithm.ZAB))
                .startsWith("A wants to lead epoch 1\n")
                .contains("A begins the set ABC\n")
                .endsWith("nobody can lead any more, though all peers are up");
    }
}
