package io.fluxkeeper.server.zookeeper.compared;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.zookeeper.server.embedded.ExitHandler;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;

/** A real ZooKeeper server in a separate process, which exits when this process does. */
final class RealZooKeeper implements AutoCloseable {
    private static final String LISTENS = "listens at ";

    private final ChildProcess process;
    private final int port;

    /** @param directory for its data and its log */
    RealZooKeeper(Path directory) throws IOException {
        this(directory, 0);
    }

    /**
     * @param wantedPort the port, or 0 for any free port
     * @param properties additional system properties, each {@code NAME=VALUE}
     */
    RealZooKeeper(Path directory, int wantedPort, String... properties) throws IOException {
        process = Launcher.java(
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dznode.container.checkIntervalMs=" + ComparisonTest.CONTAINER_CHECK_MILLIS,
                        "-Dzookeeper.4lw.commands.whitelist=*",
                        "-Dzookeeper.enforceQuota=true")
                .main(RealZooKeeper.class, directory, wantedPort, String.join("\n", properties))
                .errorsTo(directory.resolve("zookeeper.log"))
                .start();
        try {
            port = Integer.parseInt(
                    process.awaitLine(line -> line.startsWith(LISTENS)).substring(LISTENS.length()));
        } catch (Throwable failed) {
            process.close();
            throw failed;
        }
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        process.close();
    }

    /**
     * The entry point of the child process.
     *
     * @param arguments the directory, port and properties
     */
    public static void main(String[] arguments) throws Exception {
        System.getProperties().load(new StringReader(arguments[2]));
        Properties settings = new Properties();
        settings.setProperty("clientPort", arguments[1]);
        settings.setProperty("clientPortAddress", "127.0.0.1");
        settings.setProperty("admin.enableServer", "false");
        settings.setProperty("maxClientCnxns", "0");
        settings.setProperty("tickTime", "2000"); // as in ZooKeeper's sample configuration
        ZooKeeperServerEmbedded server = ZooKeeperServerEmbedded.builder()
                .baseDir(Path.of(arguments[0]))
                .configuration(settings)
                .exitHandler(ExitHandler.EXIT)
                .build();
        server.start();
        String address = server.getConnectionString();
        System.out.println(LISTENS + address.substring(address.lastIndexOf(':') + 1));
        System.setOut(System.err); // the parent reads no further output
        while (System.in.read() >= 0) {
            // Wait until the parent process exits.
        }
        System.exit(0);
    }
}
