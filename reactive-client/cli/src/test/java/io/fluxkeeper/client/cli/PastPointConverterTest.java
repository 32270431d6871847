package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PointInTime;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.TypeConversionException;

class PastPointConverterTest {
    private final PastPointConverter converter =
            new PastPointConverter(Clock.fixed(Instant.parse("2026-01-31T15:00:00Z"), ZoneId.of("Europe/Berlin")));

    @ParameterizedTest
    @CsvSource({
        "4:170, 4:170",
        "1:30, 1:30",
        "14:5, 14:5",
        "1:030, 1:30",
        "0x400000000aA, 4:170",
        "0x1000000001e, 1:30",
        "1w, 2026-01-24T15:00:00Z",
        "2 weeks ago, 2026-01-17T15:00:00Z",
        "yesterday 23:50, 2026-01-30T22:50:00Z",
        "Yesterday 23:50 utc, 2026-01-30T23:50:00Z",
        "yesterday 23:50+10:00, 2026-01-31T13:50:00Z",
        "today 1:30, 2026-01-31T00:30:00Z",
        "14:05 UTC, 2026-01-31T14:05:00Z",
        "2026-01-31 14:05:09 UTC, 2026-01-31T14:05:09Z",
        "2026-01-31 UTC, 2026-01-31T00:00:00Z",
        "15393162788894, 15393162788894",
        "1099511627793, 1:17",
        "90s, 2026-01-31T14:58:30Z",
        "1h30m ago, 2026-01-31T13:30:00Z",
        "10 minutes ago, 2026-01-31T14:50:00Z",
        "1d, 2026-01-30T15:00:00Z",
        "999999999d, 1970-01-01T00:00:00Z",
        "2026-01-31T13:05:00.123Z, 2026-01-31T13:05:00.123Z",
        "2026-01-31T14:05+02:00, 2026-01-31T12:05:00Z",
        "2026-01-31 14:05, 2026-01-31T13:05:00Z",
        "2026-01-31T14:05:09, 2026-01-31T13:05:09Z",
        "9:05:00, 2026-01-31T08:05:00Z",
        "2026-01-31, 2026-01-30T23:00:00Z"
    })
    void readsEveryFormAndWhatItPrints(String typed, String printed) {
        assertThat(PastPoint.text(converter.convert(typed).point())).isEqualTo(printed);
        assertThat(converter.convert(printed).point())
                .isEqualTo(converter.convert(typed).point());
    }

    @ParameterizedTest
    @CsvSource({
        "16:30:00, in the future",
        "2027-01-01, in the future",
        "10, 10m",
        "0xg, a zxid must",
        "0xffffffffffffffff, too large",
        "1M, must be an age",
        "yesterday, yesterday 23:50",
        "14:05 CET, must be an age",
        "14:30, or 15393162788894 for the zxid",
        "9:05, give 9:05:00 for the time",
        "01:30, give 01:30:00",
        "1769864700, give 2026-01-31T13:05:00Z",
        "1769864700000, give 2026-01-31T13:05:00Z",
        "99999999999999999999, a zxid must",
        "10 ago, must be an age",
        "2 months, must be an age",
        "-10m, must be an age",
        "2026-02-30, must be an age",
        "25:00:00, must be an age",
        "'', must be an age"
    })
    void saysWhatIsAllowed(String typed, String message) {
        assertThatThrownBy(() -> converter.convert(typed))
                .isInstanceOf(TypeConversionException.class)
                .hasMessageContaining(message);
    }

    @Test
    void getStillTakesSmallZxids() {
        assertThat(new PastPointConverter.AnyZxid().convert("10").point()).isEqualTo(PointInTime.of(new Zxid(10)));
        assertThat(new PastPointConverter.AnyZxid().convert("4:17").point()).isEqualTo(PointInTime.of(Zxid.of(4, 17)));
        assertThat(new PastPointConverter.AnyZxid().convert("1798742003603").point())
                .isEqualTo(PointInTime.of(new Zxid(1_798_742_003_603L)));
    }

    @ParameterizedTest
    @CsvSource({"13:31, false", "13:29, true", "01:00, true"})
    void anEarlyZxidMayBeATimeOnlyIfThePastHasThatTime(String pastBegins, boolean likely) {
        PastReach reach = new PastReach(
                Zxid.of(1, 1),
                Instant.parse("2026-01-31T" + pastBegins + ":00Z").toEpochMilli(),
                null);

        assertThat(MistakenTime.includesTime(
                        reach,
                        Zxid.of(1, 30),
                        Instant.parse("2026-02-01T01:00:00Z").atZone(ZoneOffset.UTC)))
                .isEqualTo(likely);
    }
}
