package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.zookeeper.sasl.SaslService;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the ZooKeeper port.
 *
 * @param standalone whether this peer is the only one in its ensemble
 * @param words the enabled four-letter words
 * @param sasl authenticates clients by SASL; null to reject SASL attempts
 */
public record ZooKeeperSettings(
        PeerId peer,
        boolean standalone,
        Path dataDirectory,
        Path journalDirectory,
        int requestBytesMax,
        List<String> words,
        @Nullable SaslService sasl) {}
