package io.fluxkeeper.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.store.VersionedStateFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the decisions that no seed of the simulation reaches. The directory starts without any file. */
class RepairPolicyTest implements RepairPolicy.Peer {
    private static final String SEGMENT = "journal-0000000000000001.log";

    private final FaultyFiles files = new FaultyFiles();
    private final List<String> warnings = new ArrayList<>();
    private final RepairPolicy policy = new RepairPolicy(
            new RepairDirectory(files, new VersionedStateFiles(), new PeerId(1), Algorithm.ZAB, false),
            this,
            new RepairSource(request -> {
                throw new AssertionError("no rows are needed");
            }),
            TreeMap::new,
            warnings::add);

    private boolean serving = true;
    private int restarts;

    @Test
    void deletedFilesCauseOneRestartOnceASecondCheckConfirmsThem() throws IOException {
        files.create(SEGMENT).close();
        check(5);
        assertThat(restarts).isZero();

        check(1);
        assertThat(restarts).isOne();

        check(20);
        assertThat(restarts).isOne();
        assertThat(warnings).singleElement().asString().contains("the state file", "Restarting to recreate");
    }

    @Test
    void aPeerWithoutItsJournalKeepsRunningAndWarnsOnce() {
        check(20);

        assertThat(restarts).isZero();
        assertThat(warnings).singleElement().asString().contains("Keep this peer running");
    }

    @Test
    void aPeerThatDoesNotServeIsNotRestartedForDeletedFiles() throws IOException {
        files.create(SEGMENT).close();
        serving = false;
        check(20);

        assertThat(restarts).isZero();
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            policy.check();
        }
    }

    @Override
    public Membership membership() {
        return Membership.FOUNDED;
    }

    @Override
    public Zxid applied() {
        return Zxid.ZERO;
    }

    @Override
    public boolean hasLeader() {
        return serving;
    }

    @Override
    public boolean isServing() {
        return serving;
    }

    /** Damage alone must not restart a peer that has no other peer to repair it. */
    @Override
    public boolean isStateDamaged() {
        return true;
    }

    @Override
    public void restart(@Nullable RepairResult repaired) {
        restarts++;
    }
}
