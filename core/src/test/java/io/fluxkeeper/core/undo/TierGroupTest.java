package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Compares the choice of a block with a search of all prefixes. {@code -Dfluxkeeper.seed=N} replays one seed. */
class TierGroupTest {
    private static final List<Tier> TIERS = List.of(Tier.BRIEF_VALUES, Tier.MINUTE_ZNODES, Tier.UNRANKED);
    private static final List<String> PARENTS = List.of("", "/a", "/a/a", "/ab", "/é", "/" + "x".repeat(123));

    @Test
    void takesTheLongestPrefixOfMoreThanHalfOfTheHeaviestTier() {
        Long replayed = Long.getLong("fluxkeeper.seed");
        (replayed == null ? LongStream.range(0, 2_000) : LongStream.of(replayed)).forEach(seed -> {
            List<OpenRecord> open = randomRecords(new SplittableRandom(seed));
            TierGroup.Chooser tiers = new TierGroup.Chooser();
            open.forEach(tiers::add);
            assertThat(tiers.heaviest())
                    .as("replay with -Dfluxkeeper.seed=%d", seed)
                    .isEqualTo(search(open));
        });
    }

    private static List<OpenRecord> randomRecords(SplittableRandom random) {
        List<OpenRecord> open = new ArrayList<>();
        int parents = 1 + random.nextInt(2);
        int first = random.nextInt(PARENTS.size());
        for (int zxid = 1, count = 1 + random.nextInt(12); zxid <= count; zxid++) {
            String parent = PARENTS.get((first + random.nextInt(parents)) % PARENTS.size());
            String name = Integer.toString(random.nextInt(1 << random.nextInt(5)), 2);
            String path = random.nextInt(20) == 0 ? "/" : parent + "/" + name;
            Tier tier = TIERS.get(random.nextInt(TIERS.size()));
            open.add(new OpenRecord(new Moment(zxid, 0), path, tier, 0, 1 + random.nextInt(3), random.nextInt(2), 0));
        }
        return open;
    }

    private static TierGroup search(List<OpenRecord> open) {
        Tier tier = TIERS.stream()
                .max(Comparator.comparingLong(each -> weightOf(startingWith("" + each.code, open))))
                .orElseThrow();
        long total = weightOf(startingWith("" + tier.code, open));
        String longest = "" + tier.code;
        for (OpenRecord record : startingWith(longest, open)) {
            String label = labelOf(record);
            for (int length = longest.length() + 1; length <= label.length(); length++) {
                if (2 * weightOf(startingWith(label.substring(0, length), open)) > total) {
                    longest = label.substring(0, length);
                }
            }
        }
        return new TierGroup(longest, startingWith(longest, open));
    }

    private static String labelOf(OpenRecord record) {
        return record.tier.code + Labels.of(record.path).substring(1);
    }

    private static List<OpenRecord> startingWith(String prefix, List<OpenRecord> open) {
        return open.stream().filter(each -> labelOf(each).startsWith(prefix)).toList();
    }

    private static long weightOf(List<OpenRecord> records) {
        return records.stream().mapToLong(OpenRecord::weight).sum();
    }
}
