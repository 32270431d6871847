package io.fluxkeeper.server.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateMeta;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In the first hours after its machine has booted, server 255 issues session ids that look like TTLs. */
class Server255Test {
    private static final long SESSION = 0xff00_0012_3456_0001L;
    private static final int CLOSE_SESSION = -11;

    private final ZooKeeperTree tree = new ZooKeeperTree();

    @BeforeEach
    void fill() {
        tree.last = 2;
        tree.sessions.put(SESSION, 30_000);
        tree.put("/lock", ZooKeeperZnode.created(null, null, 1, 0, SESSION));
        tree.put("/ttl", ZooKeeperZnode.created(null, null, 2, 0, ZooKeeperZnode.ownerOfTtl(60_000)));
    }

    @Test
    void aTakeOverKeepsTheOwner() throws IOException {
        StateMachine.Loader loader = StateMachine.loader(EnsembleSettings.DEFAULT);
        StateMeta meta = new ZooKeeperConversion(tree, tree.sessions)
                .read(
                        chunk -> {
                            for (int row = 0; row < chunk.keys().size(); row++) {
                                loader.accept(
                                        chunk.table(),
                                        chunk.keys().get(row),
                                        chunk.values().get(row));
                            }
                        },
                        ZooKeeperConversion.settings(Map.of()));
        StateMachine state = loader.finish(meta);
        assertThat(state.tree().get("/lock").ttlMillis()).isNull();
        assertThat(ZooKeeperSessions.toWire(state.tree().get("/lock").stat().ephemeralOwner()))
                .isEqualTo(SESSION);
        assertThat(state.tree().get("/ttl").ttlMillis()).isEqualTo(60_000);
    }

    @Test
    void anImportLeavesTheZnodeOut() {
        assertThat(new ZooKeeperConversion(tree).ephemerals).isOne();
    }

    @Test
    void anImportAllowsTheLongestTimeoutOfTheSessionsThatItLeavesOut() {
        assertThat(new ZooKeeperConversion(tree).backupSettings().sessionTimeoutMillisMax())
                .isEqualTo(60_000);

        tree.sessions.put(SESSION + 1, 180_000);

        assertThat(new ZooKeeperConversion(tree).backupSettings().sessionTimeoutMillisMax())
                .isEqualTo(180_000);
    }

    @Test
    void theZnodeEndsWithItsSessionEvenIfTheLogListsNoPaths() throws IOException {
        tree.apply(3, 0, SESSION, CLOSE_SESSION, new JuteFileReader(new byte[0]));
        assertThat(tree.znodes).containsKey("/ttl").doesNotContainKey("/lock");
    }
}
