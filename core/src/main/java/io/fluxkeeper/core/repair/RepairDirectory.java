package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.store.StateDirectory;
import java.io.IOException;
import java.util.Set;

/**
 * A running peer's data directory, as used for repairing this peer and others.
 *
 * @param acceptsLoss whether {@code --accept-loss} applies to this start
 */
public record RepairDirectory(
        FileSystemPort files, StateDirectory states, PeerId self, Algorithm algorithm, boolean acceptsLoss) {

    /**
     * Returns the voters of the ensemble. Returns an empty set if they are unknown, or if this peer alone is a quorum:
     * no other peer then holds the data that a repair would need.
     */
    public Set<PeerId> votersIfReplicated() {
        try {
            JointConfig members = EnsembleFile.read(files).members();
            return members == null || members.quorum().isReachedWhere(self::equals)
                    ? Set.of()
                    : members.quorum().voters();
        } catch (IOException | EnsembleFile.Damaged unknown) {
            return Set.of();
        }
    }
}
