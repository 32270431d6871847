package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/** A single-peer ensemble with both client ports. Closing it also closes the test's clients. */
public final class SinglePeerEnsemble implements AutoCloseable {

    /** Long enough that no session expires on a busy machine. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(60);

    private final FluxkeeperServer server;
    private final @Nullable Path data;
    private final List<FluxkeeperClient> clients = new ArrayList<>();
    private final List<ZooKeeper> zooKeepers = new ArrayList<>();

    /** Uses a temporary directory. The tests of a class can share this peer, each below a path of its own. */
    public SinglePeerEnsemble() {
        this(null);
    }

    public SinglePeerEnsemble(@Nullable Path data) {
        this(data, UnaryOperator.identity());
    }

    /** @param more additional server settings */
    SinglePeerEnsemble(@Nullable Path data, UnaryOperator<FluxkeeperServer.Builder> more) {
        this.data = data;
        FluxkeeperServer.Builder builder = FluxkeeperServer.builder().set(ConfigKey.ZOOKEEPER_PORT, "0");
        server = more.apply(data == null ? builder : builder.dataDirectory(data))
                .start()
                .block(SOON);
        server.ready().block(SOON);
    }

    public FluxkeeperServer server() {
        return server;
    }

    /** Returns the address in command-line format. */
    String address() {
        return server.clientAddress().toString();
    }

    String zooKeeperAddress() {
        return server.zooKeeperAddress().orElseThrow().toString();
    }

    FluxkeeperClient client() {
        return client(UnaryOperator.identity());
    }

    FluxkeeperClient client(String scheme, String proof) {
        return client(options -> options.authenticate(scheme, proof));
    }

    FluxkeeperClient client(UnaryOperator<FluxkeeperClientBuilder> options) {
        FluxkeeperClient client = options.apply(FluxkeeperClient.builder()
                        .addresses(address())
                        .sessionTimeout(SESSION_TIMEOUT)
                        .singleSession())
                .connect()
                .block(SOON);
        clients.add(client);
        return client;
    }

    /** Returns a client that replaces its expired sessions, as recipes need. */
    public FluxkeeperClient lastingClient() {
        return lastingClient(UnaryOperator.identity());
    }

    public FluxkeeperClient lastingClient(Duration sessionTimeout) {
        return lastingClient(options -> options.sessionTimeout(sessionTimeout));
    }

    public FluxkeeperClient lastingClient(UnaryOperator<FluxkeeperClientBuilder> more) {
        return client(options ->
                more.apply(options.sessionTimeout(Duration.ofSeconds(10))).lasting());
    }

    public List<String> children(String path) {
        return clients.get(0)
                .at(path)
                .freshness(Freshness.linearizable())
                .childNames()
                .collectList()
                .block(SOON);
    }

    /** Polls, because lock nodes are deleted asynchronously. */
    public void expectNothingLeftAt(String path) {
        await().atMost(SOON).untilAsserted(() -> assertThat(children(path)).isEmpty());
    }

    /** Returns an operator's client, which bypasses ACLs. */
    public FluxkeeperClient operator() throws IOException {
        return client("super", Files.readString(data.resolve("operator.token")).strip());
    }

    ZooKeeper zooKeeper(Watcher watcher) throws IOException {
        ZooKeeper zooKeeper = new ZooKeeper(zooKeeperAddress(), (int) SESSION_TIMEOUT.toMillis(), watcher);
        zooKeepers.add(zooKeeper);
        return zooKeeper;
    }

    /** Waits until the client's watchers have received all earlier events. Relies on callbacks running after them. */
    static void awaitEvents(ZooKeeper zooKeeper) throws InterruptedException {
        CountDownLatch behind = new CountDownLatch(1);
        zooKeeper.sync("/", (code, path, context) -> behind.countDown(), null);
        assertThat(behind.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NO_AUTH));
    }

    @Override
    public void close() {
        clients.forEach(client -> client.close().block(SOON));
        for (ZooKeeper zooKeeper : zooKeepers) {
            assertThatCode(zooKeeper::close).doesNotThrowAnyException();
        }
        server.stop().block(SOON);
    }
}
