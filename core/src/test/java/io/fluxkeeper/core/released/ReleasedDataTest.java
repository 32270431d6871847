package io.fluxkeeper.core.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.windows.WindowsFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A peer starts on a released version's data and finds the same tree, sessions and digest as that version did. */
@Tag("slow")
class ReleasedDataTest {

    @RegisterExtension
    final WindowsFileSystem windows = new WindowsFileSystem();

    @ParameterizedTest
    @MethodSource({
        "io.fluxkeeper.core.released.ReleasedData#all",
        "io.fluxkeeper.core.released.ReleasedData#withChangedMembers"
    })
    void eachPeerRecoversTheStateWrittenByAReleasedVersion(ReleasedData released, @TempDir Path directory)
            throws IOException {
        released.unpack(directory);
        for (int id = 1; id <= ReleasedData.PEERS; id++) {
            for (String start : new String[] {"first start", "second start"}) {
                PeerId self = new PeerId(id);
                DiskFiles files = new DiskFiles(windows.wrapPath(directory).resolve("data-" + id));
                PeerRecovery.Options options = new PeerRecovery.Options(
                        self, released.consensus(), EnsembleSettings.DEFAULT, false, false, JournalSettings.DEFAULT);
                try (PeerRecovery.Recovered recovered =
                        PeerRecovery.start(files, new MvStateStores(files, self), options)) {
                    assertThat(recovered.log().note()).isEmpty();
                    assertThat(StateText.of(recovered))
                            .as("peer %d, %s", id, start)
                            .isEqualTo(released.peer(id));
                    assertThat(digestOfRowsInMemory(recovered.state()))
                            .as("a state file that is written from memory")
                            .isEqualTo(recovered.state().digest());
                }
            }
        }
    }

    private static long digestOfRowsInMemory(StateMachine state) {
        long digest = 0;
        for (StateSlice.Position from = StateSlice.Position.START; from != null; ) {
            StateSlice slice = state.slice(from, 10);
            for (StateChange row : slice.rows()) {
                if (row.value() == null) {
                    continue; // an undo log without open records has no such row
                }
                BinaryWriter value = new BinaryWriter();
                row.value().writeTo(value);
                digest += StateDigest.hashOf(row.table(), row.table().storedKey(row.key()), value.toByteArray());
            }
            digest += slice.storedBlocks().values().stream()
                    .mapToLong(hash -> hash)
                    .sum();
            from = slice.next();
        }
        return digest;
    }
}
