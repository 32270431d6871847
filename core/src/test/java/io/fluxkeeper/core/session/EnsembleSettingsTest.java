package io.fluxkeeper.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.SemanticsVersion;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnsembleSettingsTest {
    private static final EnsembleSettings FOUNDING = EnsembleSettings.DEFAULT;

    /**
     * These must match the first release, because a peer that replays a journal from the beginning starts with them.
     */
    @Test
    void bootstrapSettingsMatchTheFirstRelease() {
        assertThat(FOUNDING.byName())
                .isEqualTo(Map.of(
                        "semanticsVersion", 1L,
                        "sessionTimeoutMillisMin", 1_000L,
                        "sessionTimeoutMillisMax", 60_000L,
                        "sessionsMax", 100_000L,
                        "windowWritesMax", 1_024L,
                        "replyTableBytesMax", 4_194_304L,
                        "ephemeralsMax", 10_000L,
                        "endedSessionsMax", 64L,
                        "changeLogCountMax", 500_000L,
                        "changeLogBytesMax", 134_217_728L));
    }

    @Test
    void changingSomeSettingsLeavesTheOthersUnchanged() {
        EnsembleSettings changed = FOUNDING.with(changes("ephemeralsMax", 7, "sessionTimeoutMillisMax", 90_000));

        assertThat(changed.ephemeralsMax()).isEqualTo(7);
        assertThat(changed.negotiatedTimeoutMillis(1_000_000)).isEqualTo(90_000);
        assertThat(changed.with(changes("ephemeralsMax", 10_000, "sessionTimeoutMillisMax", 60_000)))
                .isEqualTo(FOUNDING);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ephemeralsMax | -1 | ephemeralsMax is 0 to 100000, not -1",
                "ephemeralsMax | 100001 | ephemeralsMax is 0 to 100000, not 100001",
                "sessionTimeoutMillisMin | 61000"
                        + "| sessionTimeoutMillisMax (60000) cannot be less than sessionTimeoutMillisMin (61000)",
                "changeLogCountMax | 5 | changeLogCountMax cannot be changed",
                "lastTimeMillis | 5 | there is no setting lastTimeMillis; there are [changeLogBytesMax,"
                        + " changeLogCountMax, endedSessionsMax, ephemeralsMax, replyTableBytesMax, semanticsVersion,"
                        + " sessionTimeoutMillisMax, sessionTimeoutMillisMin, sessionsMax, windowWritesMax]",
                "semanticsVersion | 0 | the semantics version is 1 and cannot go back to 0"
            })
    void invalidSettingIsRejectedWithTheAllowedValues(String name, long value, String message) {
        assertThatThrownBy(() -> FOUNDING.with(changes(name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    @Test
    void eachVersionHasItsOwnSettings() {
        EnsembleSettings newest = FOUNDING.with(changes("semanticsVersion", SemanticsVersion.known()));

        assertThat(newest.byName().keySet())
                .containsExactlyElementsOf(SettingDefinition.of(SemanticsVersion.known()).stream()
                        .map(SettingDefinition::name)
                        .toList());
        assertThat(EnsembleSettings.ofNames(newest.byName())).isEqualTo(newest);
        TreeMap<String, Long> more = new TreeMap<>(newest.byName());
        more.put("later", 1L);
        assertThatThrownBy(() -> EnsembleSettings.ofNames(more)).hasMessageContaining("later");
    }

    private static TreeMap<String, Long> changes(String name, long value) {
        return new TreeMap<>(Map.of(name, value));
    }

    private static TreeMap<String, Long> changes(String name, long value, String other, long otherValue) {
        return new TreeMap<>(Map.of(name, value, other, otherValue));
    }

    @Test
    void boundsForZooKeeperClientsSurviveAnUpgradeAndFollowTheGeneralOnes() {
        EnsembleSettings upgraded = FOUNDING.with(changes("semanticsVersion", 6, "sessionTimeoutMillisMax", 90_000))
                .with(changes("semanticsVersion", 7));
        assertThat(upgraded.byName())
                .containsEntry("zooKeeperTimeoutMillisMin", 4_000L)
                .containsEntry("zooKeeperTimeoutMillisMax", 90_000L);
        assertThat(upgraded.with(changes("sessionTimeoutMillisMin", 1_000)).zooKeeperTimeoutMillisMin())
                .isEqualTo(1_000);
        assertThatThrownBy(() -> upgraded.with(changes("zooKeeperTimeoutMillisMax", 100_000)))
                .hasMessageContaining("1000 to 90000");
    }
}
