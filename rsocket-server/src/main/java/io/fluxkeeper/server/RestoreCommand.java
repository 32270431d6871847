package io.fluxkeeper.server;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.JournalApart;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.server.config.PeerAddress;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;

/** {@code fluxkeeper server restore FILE}: fills the data directory of a peer that does not run from a backup. */
final class RestoreCommand {
    static final String NAME = "restore";

    private static final int CONNECT_MILLIS_MAX = 2_000;

    private final ServerConfig config;

    RestoreCommand(ServerConfig config) {
        this.config = config;
    }

    /**
     * Blocks until everything is on the disk.
     *
     * @return what to tell the operator
     * @throws StartException if it cannot be done, with the reason
     */
    String run(Path file) {
        requireToBeTheOnlyOne();
        SecureRandom random = new SecureRandom();
        Restoration.Options options = new Restoration.Options(
                config.id(),
                config.consensus(),
                random.nextLong() >>> 1 | 1,
                System.currentTimeMillis(),
                random.nextInt());
        try {
            DiskFiles files = new DiskFiles(config.data());
            StateMeta meta = new Restoration(
                            JournalApart.of(files, config.journalDirectory()),
                            new MvStateStores(files, config.id()),
                            options)
                    .run(new BackupFile(file));
            return "restored the state at " + meta.applied() + " into " + config.data() + ": start peer " + config.id()
                    + " now" + (config.isAlone() ? "" : ", and the others with empty data directories");
        } catch (DataDirectoryException refused) {
            throw new StartException(String.valueOf(refused.getMessage()), refused);
        } catch (IOException cannot) {
            throw new StartException(file + " cannot be restored: " + Tools.inWords(cannot), cannot);
        }
    }

    /** A restored peer serves alone until others join it. Two of them, or one beside a running ensemble, would both take writes. */
    private void requireToBeTheOnlyOne() {
        PeerId first = config.ensemble().firstKey();
        if (!config.id().equals(first)) {
            throw new StartException("only the peer with the lowest id is restored, here peer " + first
                    + ": start peer " + config.id() + " with an empty data directory, and it copies the state");
        }
        config.ensemble().forEach((peer, address) -> {
            if (!peer.equals(first) && listens(address)) {
                throw new StartException("peer " + peer + " is running at " + address.forClients()
                        + ". To go back to the backup, stop all peers first. To replace a lost disk, restore nothing:"
                        + " start this peer with an empty data directory");
            }
        });
    }

    private static boolean listens(PeerAddress peer) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(peer.host(), peer.clientPort()), CONNECT_MILLIS_MAX);
            return true;
        } catch (IOException nobody) {
            return false;
        }
    }
}
