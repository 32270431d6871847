package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The packaged peer at {@code -Xmx256m} with all ports open, the znodes that floods target, and a bystander client. */
final class FloodedPeer implements AutoCloseable {
    static final String SMALL = "/flood/small";
    static final String BIG = "/flood/big";
    static final String TARGET = "/flood/target";

    /** Has children whose names nearly fill one reply. */
    static final String WIDE = "/flood/wide";

    /** Has children whose names exceed one reply. */
    static final String TOO_WIDE = "/flood/too-wide";

    /** Has 30 children with long names. */
    static final String LONG_NAMES = "/flood/long-names";

    /** Has one child with a long name. */
    static final String LONG_NAME = "/flood/long-name";

    static final String LONG_ACL = "/flood/long-acl";

    /** Floods have no permission on it. */
    static final String CLOSED = "/flood/closed";

    /** Floods create znodes below it; emptied before the next row. */
    static final String SCRATCH = "/flood/scratch";

    private final List<Integer> ports = TestPorts.take(4);
    private final ServerProcess process;
    private FluxkeeperClient bystander;
    private Lease heldThroughout;

    FloodedPeer(Path directory) {
        Path data = directory.resolve("data");
        String address = "127.0.0.1:" + tcpPort();
        process = ServerProcess.of(
                1,
                address,
                data,
                directory.resolve("peer.log"),
                List.of(
                        "--id",
                        "1",
                        "--data",
                        data.toString(),
                        "--client",
                        address,
                        "--websocket-port",
                        Integer.toString(webSocketPort()),
                        "--zookeeper-port",
                        Integer.toString(zooKeeperPort()),
                        "--admin",
                        "127.0.0.1:" + adminPort()));
        process.withShippedOptions();
        process.classesBy(List.of());
        String jar = System.getProperty("flood.jar");
        if (jar != null) {
            process.runs(List.of("-jar", jar));
        }
        process.withAllCompilers();
    }

    int tcpPort() {
        return ports.get(0);
    }

    int webSocketPort() {
        return ports.get(1);
    }

    int zooKeeperPort() {
        return ports.get(2);
    }

    int adminPort() {
        return ports.get(3);
    }

    String operatorToken() throws IOException {
        return Files.readString(process.data().resolve("operator.token")).strip();
    }

    void runs(PatchedServer program) {
        process.runs(program.command());
    }

    void start() {
        launch();
        bystander = FluxkeeperClient.builder()
                .singleSession()
                .addresses(process.clientAddress)
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        Flux.just(
                        "/flood",
                        SMALL,
                        TARGET,
                        WIDE,
                        TOO_WIDE,
                        LONG_NAMES,
                        LONG_NAME,
                        SCRATCH,
                        "/bystander",
                        "/bystander/lock")
                .concatMap(path -> bystander.raw().create(path, null))
                .blockLast(SOON);
        bystander.raw().create(BIG, new byte[1_000_000]).block(SOON);
        bystander.raw().create("/bystander/short", new byte[100]).block(SOON);
        bystander.raw().create("/bystander/long", new byte[4_000]).block(SOON);
        createChildren(WIDE, 3_000, 300);
        createChildren(TOO_WIDE, 400, 3_000);
        createChildren(LONG_NAMES, 30, 4_000);
        createChildren(LONG_NAME, 1, 4_000);
        List<Acl> acl = new ArrayList<>(List.of(Acl.OPEN));
        IntStream.range(0, 70).forEach(i -> acl.add(new Acl(Acl.READ, new Identity("ip", "127.9.0." + i))));
        bystander.raw().create(CreateSpec.of(LONG_ACL).acl(acl)).block(SOON);
        bystander.raw().create(CreateSpec.of(CLOSED).acl(acl.subList(1, 2))).block(SOON);
        heldThroughout = DistributedLock.of(LockSpec.exclusive("/bystander/held"))
                .acquire(bystander)
                .block(SOON);
    }

    private void launch() {
        process.start();
        await("the peer serves").atMost(SOON).until(() -> {
            assertAlive();
            return process.status().filter(ServerReply.Status::serving).isPresent();
        });
    }

    private void createChildren(String parent, int count, int nameLength) {
        Flux.range(0, count)
                .<Operation>map(i -> new Operation.Create(
                        parent + "/" + i + "n".repeat(nameLength), null, CreateMode.PERSISTENT, null))
                .buffer(200)
                .concatMap(bystander.raw()::multi)
                .blockLast(SOON);
    }

    /**
     * Performs the operations that must always succeed: write, read, acquire and release a lock, and use a held lock.
     *
     * @param path the znode to write, without changing its size
     */
    Mono<Void> bystanderRound(String path) {
        return bystander
                .raw()
                .sync()
                .then(bystander.raw().get(path))
                .flatMap(read -> bystander.raw().set(path, read.data()))
                .thenMany(DistributedLock.of("/bystander/lock")
                        .using(
                                bystander,
                                fence -> fence.run(multi -> multi.set("/bystander/short", new byte[100], -1))))
                .then(heldThroughout.fence().run(multi -> multi.set("/bystander/short", new byte[100], -1)))
                .then();
    }

    /** Removes what the last flood has created. */
    void cleanUp() {
        if (bystander.raw().get(SCRATCH).block(SOON).stat().numChildren() > 0) {
            bystander.raw().deleteSubtree(SCRATCH).blockLast(SOON);
            bystander.raw().create(SCRATCH, null).block(SOON);
        }
    }

    boolean isRunning() {
        return process.isAlive();
    }

    String logTail() {
        String output = process.output();
        return output.substring(Math.max(0, output.length() - 1_500));
    }

    void assertAlive() {
        String output = process.outputSinceStart();
        assertThat(output.lines()
                        .filter(line ->
                                line.contains("OutOf") || line.contains(" ERROR ") || line.contains("exhausted"))
                        .limit(5))
                .as("errors in the peer's log")
                .isEmpty();
        assertThat(process.isAlive()).as("the peer is running").isTrue();
        assertThat(output.length()).as("size of the peer's log").isLessThan(1 << 20);
    }

    /** Kills the peer and restarts it with the same heap size. */
    void restart() {
        process.kill();
        launch();
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            process.kill();
        }
        if (bystander != null) {
            bystander.close().timeout(Duration.ofSeconds(1)).onErrorComplete().block(); // its peer is gone
        }
        TestPorts.giveBack(ports);
    }
}
