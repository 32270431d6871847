package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which znodes a dropped block is held against. Its 256 records have the zxids from 1 on, and go through the znodes in turn. */
class TierPathsTest {
    private static final int RECORDS = 256;

    @ParameterizedTest(name = "{2} znodes {1} in {0} limit the past of {3} to {4}")
    @CsvSource({
        "BRIEF_VALUES,  /job-%d,       128, /job-0,       256",
        "BRIEF_VALUES,  /job-%d,       128, /job-quiet,   256",
        "BRIEF_VALUES,  /job-%d,       128, /config,      0",
        "BRIEF_VALUES,  /job-%d,       127, /job-0,       255",
        "BRIEF_VALUES,  /job-%d,       127, /job-quiet,   0",
        "BRIEF_VALUES,  /%d,           128, /config,      0",
        "BRIEF_VALUES,  /job-%d/state, 128, /job-0/state, 129",
        "BRIEF_VALUES,  /job-%d/state, 128, /job-0/quiet, 0",
        "BRIEF_VALUES,  /job-%d,       1,   /job-0,       256",
        "MINUTE_VALUES, /job-%d,       128, /job-quiet,   0",
        "BRIEF_ZNODES,  /job-%d,       128, /job-quiet,   0"
    })
    void onlyBriefValuesOfManySiblingsShareALabel(Tier tier, String pattern, int znodes, String asked, long horizon) {
        TierPaths paths = new TierPaths(tier, (key, bytes, from, length) -> 0);
        OpenTier open = new OpenTier();
        IntStream.range(0, RECORDS)
                .mapToObj(i -> new OpenRecord(new Moment(i + 1, 0), pattern.formatted(i % znodes), tier, 0, 1, 0, 0))
                .forEach(open::add);
        paths.sealed(open.majority());
        paths.dropped(new Moment(RECORDS, 0));

        Horizons.Limit none = new Horizons.Limit(new Moment(0, 0), null);
        assertThat(paths.raise(none, Labels.touching(asked, 0)).moment().zxid()).isEqualTo(horizon);
    }
}
