package io.fluxkeeper.core.consensus.transcript;

import io.fluxkeeper.core.consensus.BroadcastCluster;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The algorithm-specific part of a transcript test. */
public interface TranscriptAdapter {
    /**
     * Creates an ensemble that has not started.
     *
     * @param options the algorithm-specific options of {@code ensemble 3 name=value}
     */
    BroadcastCluster ensemble(int peers, Map<String, String> options);

    /**
     * Runs an algorithm-specific command.
     *
     * @return false if the command is unknown
     */
    default boolean command(BroadcastCluster cluster, String name, String[] words) {
        return false;
    }

    /** Formats a message, record or entry; returns null to use the default format of name and components. */
    default @Nullable String text(Object value) {
        return null;
    }
}
