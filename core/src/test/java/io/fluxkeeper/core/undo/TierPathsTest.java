package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which znodes a dropped block is held against. Its records have the zxids 1, 2 and so on. */
class TierPathsTest {
    private static final List<String> RECORDED = List.of("/app/a", "/app/b/c", "/app/b", "/", "/top", "/app/a");
    private static final List<String> ASKED =
            List.of("/", "/top", "/app", "/app/a", "/app/b", "/app/quiet", "/app/b/c", "/other/quiet");

    @ParameterizedTest
    @CsvSource({
        "BRIEF_VALUES,  '[4, 5, 5, 6, 6, 6, 2, 0]'",
        "MINUTE_VALUES, '[4, 5, 0, 6, 3, 0, 2, 0]'",
        "BRIEF_ZNODES,  '[4, 5, 0, 6, 3, 0, 2, 0]'"
    })
    void onlyBriefValuesCountAgainstTheirSiblings(Tier tier, String horizons) {
        TierPaths paths = new TierPaths(tier, (key, bytes, from, length) -> 0);
        paths.sealed(IntStream.range(0, RECORDED.size())
                .mapToObj(i -> new OpenRecord(new Moment(i + 1, 0), RECORDED.get(i), tier, 0, 1, 0, 0))
                .toList());
        paths.dropped(new Moment(RECORDED.size(), 0));

        Horizons.Limit none = new Horizons.Limit(new Moment(0, 0), null);
        Stream<Long> zxids = ASKED.stream()
                .map(path ->
                        paths.raise(none, Labels.touching(path, 0)).moment().zxid());
        assertThat(zxids.toList()).hasToString(horizons);
    }
}
