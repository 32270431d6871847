package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Identity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** One {@link ReconfigurableClient} for each kind of client. */
final class ReconfigurableClients {
    private static final int SESSION_MILLIS = 30_000;

    private ReconfigurableClients() {}

    /** The Java client, with several writes in flight. It keeps its session unless the connection type changes. */
    static final class Native extends ReconfigurableClient {
        private static final int UNDER_WAY = 8;

        private final String[] addresses;
        private final List<SessionState> states = new CopyOnWriteArrayList<>();
        private volatile @Nullable FluxkeeperClient client;

        Native(String name, String... addresses) {
            super(name);
            this.addresses = addresses;
        }

        @Override
        void connect(@Nullable TlsFilesOfUser tls) {
            FluxkeeperClientBuilder builder = FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(addresses)
                    .sessionTimeout(Duration.ofMillis(SESSION_MILLIS))
                    .requestTimeout(SOON);
            if (tls != null && tls.token() != null) {
                builder.tokenFile(tls.token());
            } else if (tls != null) {
                builder.tls(tls.ca()).certificate(tls.own(), tls.own());
            }
            FluxkeeperClient connected = builder.connect().block(SOON);
            connected.sessionStates().subscribe(states::add);
            client = connected;
        }

        @Override
        void create() {
            client.raw().create(path, bytes(0)).block(SOON);
        }

        @Override
        int write(int version) {
            return Flux.range(version, UNDER_WAY)
                    .flatMapSequential(from -> client.raw().set(path, bytes(from + 1), from, false), UNDER_WAY)
                    .map(ServerReply.DataSet::stat)
                    .blockLast(SOON)
                    .version();
        }

        /** Returns the identities that the peers see on the current connection. */
        List<Identity> who() {
            return client.whoAmI().block(SOON);
        }

        @Override
        void disconnect() {
            client.close().block(SOON);
            assertThat(states).doesNotHaveAnyElementsOfTypes(SessionState.Expired.class);
        }
    }

    /**
     * ZooKeeper's client. After each connection loss, it reads the znode to learn the outcome of the in-flight write.
     */
    static final class OfZooKeeper extends ReconfigurableClient {
        private final String addresses;
        private @Nullable ZooKeeper client;

        OfZooKeeper(String name, List<Integer> ports) {
            super(name);
            List<String> all = new ArrayList<>();
            ports.forEach(port -> all.add("127.0.0.1:" + port));
            addresses = String.join(",", all);
        }

        @Override
        void connect(@Nullable TlsFilesOfUser tls) throws Exception {
            ZKClientConfig config = new ZKClientConfig();
            if (tls != null) {
                config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
                config.setProperty(
                        ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
                config.setProperty("zookeeper.ssl.trustStore.location", tls.ca().toString());
                if (tls.own() != null) {
                    config.setProperty(
                            "zookeeper.ssl.keyStore.location", tls.own().toString());
                }
            }
            client = new ZooKeeper(addresses, SESSION_MILLIS, event -> {}, config);
            if (tls != null && tls.token() != null) {
                client.addAuthInfo("user", Files.readAllBytes(tls.token()));
            }
        }

        @Override
        void create() throws Exception {
            for (boolean done = false; !done; ) {
                try {
                    client.create(path, bytes(0), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                    done = true;
                } catch (KeeperException.ConnectionLossException lost) {
                    done = client.exists(path, false) != null;
                }
            }
        }

        @Override
        int write(int version) throws Exception {
            boolean perhapsDone = false;
            while (true) {
                try {
                    return perhapsDone && versionNow() == version + 1
                            ? version + 1
                            : client.setData(path, bytes(version + 1), version).getVersion();
                } catch (KeeperException.ConnectionLossException lost) {
                    perhapsDone = true;
                }
            }
        }

        private int versionNow() throws Exception {
            Stat stat = client.exists(path, false);
            return stat.getVersion();
        }

        @Override
        void disconnect() throws Exception {
            client.close();
        }
    }

    /** Runs a new command for each write, as a script would. */
    static final class CommandLine extends ReconfigurableClient {
        private final List<String> options;
        private final List<String> ofTls = new ArrayList<>();

        CommandLine(String name, String... addresses) {
            super(name);
            options = List.of("-c", String.join(",", addresses), "--timeout", "60s");
        }

        @Override
        void connect(@Nullable TlsFilesOfUser tls) {
            ofTls.clear();
            if (tls != null && tls.token() != null) {
                ofTls.addAll(List.of("--token-file", tls.token().toString()));
            } else if (tls != null) {
                ofTls.addAll(
                        List.of("--ca", tls.ca().toString(), "--cert", tls.own().toString()));
            }
        }

        @Override
        void create() {
            run("create", path, "0");
        }

        @Override
        int write(int version) {
            run("set", "--version", Integer.toString(version), path, Integer.toString(version + 1));
            return version + 1;
        }

        private void run(String... command) {
            List<String> all = new ArrayList<>(options);
            all.addAll(ofTls);
            all.addAll(List.of(command));
            ByteArrayOutputStream said = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
            int code = Cli.run(
                    all.toArray(String[]::new), new ByteArrayInputStream(new byte[0]), out, out, new AtomicBoolean());
            assertThat(code).as("%s: %s", all, said).isZero();
        }

        @Override
        void disconnect() {}
    }
}
