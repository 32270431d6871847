package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.zookeeper.sasl.SaslService;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What this port knows of its peer.
 *
 * @param alone whether it is the only one of its ensemble
 * @param words the four-letter words that are answered
 * @param sasl judges clients' proofs; null to refuse whoever wants to prove its name by SASL
 */
public record ZooKeeperSettings(
        PeerId peer,
        boolean alone,
        Path dataDirectory,
        int requestBytesMax,
        List<String> words,
        @Nullable SaslService sasl) {}
