package io.fluxkeeper.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.replica.session.SessionKeys;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ZooKeeperSessionsTest {
    private static final long ID = 0x0100_01d0_bb18_0007L;

    private static byte[] passwordOf(long id) {
        byte[] password = new byte[16];
        new Random(id ^ 0xB3415C00L).nextBytes(password);
        return password;
    }

    @Test
    void everyServersIdsAndPasswordsAreKept() {
        for (long server = 0; server <= 255; server++) {
            long id = server << 56 | 0x3d_ffff_ffff_0001L;
            SessionId stored = ZooKeeperSessions.fromWire(id);
            assertThat(ZooKeeperSessions.toWire(stored)).isEqualTo(id);
            long usual = server << 56 | 0x01d0_bb18_0007L;
            assertThat(ZooKeeperSessions.canKeep(usual)).isTrue();
            assertThat(ZooKeeperSessions.keyFor(ZooKeeperSessions.fromWire(usual), passwordOf(usual)))
                    .isNotNull();
            assertThat(ZooKeeperSessions.keyFor(stored, passwordOf(usual))).isNull();
        }
        assertThat(ZooKeeperSessions.canKeep(0x80c0_0000_0000_0001L)).isFalse();
    }

    @Test
    void aDerivedPasswordOpensOnlyATakenOverSessionAndNotAtTheNativePort() {
        Session taken = ZooKeeperSessions.takenOver(ID, 10_000);
        byte[] key = ZooKeeperSessions.keyFor(taken.id(), passwordOf(ID));
        assertThat(taken.hasPassword(key)).isTrue();
        for (byte[] password : List.of(passwordOf(ID), key)) {
            assertThat(taken.hasPassword(SessionKeys.keysForAttach(password, List.of())))
                    .isFalse();
        }
        Session ordinary = new SessionTable(EnsembleSettings.DEFAULT)
                .opened(new Zxid(ID), 10_000, SessionKeys.keyForOpen(new byte[16], List.of()));
        assertThat(ordinary.hasPassword(key)).isFalse();
    }

    @Test
    void aNewSessionNeverGetsTheIdOfATakenOverOne() {
        SessionTable table = new SessionTable(EnsembleSettings.DEFAULT);
        table.restore(ZooKeeperSessions.takenOver(ID, 10_000), 0);
        assertThat(table.checkOpen(new Zxid(ID)).code()).isEqualTo(ErrorCode.TOO_BUSY);
        assertThat(table.checkOpen(new Zxid(ID + 1))).isNull();
    }
}
