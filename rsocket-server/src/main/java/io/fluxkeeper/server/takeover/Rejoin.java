package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps peers that lost their disks after the take-over from bootstrapping an empty ensemble. Only the first one
 * abstains, which is enough, so that the others can still bootstrap from a backup that is restored there.
 */
final class Rejoin {
    private static final Logger LOG = LoggerFactory.getLogger(Rejoin.class);

    /** The smallest ensemble that has a quorum without one of its peers. */
    private static final int REJOIN_PEERS_MIN = 3;

    /** Marks a data directory that was empty after the take-over, until the peer has joined an ensemble. */
    private static final String REJOINING = "take-over.rejoining";

    private Rejoin() {}

    /** Returns the configuration for a peer that starts empty after the take-over. */
    static ServerConfig begin(ServerConfig config, ConfigText text) throws IOException {
        if (!config.id().equals(config.ensemble().firstKey())) {
            return config;
        }
        if (config.ensemble().size() < REJOIN_PEERS_MIN) {
            throw new IOException("the take-over is complete, so ZooKeeper's data is outdated, but " + config.data()
                    + " is empty; restore a backup, or remove --take-over");
        }
        DiskFiles data = new DiskFiles(config.data());
        Files.write(data.path(REJOINING), new byte[0]);
        data.syncDirectory();
        return abstaining(config, text);
    }

    /** Returns the configuration for a peer that has started before. */
    static ServerConfig resume(ServerConfig config, ConfigText text) throws IOException {
        return isStillRejoining(config) ? abstaining(config, text) : config;
    }

    /** The first start creates a journal, so later ones cannot tell by the files alone that the peer is still empty. */
    private static boolean isStillRejoining(ServerConfig config) throws IOException {
        Path marker = config.data().resolve(REJOINING);
        if (!Files.exists(marker) || config.ensemble().size() < REJOIN_PEERS_MIN) {
            return false;
        }
        if (EnsembleFile.readIfIntact(new DiskFiles(config.data())).members() == null) {
            return true;
        }
        Files.delete(marker);
        return false;
    }

    private static ServerConfig abstaining(ServerConfig config, ConfigText text) {
        LOG.warn(
                "This peer lost its data after the take-over, and needs the other peers. If they do not serve, restore a backup on this peer, or remove --take-over");
        ConfigText founders = new ConfigText();
        founders.set(
                ConfigKey.FOUND,
                config.ensemble().keySet().stream()
                        .filter(peer -> !peer.equals(config.id()))
                        .map(PeerId::toString)
                        .collect(Collectors.joining(",")));
        return ServerConfig.of(text.overlaidBy(founders));
    }
}
