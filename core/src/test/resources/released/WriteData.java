import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.released.Unfinished;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import reactor.core.publisher.Mono;

/**
 * Writes the data of a released version for tests of later ones: the data directories of three of its peers, and what it
 * says itself about them. {@code write-data} builds that version and runs this with its classes, so nothing here is of
 * the version that will be tested. Data that was written once stays as it is, so this need not run with the classes of
 * earlier versions.
 *
 * <p>The peers are restarted once, so that their journals are cut and the state file matters; in the end one is stopped
 * in order and two are killed. Then copies of the directories are opened: each as a peer does at its start
 * ({@code peer-N.txt}), and all together by running peers, for a client ({@code ensemble.txt}).
 */
final class WriteData {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String[] QUEUES = {"/queue/job-", "/очередь/задача-", "/queue/"};
    private static final String OPERATOR = "root:secret";
    private static final String CONFIG = "store: {commitInterval: 700ms}\nhistory: {entriesKept: 0}\n"
            + "limits: {requestBytesMax: 4MiB}\n"
            + "access: {super: 'digest:root:J1scEM42CKaLPP5+ElgpgGsuONg='}\n";

    private final Path jar;
    private final Path cli;
    private final String consensus;
    private final Path work;
    private final Process[] peers = new Process[3];
    private final List<Integer> ports = new ArrayList<>();

