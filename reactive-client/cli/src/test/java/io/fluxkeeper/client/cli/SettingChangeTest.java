package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.protocol.ServerReply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingChangeTest {
    @Test
    void claimsNoErasureIfThePeerDoesNotReportItsUsage() {
        ServerReply.SettingValue current = new ServerReply.SettingValue("undoBytesMax", 0, 0L, Long.MAX_VALUE);

        assertThat(SettingChange.parse("undoBytesMax=1073741824").lossOfPast(current, null))
                .contains("may permanently erase", "does not report");
    }

    @ParameterizedTest
    @CsvSource({
        "undoMillis=14d, 1209600000",
        "undoMillis=2w, 1209600000",
        "undoMillis=0s, 0",
        "sessionTimeoutMillisMax=1m30s, 90000",
        "undoBytesMax=1.5GiB, 1610612736",
        "undoBytesMax=500MB, 500000000",
        "undoBytesMax=512Mi, 536870912",
        "replyBytesTotalMax=8m, 8388608",
        "sessionsMax=7, 7"
    })
    void readsTheUnitThatFitsTheName(String text, long value) {
        assertThat(SettingChange.parse(text).value()).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({
        "undoMillis=1M, a duration must",
        "undoMillis=1mb, a duration must",
        "undoMillis=, a duration must",
        "undoBytesMax=14d, a size must",
        "sessionsMax=1k, NAME=NUMBER",
        "=1, NAME=NUMBER"
    })
    void rejectsOtherUnits(String text, String message) {
        assertThatThrownBy(() -> SettingChange.parse(text)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "14, true",
        "3600, true",
        "604800, true",
        "2592000, true",
        "0, false",
        "5000, false",
        "86400000, false",
        "14ms, false"
    })
    void noticesAForgottenUnit(String value, boolean forgotten) {
        assertThat(SettingChange.parse("undoMillis=" + value).mayLackUnit()).isEqualTo(forgotten);
    }
}
