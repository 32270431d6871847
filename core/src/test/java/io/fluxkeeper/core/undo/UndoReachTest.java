package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.past.UndoReach;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The figures behind the alert, and the record from which peers learn that their files hold purged data. */
class UndoReachTest {
    private static final long HOUR = 60 * UndoHarness.MINUTE;
    private static final int MIB = 1 << 20;

    private UndoHarness peer = new UndoHarness(Rule.RESTORE_POINTS.since(), 0);

    private UndoReach reach() {
        return UndoReach.of(peer.log(), peer.store.state.tree(), false, peer.store.timeMillis);
    }

    private void fill(String top, int mebibytes) {
        for (int i = 0; i < mebibytes; i++) {
            peer.write(new RecipeOperation.Put(ZnodePath.of(top + "/n" + i), new byte[MIB]));
        }
    }

    private void churn(int minutes) {
        for (int i = 0; i < minutes; i++) {
            peer.store.timeMillis += UndoHarness.MINUTE;
            fill("/jobs", 1);
            peer.delete("/jobs/n0");
        }
    }

    @ParameterizedTest
    @CsvSource({"8, 0, false", "8, 16, false", "7, 16, true"})
    void aLogFullOfChurnIsShortenedOnlyAtVersion7(int version, long limit, boolean shortened) {
        peer = new UndoHarness(version, limit * MIB);
        fill("/app", 2);
        churn(181);

        assertThat(reach().bytes()).as("the log is full").isLessThan(150 * MIB);
        assertThat(reach().shortened()).isEqualTo(shortened);
        assertThat(reach().millis() >= 3 * HOUR).isEqualTo(!shortened);
    }

    @ParameterizedTest
    @CsvSource({"7, 2", "8, 13"})
    void theAlertAgreesWithTheWarningBeforeADelete(int version, int mebibytes) {
        peer = new UndoHarness(version, 16 * MIB);
        fill("/app", mebibytes);

        assertThat(peer.log().undoableBytes()).isLessThan((long) mebibytes * MIB);
        assertThat(reach().shortened()).isTrue();
    }

    @Test
    void settingsThatLeaveTooLittleShowBeforeAnAccident() {
        fill("/app", 4);
        peer.set(SettingDefinition.UNDO_BYTES_MAX, 4 * MIB);
        assertThat(reach().shortened()).isTrue();
        peer.set(SettingDefinition.UNDO_BYTES_MAX, 0);
        assertThat(reach().shortened()).isFalse();
        peer.set(SettingDefinition.UNDO_MILLIS, HOUR);
        assertThat(reach().shortened()).isTrue();
        peer.set(SettingDefinition.UNDO_MILLIS, 0);
        assertThat(reach()).isEqualTo(UndoReach.NONE);
    }

    @Test
    void aFullDiskCountsUntilItsLossIsOlderThanThePromise() {
        fill("/app", 8);
        peer.store.timeMillis += 6 * HOUR;
        peer.delete("/app");
        peer.store.apply(new Transaction.ShrinkUndoLog());
        assertThat(reach().shortened()).isTrue();
        assertThat(reach().millis()).isLessThan(UndoHarness.MINUTE);

        peer.store.timeMillis += 30 * HOUR;
        assertThat(reach().shortened()).isFalse();
    }

    @Test
    void aPurgeLowersTheReachWithoutAnAlert() {
        churn(5);
        peer.write(new RecipeOperation.Purge(ZnodePath.of("/jobs")));

        assertThat(reach().millis()).isLessThan(UndoHarness.MINUTE);
        assertThat(reach().shortened()).isFalse();
    }

    @Test
    void raisingTheVersionMakesPeersEraseEarlierPurges() throws IOException {
        peer = new UndoHarness(MIB);
        peer.write(new RecipeOperation.Purge(ZnodePath.of("/leak")));
        assertThat(peer.log().lastPurge()).isEqualTo(Zxid.ZERO);

        peer.set(SemanticsVersion.SETTING, Rule.RESTORE_POINTS.since());
        peer.checkpoint();

        assertThat(peer.store.reloaded().undo().lastPurge()).isEqualTo(peer.store.zxid);
    }
}
