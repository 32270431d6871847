package io.fluxkeeper.samples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.samples.benchmark.LoadConnection.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class LargeTreeTest {
    @Test
    void aMultiOfReplacementsLeavesTheTreeComplete() {
        LargeTree tree = new LargeTree(20);
        Set<String> leaves = new HashSet<>(tree.leaves().collectList().block());

        List<Write> writes = tree.replacements(new SplittableRandom(Keys.SEED), new byte[0]);

        assertThat(writes)
                .hasSize(100)
                .allMatch(write ->
                        write.kind() == Write.Kind.DELETE ? leaves.remove(write.path()) : leaves.add(write.path()));
        assertThat(leaves).hasSize(20);
    }

    @Test
    void aMultiCountsAsAllItsOperations() {
        Load load = new Load(Options.parse("--workload", "multi").operationsPerRequest());
        var requests = List.of(Mono.empty(), Mono.empty(), Mono.never()).iterator();
        load.connection(List.of(requests::next));

        load.start();

        assertThat(load.drainInto(new Histogram(3)))
                .isEqualTo(2L
                        * new LargeTree(1)
                                .sets(new SplittableRandom(), new byte[0])
                                .size());
    }

    @Test
    void largePlanCreatesItsTreeOnce() {
        List<Options> stages = Plan.stages(Options.parse("--plan", "large.plan"));

        assertThat(stages)
                .map(ComparisonTable::label)
                .containsExactly(
                        "list, 100, 3 / 12, 1,000 znodes",
                        "list, 100, 3 / 3, 50,000 znodes",
                        "scatter, 100, 12 / 240, 1,000,000 znodes",
                        "multi, 100, 3 / 6, 1,000,000 znodes",
                        "replace, 100, 3 / 6, 1,000,000 znodes");
        assertThat(stages).map(stages.get(2)::sharesTreeWith).containsExactly(false, false, true, true, true);
        assertThat(Options.parse("--workload", "multi", "--keys", "5").sharesTreeWith(stages.get(2)))
                .isFalse();
    }
}
