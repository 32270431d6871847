package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.operator.CommandLines;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/**
 * One command undoes a recursive delete of old, protected znodes, however busy the ensemble has been since. With
 * {@code -Dundo.locks=N}, the ensemble has its default settings. Otherwise a small undo log makes fewer locks overflow it.
 */
@Tag("slow")
class UndoAccidentTest {
    private static final boolean DEFAULT_SETTINGS = Integer.getInteger("undo.locks") != null;
    private static final int LOCKS = Integer.getInteger("undo.locks", 100_000);
    private static final int ZNODES = 10_000;
    private static final int BATCH = 1_000;
    private static final int LOCK_BATCH = 500;

    /** Enough batches to exceed {@code changeLogCountMax}. */
    private static final int TURNOVER_BATCHES = 520;

    private static final String ANNA = "anna:secret";

    @Test
    void oneCommandBringsBackTenThousandProtectedZnodes(@TempDir Path data) {
        try (SinglePeerEnsemble peer = new SinglePeerEnsemble(data)) {
            CommandLines cli = new CommandLines(peer.address());
            if (!DEFAULT_SETTINGS) {
                assertThat(cli.run("settings", "undoBytesMax=" + (8 << 20)).code())
                        .isZero();
            }
            FluxkeeperClient anna = peer.client("digest", ANNA);
            FluxkeeperClient others = peer.client();
            anna.raw().create(CreateSpec.of("/config").acl(aclOf(0))).block(SOON);
            Zxid written = inBatches(
                    anna,
                    ZNODES,
                    i -> new Operation.Create(
                            "/config/" + i, ZnodeData.text("value " + i), CreateMode.PERSISTENT, aclOf(i)));
            List<String> original = read(anna);

            turnOverChangeLog(others);
            assertThat(anna.at("/config/0").history().block(SOON).keptFrom()).isGreaterThan(written);
            Zxid good = others.lastSeen();
            assertThat(cli.run("--auth", ANNA, "delete", "-r", "/config").out()).startsWith("10001 znodes deleted");
            Zxid firstLock = lockAndUnlock(others, 0);
            for (int first = LOCK_BATCH; first < LOCKS; first += LOCK_BATCH) {
                lockAndUnlock(others, first);
            }
            if (!DEFAULT_SETTINGS) {
                assertThat(others.pastReach("/locks").block(SOON).zxid()).isGreaterThan(firstLock);
            }

            CommandLines.Run revert = cli.run("--auth", ANNA, "revert", "/config", "--to", good.toString(), "--yes");

            assertThat(revert.code()).as(revert.err()).isZero();
            assertThat(read(anna)).hasSize(ZNODES).isEqualTo(original);
            SinglePeerEnsemble.assertDenied(() -> others.raw().get("/config").block(SOON));
            SinglePeerEnsemble.assertDenied(() -> others.raw().get("/config/7").block(SOON));
        }
    }

    private static List<Acl> aclOf(int znode) {
        return List.of(
                new Acl(Acl.ALL, new Identity("auth", "")),
                new Acl(Acl.READ, new Identity("ip", "10.0.0." + znode % 100)));
    }

    private static Zxid inBatches(FluxkeeperClient client, int count, Function<Integer, Operation> operation) {
        return Flux.range(0, count)
                .map(operation)
                .buffer(BATCH)
                .concatMap(client.raw()::multi)
                .blockLast(SOON.multipliedBy(5))
                .zxid();
    }

    private static void turnOverChangeLog(FluxkeeperClient client) {
        client.raw().create("/busy", null).block(SOON);
        inBatches(client, BATCH, i -> new Operation.Create("/busy/" + i, null, CreateMode.PERSISTENT, null));
        inBatches(
                client,
                TURNOVER_BATCHES * BATCH,
                i -> new Operation.SetData(ZnodePath.of("/busy/" + i % BATCH), null, Operation.ANY_VERSION));
    }

    /** Returns the zxid at which the locks were taken. Each gets two contenders, because one alone leaves no past. */
    private static Zxid lockAndUnlock(FluxkeeperClient client, int first) {
        List<ZnodePath> paths = IntStream.range(first, first + LOCK_BATCH)
                .mapToObj(i -> ZnodePath.of("/locks/order-" + i))
                .toList();
        Function<ZnodePath, Operation> lock = path -> new RecipeOperation.Lock(path, LockKind.EXCLUSIVE, 1, 1, null);
        Zxid holder = atEach(client, paths, lock);
        Zxid waiter = atEach(client, paths, lock);
        atEach(client, paths, path -> new RecipeOperation.Unlock(path, holder));
        atEach(client, paths, path -> new RecipeOperation.Unlock(path, waiter));
        return holder;
    }

    private static Zxid atEach(FluxkeeperClient client, List<ZnodePath> paths, Function<ZnodePath, Operation> write) {
        return client.raw()
                .multi(paths.stream().map(write).toList())
                .block(SOON)
                .zxid();
    }

    /** Reads the name, data and ACL of every znode. */
    private static List<String> read(FluxkeeperClient client) {
        return client.raw()
                .list(ChildrenSpec.of("/config"), true)
                .flatMapSequential(child -> client.raw()
                        .acl("/config/" + child.name())
                        .map(access -> child.name() + " " + child.text() + " " + access.acl()))
                .collectList()
                .block(SOON);
    }
}
