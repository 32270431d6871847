package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HorizonsTest {
    /** Peers of different releases must merge the same labels, because the row counts towards the digest. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void theFirstLongestCommonPrefixReplacesItsLabels(long seed) {
        Random random = new Random(seed);
        Horizons horizons = new Horizons((key, bytes, from, length) -> 0, 0, new Moment(1, 0), 0);
        TreeMap<String, Long> expected = new TreeMap<>();
        for (long zxid = 1; zxid <= 3_000; zxid++) {
            String label = Labels.of("/" + random.nextInt(30) + "/" + random.nextInt(200));
            horizons.raise(label, new Moment(zxid, 0), false);
            expected.put(label, zxid);
            if (expected.size() > Horizons.LABELS_MAX) {
                mergeNaively(expected);
            }
            if (zxid % 700 == 0) {
                long expired = zxid - 200;
                horizons.raiseAll(new Moment(expired, 0));
                expected.values().removeIf(horizon -> horizon <= expired);
            }

            List<Map.Entry<String, Long>> actual = new ArrayList<>();
            horizons.forEach((each, moment) -> actual.add(Map.entry(each, moment.zxid())));
            assertThat(actual).isEqualTo(List.copyOf(expected.entrySet()));
        }
    }

    private static void mergeNaively(TreeMap<String, Long> horizons) {
        String prefix = "";
        String previous = "";
        for (String label : horizons.keySet()) {
            int common = Labels.commonLength(previous, label);
            prefix = common > prefix.length() ? label.substring(0, common) : prefix;
            previous = label;
        }
        Map<String, Long> similar = horizons.subMap(prefix, prefix + Character.MAX_VALUE);
        long latest = Collections.max(similar.values());
        similar.clear();
        horizons.put(prefix, latest);
    }
}
