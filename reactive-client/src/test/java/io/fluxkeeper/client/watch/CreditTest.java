package io.fluxkeeper.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests how many items a watch requests from the peer. */
class CreditTest {
    @Test
    void withoutDemandThereIsCreditForTheHiddenItemsOnly() {
        Credit credit = new Credit();
        assertThat(credit.replenish(0, 0)).isEqualTo(Credit.HIDDEN_ITEMS);
        assertThat(credit.replenish(0, 0)).isZero();
    }

    @Test
    void bufferedEventReducesTheCreditForHiddenItems() {
        Credit credit = new Credit();
        credit.replenish(0, 0);
        credit.arrived();
        credit.arrived();
        assertThat(credit.replenish(0, Credit.HIDDEN_ITEMS)).isZero();
        assertThat(credit.replenish(5, 0)).isEqualTo(5 + Credit.HIDDEN_ITEMS);
    }

    /** A peer sends a random mix of hidden items and events, while the subscriber requests items at random times. */
    @Test
    void neitherStallsNorOverflowsWhateverArrives() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Credit credit = new Credit();
            long demand = 0;
            int buffered = 0;
            int onTheWay = 0;
            for (int step = 0; step < 500; step++) {
                if (random.nextInt(4) == 0) {
                    demand += random.nextInt(400);
                } else if (onTheWay > 0) {
                    onTheWay--;
                    credit.arrived();
                    buffered += random.nextBoolean() ? 1 : 0;
                }
                long emitted = Math.min(demand, buffered);
                demand -= emitted;
                buffered -= (int) emitted;
                onTheWay += credit.replenish(demand, buffered);
                assertThat(buffered).isLessThanOrEqualTo(Credit.HIDDEN_ITEMS);
                assertThat(onTheWay).isLessThanOrEqualTo(Credit.OUTSTANDING_MAX + Credit.HIDDEN_ITEMS);
                if (demand > 0) {
                    assertThat(onTheWay)
                            .as("seed %s, step %s: a way on", seed, step)
                            .isPositive();
                }
            }
        }
    }
}