    private WriteData(Path jar, Path cli, String consensus, Path work) throws IOException {
        this.jar = jar;
        this.cli = cli;
        this.consensus = consensus;
        this.work = work;
        List<ServerSocket> taken = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            taken.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : taken) {
            ports.add(socket.getLocalPort());
            socket.close();
        }
    }

    /** @param args the server's jar, the command line's jar, the algorithm, a folder for the result */
    public static void main(String[] args) throws Exception {
        Path target = Path.of(args[3]);
        Path work = Files.createTempDirectory("fluxkeeper-data");
        WriteData writing = new WriteData(Path.of(args[0]), Path.of(args[1]), args[2], work);
        try {
            writing.write(work.resolve("data"));
            writing.record(target);
            zip(work.resolve("data"), target.resolve("data.zip"));
            writing.writeMembers(target.resolve("members"));
            System.out.println("written: " + target);
        } finally {
            for (int id = 1; id <= 3; id++) {
                writing.kill(id);
            }
            delete(work);
        }
        System.exit(0); // the client's threads
    }

    // ---- what the peers are given to keep

    private void write(Path data) throws Exception {
        startAll(data);
        FluxkeeperClient first = connect(true);
        await("the semantics version has risen", () -> semanticsVersion(first) == SemanticsVersion.known());
        contents(first);
        Unfinished.leave(first);
        access(first);
        largeValues(first, "/large");
        recipes(first, "/recipes");
        resetBusyValue(first, Unfinished.BUSY.get(0));
        first.admin().changeSettings(Map.of("zooKeeperExistsAcl", 0L)).block(PATIENCE);
        loseSession(first);
        first.close().block(PATIENCE); // an ended session with ephemerals
        for (int id = 1; id <= 3; id++) {
            stop(id);
        }

        List<Path> old = segments(data);
        startAll(data);
        FluxkeeperClient second = connect(true);
        ephemerals(second, "/живые");
        await("the journals are cut", () -> {
            set(second, "/config/clock", Long.toString(System.nanoTime()));
            return old.stream().noneMatch(Files::exists);
        });
        int follower = follower();
        FluxkeeperClient third = connect(true);
        FluxkeeperClient anna = connectUserTo(follower);
        resetBusyValue(third, Unfinished.BUSY.get(1));
        lastWrites(third);
        Unfinished.leaveLast(third);
        stop(follower);
        set(anna, "/anna", "written when her session had moved to another peer");
        set(third, "/config/last", "acknowledged by two");
        for (int id = 1; id <= 3; id++) {
            kill(id);
        }
    }

    private static long semanticsVersion(FluxkeeperClient client) {
        return client.admin().settings().block(PATIENCE).settings().stream()
                .filter(setting -> setting.name().equals(SemanticsVersion.SETTING))
                .mapToLong(ServerReply.SettingValue::value)
                .sum();
    }

    private static void contents(FluxkeeperClient client) {
        client.raw().create("/config", null).block(PATIENCE);
        client.raw().create("/config/clock", text("")).block(PATIENCE);
        client.raw().create("/config/empty", new byte[0]).block(PATIENCE);
        client.raw().create("/config/null", null).block(PATIENCE);
        Random random = new Random(1);
        for (int size : new int[] {1, 100, 700}) {
            byte[] bytes = new byte[size];
            random.nextBytes(bytes);
            client.raw().create("/config/bytes-" + size, bytes).block(PATIENCE);
        }
        client.raw().create("/config/long", text("seventy thousand ".repeat(4_118))).block(PATIENCE);
        client.raw().create("/очередь", text("кириллица")).block(PATIENCE);
        client.raw().create("/設定", text("日本語")).block(PATIENCE);
        client.raw().create("/設定/naïve name with blanks", text("😀")).block(PATIENCE);
        client.raw().create("/queue", null).block(PATIENCE);
        for (int i = 0; i < 12; i++) {
            for (String queue : QUEUES) {
                client.raw().create(queue, text("job " + i), CreateMode.PERSISTENT_SEQUENTIAL)
                        .block(PATIENCE);
            }
        }
        for (String name : client.raw().children("/queue").block(PATIENCE).names().subList(3, 20)) {
            client.raw().delete("/queue/" + name).block(PATIENCE);
        }
        for (int i = 0; i < 5; i++) {
            client.raw().set("/config/bytes-1", text("version " + i), i, false).block(PATIENCE);
        }
        client.raw().multi(List.of(
                        new Operation.Create("/multi", text("a"), CreateMode.PERSISTENT, null),
                        new Operation.Create("/multi/child", null, CreateMode.PERSISTENT, null),
                        new Operation.SetData(ZnodePath.of("/multi"), text("b"), 0)))
                .block(PATIENCE);
        List<Acl> acl = List.of(new Acl(Acl.READ, Identity.ANYONE), new Acl(Acl.ALL, new Identity("digest", "me:x")));
        client.raw().multi(List.of(new Operation.Create("/config/acl", null, CreateMode.PERSISTENT, acl)))
                .block(PATIENCE);
        client.admin().setQuota("/queue", new QuotaLimits(5L, null, 500L, 50_000L)).block(PATIENCE);
        client.raw().create("/живые", null).block(PATIENCE);
        ephemerals(client, "/multi");
    }

    /** Users, lists that name them, and znodes that the ensemble deletes one day. */
    private void access(FluxkeeperClient client) throws Exception {
        client.admin().users().add("anna", "secret").block(PATIENCE);
        client.admin().users().addToken("anna", "backup").block(PATIENCE);
        client.admin().users().add("bert", null).block(PATIENCE);
        client.admin().users().add("carl", "secret").block(PATIENCE);
        client.admin().users().remove("carl").block(PATIENCE);
        List<Acl> annas = List.of(new Acl(Acl.ALL, new Identity("user", "anna")), new Acl(0, Identity.ANYONE));
        FluxkeeperClient anna = connect(true, "user", "anna:secret");
        anna.raw().create(CreateSpec.of("/anna").data(text("hers")).acl(annas)).block(PATIENCE);
        anna.close().block(PATIENCE);
        client.raw().setAcl("/config/empty", annas, 0).block(PATIENCE);
        client.raw().setAcl("/config/empty", null, 1).block(PATIENCE);
        List<Acl> subjects = List.of(
                new Acl(Acl.ALL, new Identity("x509", "CN=ann,O=Example")),
                new Acl(Acl.READ, new Identity("ip", "10.0.0.0/8")),
                new Acl(Acl.READ, new Identity("sasl", "hbase")));
        client.raw().create(CreateSpec.of("/subjects").data(text("theirs")).acl(subjects)).block(PATIENCE);

        client.raw().create(CreateSpec.of("/config/long-lived")
                        .timeToLive(Duration.ofMillis(Operation.Create.TTL_MILLIS_MAX)))
                .block(PATIENCE);
        client.raw().create(CreateSpec.of("/config/brief").timeToLive(Duration.ofMillis(1)))
                .block(PATIENCE);
        await("its time is over", () -> client.raw().exists("/config/brief").block(PATIENCE) == null);
    }

    /** Values that stay in the journal: at the threshold, replaced, deleted, and too long for one message between peers. */
    private static void largeValues(FluxkeeperClient client, String parent) {
        client.raw().create(parent, null).block(PATIENCE);
        for (int size : new int[] {511, 512, 5_000, 2_100_000}) {
            client.raw().create(parent + "/" + size, pattern(size)).block(PATIENCE);
        }
        client.raw().create(parent + "/replaced", pattern(3_000)).block(PATIENCE);
        client.raw().set(parent + "/replaced", pattern(4_000)).block(PATIENCE);
        client.raw().create(parent + "/deleted", pattern(6_000)).block(PATIENCE);
        client.raw().delete(parent + "/deleted").block(PATIENCE);
        client.raw().multi(List.of(
                        new Operation.Create(parent + "/first", pattern(1_000), CreateMode.PERSISTENT, null),
                        new Operation.Create(parent + "/second", pattern(2_000), CreateMode.EPHEMERAL, null)))
                .block(PATIENCE);
    }

    /** Every recipe operation and a claim. A lock and a consumer stay for as long as the session does. */
    private static void recipes(FluxkeeperClient client, String parent) {
        ZnodePath lock = ZnodePath.of(parent + "/lock");
        ZnodePath queue = ZnodePath.of(parent + "/queue");
        Zxid token = client.raw().multi(List.of(
                        new RecipeOperation.Put(ZnodePath.of(parent + "/value"), pattern(700)),
                        new RecipeOperation.Lock(lock, LockKind.EXCLUSIVE, 1, 1, text("released")),
                        new RecipeOperation.Lock(ZnodePath.of(parent + "/permits"), LockKind.PERMIT, 2, 5, pattern(600)),
                        new RecipeOperation.Join(queue, null, false),
                        new RecipeOperation.Join(ZnodePath.of(parent + "/idle"), text("stays"), false),
                        new RecipeOperation.Enqueue(queue, text("\"later\""), 1, RecipeOperation.DELAY_MILLIS_MAX, 9)))
                .block(PATIENCE)
                .zxid();
        ZnodePath holder = lock.child(client.raw().children(lock.value()).block(PATIENCE).names().get(0));
        client.raw().multi(List.of(
                        new RecipeOperation.Held(holder, token),
                        new RecipeOperation.Add(ZnodePath.of(parent + "/counter"), -7L),
                        new RecipeOperation.Unlock(lock, token),
                        new RecipeOperation.Leave(queue, token, List.of())))
                .block(PATIENCE);

        client.raw().multi(List.of(
                        new RecipeOperation.Lock(ZnodePath.of(parent + "/tried"), LockKind.SHARED, 1, 1, null, true),
                        new Operation.Create(parent + "/restored", null, CreateMode.PERSISTENT, null),
                        new RecipeOperation.Versions(ZnodePath.of(parent + "/restored"), 41, 7)))
                .block(PATIENCE);
        inheritedAcls(client, parent + "/guarded");

        // The large element's blob reference moves with a retry, a promotion and a failure.
        SharedQueue<String> work =
                SharedQueue.of(queue.value(), String.class).attempts(2).retryDelay(Duration.ofMillis(1));
        work.put(client, "done").then(work.put(client, "fails ".repeat(200))).block(PATIENCE);
        AtomicInteger starts = new AtomicInteger();
        work.consume(client, 1, element -> starts.incrementAndGet() == 1
                        ? Mono.just(1)
                        : Mono.<Integer>error(new ArithmeticException("failed on purpose")))
                .retry(1)
                .onErrorComplete(ArithmeticException.class)
                .blockLast(PATIENCE);
    }

    /** A later version that derived other ACLs from the journal would arrive at another digest. */
    private static void inheritedAcls(FluxkeeperClient client, String parent) {
        List<Acl> acl = List.of(
                new Acl(Acl.READ | Acl.CREATE, new Identity("user", "anna")), new Acl(Acl.READ, Identity.ANYONE));
        client.raw().create(CreateSpec.of(parent).data(null).acl(acl)).block(PATIENCE);
        for (CreateOption option : List.of(CreateOption.INHERIT_ACL, CreateOption.CREATORS_ACL)) {
            client.raw().create(new CreateSpec(parent + "/" + option, null, CreateMode.PERSISTENT, null, null, Set.of(option)))
                    .block(PATIENCE);
        }
        client.raw().multi(List.of(new RecipeOperation.Lock(ZnodePath.of(parent + "/lock"), LockKind.EXCLUSIVE, 1, 1, null)))
                .block(PATIENCE);
    }

    /**
     * An anonymous client uses up a busy znode's allowance, and two other kinds of author then replace its value. A later version that
     * kept other values from the journal would arrive at another digest.
     */
    private void resetBusyValue(FluxkeeperClient operator, String path) {
        FluxkeeperClient anonymous = FluxkeeperClient.builder()
                .addresses(addresses())
                .sessionTimeout(PATIENCE)
                .connect()
                .block(PATIENCE);
        FluxkeeperClient anna = connect(true, "user", "anna:secret");
        anonymous.raw().create(CreateSpec.of(path).withParents()).block(PATIENCE);
        for (int i = 0; i < 40; i++) {
            anonymous.raw().set(path, pattern(i < 10 ? i : 100_000 + i)).block(PATIENCE);
        }
        set(anonymous, path, "before the reset");
        anonymous.raw().create(path + "-before", null).block(PATIENCE);
        set(anna, path, "reset");
        set(operator, path, "reset again");
        anonymous.close().then(anna.close()).block(PATIENCE);
    }

    /** Compresses well, and differs for each size. */
    private static byte[] pattern(int size) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) (size + i / 97);
        }
        return bytes;
    }

    /** The reply table keeps the refusal. */
    private static void exceedQuota(FluxkeeperClient client) {
        client.raw().create("/limited", null).block(PATIENCE);
        client.admin().setQuota("/limited", new QuotaLimits(null, null, 1L, null)).block(PATIENCE);
        try {
            client.raw().create("/limited/child", null).block(PATIENCE);
            throw new IllegalStateException("the quota was not enforced");
        } catch (io.fluxkeeper.client.RefusedException refused) {
            if (refused.code() != ErrorCode.QUOTA_EXCEEDED) {
                throw refused;
            }
        }
    }

    /**
     * A second ensemble, whose members an operator has changed. Such peers keep their addresses, so later versions open
     * these directories but cannot run them on other ports. One peer has placeholders for its blocks.
     */
    private void writeMembers(Path target) throws Exception {
        for (int id = 1; id <= 3; id++) {
            kill(id);
        }
        Path data = work.resolve("members");
        startAll(data);
        FluxkeeperClient client = connect(true);
        await("the semantics version has risen", () -> semanticsVersion(client) == SemanticsVersion.known());
        int follower = follower();
        String observer = "127.0.0.1:" + ports.get(follower - 1) + ":" + ports.get(follower + 2) + ":observer";
        client.admin().members().change(Map.of(follower, observer)).block(PATIENCE);
        client.raw().create("/after-the-change", null).block(PATIENCE);
        for (int i = 0; i < 300; i++) { // seals blocks of both logs
            client.raw().create("/replaced-" + i, pattern(400)).block(PATIENCE);
            client.raw().delete("/replaced-" + i).block(PATIENCE);
        }
        client.close().block(PATIENCE);
        for (int id = 1; id <= 3; id++) {
            stop(id);
        }
        loseBlocks(follower, data.resolve("data-" + follower));
        recordPeers(data, target);
        zip(data, target.resolve("data.zip"));
    }

    /** Stores the rows that a peer writes when it finds no intact copy of its oldest block of each log. */
    private void loseBlocks(int id, Path directory) throws IOException {
        try (PeerRecovery.Recovered recovered = recover(id, directory)) {
            StateStore store = recovered.store();
            List<String> blocks = new ArrayList<>();
            for (StateTable table : List.of(StateTable.CHANGES, StateTable.UNDO)) {
                blocks.add(store.read(table, "", Integer.MAX_VALUE).keys().stream()
                        .filter(key -> StateTable.ofBlock(key) == table)
                        .findFirst()
                        .orElseThrow());
            }
            List<StateChange> placeholders = recovered.state().markLost(blocks).rows();
            if (placeholders.size() != blocks.size()) {
                throw new IllegalStateException("no placeholder for some of " + blocks);
            }
            StateMeta meta = store.meta();
            store.stage(new StateDelta(meta.applied(), meta.chain(), meta.digest(), placeholders));
            store.commit();
        }
    }

    /** A session of a user at that peer. */
    private FluxkeeperClient connectUserTo(int peer) throws Exception {
        List<FluxkeeperClient> found = new ArrayList<>();
        await("a user has found peer " + peer, () -> {
            FluxkeeperClient anna = connect(true, "user", "anna:secret");
            if (anna.admin().status().block(PATIENCE).peer().value() == peer) {
                return found.add(anna);
            }
            anna.close().block(PATIENCE);
            return false;
        });
        return found.get(0);
    }

    private static void ephemerals(FluxkeeperClient client, String parent) {
        client.raw().create(parent + "/one", text("alive"), CreateMode.EPHEMERAL).block(PATIENCE);
        for (int i = 0; i < 3; i++) {
            client.raw().create(parent + "/member-", null, CreateMode.EPHEMERAL_SEQUENTIAL)
                    .block(PATIENCE);
        }
    }

    /** One whose client is killed, and which therefore expires. */
    private void loseSession(FluxkeeperClient watching) throws Exception {
        Process holder = new ProcessBuilder(
                        java(), "-jar", cli.toString(), "-c", addresses()[0], "create", "-e", "/multi/lost")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        await("the ephemeral is there", () -> watching.raw().exists("/multi/lost").block(PATIENCE) != null);
        holder.destroyForcibly().waitFor();
        await("its session has expired", () -> watching.raw().exists("/multi/lost").block(PATIENCE) == null);
    }

    /** Some of them are in the journal only when the peers are killed. */
    private static void lastWrites(FluxkeeperClient client) {
        client.raw().create("/config/last", null).block(PATIENCE);
        ephemerals(client, "/queue");
        client.raw().create(QUEUES[0], text("the last job"), CreateMode.PERSISTENT_SEQUENTIAL)
                .block(PATIENCE);
        try {
            client.raw().create("/config", null).block(PATIENCE);
            throw new IllegalStateException("/config was created twice");
        } catch (io.fluxkeeper.client.NodeExistsException refused) {
            // The reply table keeps refusals too.
        }
        severalThings(client);
        largeValues(client, "/large-in-journal");
        recipes(client, "/recipes-in-journal");
        exceedQuota(client);
        set(client, "/config/last", "acknowledged by three");
    }

    private static void severalThings(FluxkeeperClient client) {
        client.raw().create(CreateSpec.of("/several/things/done").data(text("1")).withParents()).block(PATIENCE);
        client.raw().create(CreateSpec.of("/several/things/done").data(text("2")).orGet()).block(PATIENCE);
        client.raw().set("/several/things/done", text("3"), -1, true).block(PATIENCE);
        client.when(Condition.exists("/several/things"), Condition.data("/several/things/done", text("3")))
                .then(multi -> multi.getAndDelete("/several/things/done", 1))
                .otherwise(multi -> multi.delete("/several", -1))
                .run()
                .block(PATIENCE);
        client.raw().deleteSubtree("/several/things", true).block(PATIENCE);
        client.raw().create(CreateSpec.of("/several/")
                        .mode(CreateMode.PERSISTENT_SEQUENTIAL)
                        .withLongNumber())
                .block(PATIENCE);
    }

    private static void set(FluxkeeperClient client, String path, String data) {
        client.raw().set(path, text(data)).block(PATIENCE);
    }

    // ---- what this version says of it

    private void record(Path target) throws Exception {
        recordPeers(work.resolve("data"), target);
        Path copy = work.resolve("copy");
        copy(work.resolve("data"), copy);
        startAll(copy);
        Files.write(target.resolve("ensemble.txt"), ensemble());
    }

    private void recordPeers(Path data, Path target) throws IOException {
        Files.createDirectories(target);
        Path copy = work.resolve("opened");
        copy(data, copy);
        for (int id = 1; id <= 3; id++) {
            Files.write(target.resolve("peer-" + id + ".txt"), peer(id, copy.resolve("data-" + id)));
        }
        delete(copy);
    }

    private PeerRecovery.Recovered recover(int id, Path directory) throws IOException {
        PeerId self = new PeerId(id);
        DiskFiles files = new DiskFiles(directory);
        PeerRecovery.Options options = new PeerRecovery.Options(
                self,
                Algorithm.of(consensus).orElseThrow(),
                EnsembleSettings.DEFAULT,
                false,
                false,
                JournalSettings.DEFAULT);
        return PeerRecovery.start(files, new MvStateStores(files, self), options);
    }

    private List<String> peer(int id, Path directory) throws IOException {
        List<String> lines = new ArrayList<>();
        try (PeerRecovery.Recovered recovered = recover(id, directory)) {
            StateMachine state = recovered.state();
            state.tree().values().setSource((name, from, to) -> Arrays.copyOfRange(read(recovered.values(), name), from, to));
            lines.add("membership " + recovered.log().membership());
            lines.add("ensemble " + Long.toHexString(recovered.log().ensembleId()));
            lines.add("journal " + recovered.log().base() + " to " + recovered.log().last());
            lines.add("applied " + state.applied());
            lines.add("digest " + HexFormat.of().toHexDigits(state.digest()));
            lines.add("time " + state.lastTimeMillis());
            for (StateMachine.SessionView session : state.sessions()) {
                lines.add("session " + session.id() + " generation " + new Zxid(session.generation()) + " timeout "
                        + session.timeoutMillis() + " window " + session.windowMax() + " writes " + session.lastCxid());
                ServerReply reply = state.recordedReply(session.id(), session.lastCxid());
                lines.add("reply " + (reply == null ? null : reply.getClass().getSimpleName() + " " + reply.zxid()));
            }
            znodes(
                    "/",
                    path -> (ServerReply.Data) state.read(
                            new ClientRequest.GetData(ZnodePath.of(path), ReadStamp.NONE),
                            Integer.MAX_VALUE,
                            List.of(Identity.SUPER)),
                    path -> (ServerReply.ChildNames) state.read(
                            new ClientRequest.Children(ZnodePath.of(path), null, null, ReadStamp.NONE)),
                    lines);
        }
        return lines;
    }

    private List<String> ensemble() throws Exception {
        FluxkeeperClient client = connect(false);
        client.raw().sync().block(PATIENCE);
        List<String> lines = new ArrayList<>();
        znodes("/", path -> client.raw().get(path).block(PATIENCE), path -> client.raw().children(path).block(PATIENCE), lines);
        for (String queue : QUEUES) {
            lines.add("next " + queue + " "
                    + client.raw().create(queue, null, CreateMode.PERSISTENT_SEQUENTIAL)
                            .block(PATIENCE)
                            .path());
        }
        FluxkeeperClient another = connect(true);
        for (String what : Unfinished.ALL) {
            lines.add("unfinished " + Unfinished.goOn(what, another));
        }
        return lines;
    }

    private static void znodes(
            String path,
            Function<String, ServerReply.Data> data,
            Function<String, ServerReply.ChildNames> children,
            List<String> lines) {
        ServerReply.Data znode = data.apply(path);
        Stat stat = znode.stat();
        lines.add("znode " + path + " " + digest(znode.data()) + " czxid " + stat.czxid() + " mzxid " + stat.mzxid()
                + " ctime " + stat.ctime() + " mtime " + stat.mtime() + " version " + stat.version() + " cversion "
                + stat.cversion() + " aversion " + stat.aversion() + " owner "
                + (stat.ephemeralOwner().equals(SessionId.NONE) ? "none" : stat.ephemeralOwner()) + " length "
                + stat.dataLength() + " children " + stat.numChildren() + " pzxid " + stat.pzxid());
        for (String name : children.apply(path).names()) {
            znodes((path.equals("/") ? "" : path) + "/" + name, data, children, lines);
        }
    }

    private static byte[] read(BlobFiles files, BlobRef name) {
        byte[] value = new byte[name.length()];
        try {
            BlobFiles.Found found = files.read(name, value);
            if (found != BlobFiles.Found.WHOLE) {
                throw new IOException(name + ": " + found);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return value;
    }

    private static String digest(byte[] data) {
        try {
            return data == null
                    ? "null"
                    : HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(data));
        } catch (java.security.NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    // ---- processes and files

    private void startAll(Path data) throws Exception {
        Files.createDirectories(data);
        Path config = work.resolve("config.yaml");
        Files.writeString(config, CONFIG);
        StringBuilder ensemble = new StringBuilder();
        for (int id = 1; id <= 3; id++) {
            ensemble.append(id == 1 ? "" : ",")
                    .append(id + "=127.0.0.1:" + ports.get(id - 1) + ":" + ports.get(id + 2));
        }
        for (int id = 1; id <= 3; id++) {
            peers[id - 1] = new ProcessBuilder(
                            java(),
                            "-Xmx256m",
                            "-jar",
                            jar.toString(),
                            "--id=" + id,
                            "--ensemble=" + ensemble,
                            "--consensus=" + consensus,
                            "--config=" + config,
                            "--data=" + data.resolve("data-" + id))
                    .inheritIO()
                    .start();
        }
        await("all serve", () -> connectedRoles().stream().allMatch(role -> !role.isEmpty()));
    }

    /** Of the peers, in order; "" of one that does not serve. */
    private List<String> connectedRoles() {
        return FluxkeeperClient.builder()
                .addresses(addresses())
                .statusOfAllPeers()
                .map(peer -> peer.status() == null || !peer.status().serving()
                        ? ""
                        : peer.status().role())
                .collectList()
                .block(PATIENCE);
    }

    private int follower() {
        return 1 + connectedRoles().indexOf("FOLLOWING");
    }

    /** As an operator, who reads and changes everything. */
    private FluxkeeperClient connect(boolean session) {
        return connect(session, "digest", OPERATOR);
    }

    private FluxkeeperClient connect(boolean session, String scheme, String proof) {
        var builder = FluxkeeperClient.builder()
                .addresses(addresses())
                .authenticate(scheme, proof)
                .sessionTimeout(PATIENCE);
        return (session ? builder : builder.withoutSession()).connect().block(PATIENCE);
    }

    private String[] addresses() {
        return ports.subList(3, 6).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
    }

    /** SIGTERM. */
    private void stop(int id) throws InterruptedException {
        peers[id - 1].destroy();
        if (!peers[id - 1].waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) || peers[id - 1].exitValue() != 0) {
            throw new IllegalStateException("peer " + id + " did not stop in order");
        }
    }

    /** SIGKILL; nothing happens when it does not run. */
    private void kill(int id) throws InterruptedException {
        if (peers[id - 1] != null) {
            peers[id - 1].destroyForcibly().waitFor();
        }
    }

    private static List<Path> segments(Path data) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(file -> file.getFileName().toString().matches("journal-.*[.](log|dat)"))
                    .toList();
        }
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        for (long end = System.nanoTime() + PATIENCE.toNanos(); !condition.call(); Thread.sleep(100)) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException("not within " + PATIENCE + ": " + what);
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path file : (Iterable<Path>) all::iterator) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : (Iterable<Path>) all.sorted(Comparator.reverseOrder())::iterator) {
                Files.delete(file);
            }
        }
    }

    private static void zip(Path directory, Path archive) throws IOException {
        try (OutputStream out = Files.newOutputStream(archive);
                ZipOutputStream zip = new ZipOutputStream(out);
                Stream<Path> all = Files.walk(directory)) {
            zip.setLevel(9);
            for (Path file : (Iterable<Path>) all.filter(Files::isRegularFile).sorted()::iterator) {
                ZipEntry entry = new ZipEntry(directory.relativize(file).toString());
                entry.setLastModifiedTime(FileTime.fromMillis(0));
                zip.putNextEntry(entry);
                Files.copy(file, zip);
                zip.closeEntry();
            }
        }
    }

    private static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
