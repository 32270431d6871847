package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected digests are those that release 0.6.0 computes for the same transactions. */
class ReleasedRulesTest {
    private static final int WRITES = 6_000;

    @ParameterizedTest
    @CsvSource({
        "7, 7, 262144, 7805346028051800359",
        "7, 8, 262144, 3849348014735157420",
        "8, 8, 262144, -954001332990869800",
        "8, 8, 0, 7126083860003021416"
    })
    void releasedVersionsKeepTheirDigests(int version, int raisedTo, long bytesMax, long digest) throws IOException {
        UndoHarness peer = new UndoHarness(version, bytesMax);
        Random random = new Random(1);
        SessionId session = peer.store.open();
        long digests = 0;
        for (int i = 0; i < WRITES; i++) {
            ZnodePath path = ZnodePath.of("/app" + random.nextInt(4) + "/n" + random.nextInt(1 + i % 60));
            peer.store.timeMillis += random.nextInt(50) == 0 ? random.nextInt(600_000) : random.nextInt(20);
            Operation write = random.nextInt(5) == 0
                    ? new Operation.Delete(path, -1)
                    : new RecipeOperation.Put(path, new byte[random.nextInt(600)]);
            peer.store.write(session, i + 1, i, write);
            if (i == WRITES / 4) {
                peer.write(new RecipeOperation.Purge(ZnodePath.of("/app1")));
            } else if (i == WRITES / 2) {
                peer.set(SemanticsVersion.SETTING, raisedTo);
            } else if (i == WRITES * 3 / 4) {
                peer.store.apply(new Transaction.ShrinkUndoLog());
            }
            digests = 31 * digests + peer.log().digest();
        }
        peer.checkpoint();

        assertThat(digests).isEqualTo(digest);
    }
}
