package io.fluxkeeper.server.repair;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.repair.RepairResponder;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.server.loop.StoreTasks;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * A running peer's data directory, as used for repairing this peer and others.
 *
 * @param acceptsLoss whether {@code --accept-loss} applies to this start
 */
public record RepairDirectory(
        FileSystemPort files, StateDirectory states, PeerId self, Algorithm algorithm, boolean acceptsLoss) {

    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);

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

    /** Returns a function that answers repair requests on the store thread. */
    public Function<byte[], Mono<byte[]>> responder(StoreTasks store) {
        RepairResponder responder = new RepairResponder(files, states, self, RepairResponder.PAGE_BYTES);
        return request -> Mono.<byte[]>create(sink -> store.execute((inUse, ignored) -> {
                    try {
                        sink.success(responder.answer(inUse, request));
                    } catch (IOException | MalformedBytesException refused) {
                        sink.error(refused);
                    }
                }))
                .timeout(STORE_TIMEOUT);
    }
}
