package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.windows.WindowsFileSystem;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Whole peers under Windows' rules for files. */
@Tag("long")
class WindowsFilesIT {
    private static final int VALUE_BYTES = 1_000_000;
    /** Enough to fill several journal segments. */
    private static final int WRITES = 60;

    @RegisterExtension
    final WindowsFileSystem windows = new WindowsFileSystem();

    @TempDir
    Path directory;

    private final Map<Integer, FluxkeeperServer> peers = new HashMap<>();
    private List<Integer> ports;

    @BeforeEach
    void allocatePorts() throws IOException {
        ports = FreePorts.allocate(6);
    }

    @AfterEach
    void killPeers() {
        peers.values().forEach(peer -> peer.kill().block(SOON));
        FreePorts.release(ports);
    }

    @Test
    void peersTrimTheirJournalsInstallASnapshotRestartAndCloseAllFiles() throws Exception {
        start(1, 2, 3);
        peers.remove(3).kill().block(SOON);
        Path firstSegment = firstFile(1, "journal-");
        Path outdatedState = firstFile(3, "state-");

        FluxkeeperClient writer = connect(1);
        writer.at("/large").create("").block(SOON);
        for (int i = 1; i <= WRITES; i++) {
            writer.at("/large").set(value(i)).block(SOON);
        }
        writer.close().block(SOON);
        await().until(() -> Files.notExists(firstSegment));
        start(3);
        await().until(() -> Files.notExists(outdatedState));
        stopAll();

        start(1, 2, 3);
        FluxkeeperClient reader = connect(3);
        assertThat(reader.at("/large").text().block(SOON)).isEqualTo(value(WRITES));
        reader.close().block(SOON);
        stopAll();
    }

    private static String value(int number) {
        return number + "x".repeat(VALUE_BYTES);
    }

    private Path firstFile(int id, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("peer-" + id))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private FluxkeeperClient connect(int id) {
        return FluxkeeperClient.builder()
                .addresses(peers.get(id).clientAddress().toString())
                .connect()
                .block(SOON);
    }

    private void stopAll() {
        peers.values().forEach(peer -> peer.stop().block(SOON));
        peers.clear();
        assertThat(windows.openFiles()).isEmpty();
    }

    private void start(int... ids) throws ReflectiveOperationException {
        for (int id : ids) {
            ServerConfig config = ServerConfig.of(new ConfigText()
                    .set(ConfigKey.ID, Integer.toString(id))
                    .set(
                            ConfigKey.ENSEMBLE,
                            "1=127.0.0.1:%d:%d,2=127.0.0.1:%d:%d,3=127.0.0.1:%d:%d".formatted(ports.toArray()))
                    .set(ConfigKey.DATA, directory.resolve("peer-" + id).toString())
                    .set(ConfigKey.HISTORY_ENTRIES_KEPT, "5")
                    .set(ConfigKey.COMMIT_INTERVAL, "100ms")
                    .set(ConfigKey.SCRUB_INTERVAL, "1s")
                    .set(ConfigKey.SHUTDOWN_TIMEOUT, "1s"));
            peers.put(
                    id,
                    FluxkeeperServer.builder().config(onWindows(config)).start().block(SOON));
        }
        peers.values().forEach(peer -> peer.ready().block(SOON));
    }

    /** Copies the record with its paths wrapped, because configuration text can name only the default file system. */
    private ServerConfig onWindows(ServerConfig config) throws ReflectiveOperationException {
        List<Class<?>> types = new ArrayList<>();
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : ServerConfig.class.getRecordComponents()) {
            Object value = component.getAccessor().invoke(config);
            types.add(component.getType());
            values.add(value instanceof Path path ? windows.wrapPath(path) : value);
        }
        return ServerConfig.class.getConstructor(types.toArray(Class<?>[]::new)).newInstance(values.toArray());
    }
}
