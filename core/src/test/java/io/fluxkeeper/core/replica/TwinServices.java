package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.NaiveAccess;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.watch.ZooKeeperWatches.RestoredWatches;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Two services that differ only in znodes that one client may not read: in their data, ACLs, change counts and
 * descendants. The client sends the same requests to both and must get the same replies.
 *
 * <p>As in ZooKeeper, a client may learn some facts about such znodes, so these are kept equal: whether a given path
 * exists; a znode's version and emptiness, by deleting it; whether a subtree
 * may be deleted, by trying; its stat, by setting its data or ACL; the sequence counter,
 * by creating a sequential znode; and whether a quota is exhausted. A client that may set a quota on a path may also
 * see its usage. Stream positions count all changes.
 */
final class TwinServices {
    private static final int STEPS = 80;

    /** A version that no znode has. */
    private static final int NO_VERSION = 1_000;

    private static final List<Identity> SPY = List.of(Identity.ANYONE, RandomOperations.NEAR, RandomOperations.BERT);
    private static final List<Identity> OPERATOR = List.of(Identity.SUPER);

    /** The name prefix of secret znodes. Each unreadable znode has one permanent secret child, so it is never empty. */
    private static final String SECRET = "/secret";

    private static final int SECRETS = 4;

    private final SplittableRandom random;
    private final RandomOperations operations;
    private final List<ReplicaHarness> peers = new ArrayList<>();
    private final NaiveAccess spy = new NaiveAccess(SPY, true, true);
    private final List<String> trace = new ArrayList<>();
    private long lastNumber;
    private long nativeConnection;
    private SessionId session = SessionId.NONE;
    private long cxid;
    private long lineConnection;
    private final Map<WatchKind, List<String>> watched = new TreeMap<>();

    /** Paths that have had quotas. */
    private final List<String> limited = new ArrayList<>();

    private final boolean hasQuotas;
    private final boolean hasRecipes;

    /** The last reply to a native request. */
    private @Nullable ServerReply answer;

    /** The number of transactions in which the two services differed. */
    int differences;

    TwinServices(long seed) {
        random = new SplittableRandom(seed);
        operations = new RandomOperations(random.split());
        hasQuotas = random.nextBoolean();
        hasRecipes = seed >= RandomOperations.RECIPES_SEED;
        EnsembleSettings settings = ReplicaHarness.SERVED.with(new TreeMap<>(Map.of("enforceAcls", 1L)));
        for (int i = 0; i < 2; i++) {
            peers.add(new ReplicaHarness(settings).leads());
        }
    }

    void run() {
        nativeConnection = ++lastNumber;
        ask(new ClientRequest.OpenSession(60_000, null, null, null));
        session = new SessionId(tree().applied().value());
        connectLine();
        for (String path : List.of("/a", "/b", "/a/a", "/a/b", "/b/a", "/b/b!")) {
            happensAtBoth(new Operation.Create(path, null, null, random.nextInt(3) == 0 ? closedList() : null));
        }
        for (int i = 0; i < STEPS; i++) {
            int luck = random.nextInt(100);
            if (hasQuotas && random.nextInt(15) == 0) {
                limits();
            } else if (!limited.isEmpty() && random.nextInt(8) == 0) {
                readsUse();
            } else if (luck < 30) {
                happensAtBoth(any(false));
            } else if (luck < 50) {
                differ();
            } else {
                spies(luck);
            }
        }
    }

    String trace() {
        return String.join("\n", trace.subList(Math.max(0, trace.size() - 40), trace.size()));
    }

    // ---- background writes

    private void happensAtBoth(Operation wanted) {
        Operation operation = harmless(wanted, wanted.newAcl());
        if (operation != null) {
            deliver(List.of(operation), List.of(operation));
        }
    }

    private Operation any(boolean session) {
        return random.nextInt(3) == 0 ? operations.rich(session) : operations.operation(session);
    }

    /** Sets quotas that cannot reveal secret znodes: they allow either any number of znodes or none. */
    private void limits() {
        String path = operations.path();
        if (!QuotaPaths.canHaveQuota(path)) {
            return;
        }
        limited.add(path);
        byte[] limits =
                new QuotaLimits((long) random.nextInt(9), null, random.nextBoolean() ? 1L : null, null).toBytes();
        Set<CreateOption> options = Set.of(CreateOption.PARENTS, CreateOption.OR_GET);
        String at = QuotaPaths.limits(path);
        List<Operation> done = List.of(
                new Operation.Create(at, limits, CreateMode.PERSISTENT, null, null, options),
                new Operation.SetData(ZnodePath.of(at), limits, -1),
                new Operation.Create(QuotaPaths.use(path), null, CreateMode.PERSISTENT, null, null, options));
        deliver(done, done);
        if (random.nextBoolean()) {
            List<Acl> noneMayLimit = List.of(new Acl(Acl.READ | Acl.CREATE | Acl.DELETE, Identity.ANYONE));
            happensAtBoth(new Operation.SetAcl(ZnodePath.of(path), noneMayLimit, -1));
        }
    }

    /** Makes a secret change, sometimes with another operation in the same transaction. */
    private void differ() {
        List<String> closed = tree().closed();
        if (closed.isEmpty()) {
            return;
        }
        String path = closed.get(random.nextInt(closed.size()));
        if (random.nextInt(4) == 0) {
            happensAtBoth(new Operation.Create(secretBelow(path), null, null, closedList()));
            return;
        }
        Operation any = operations.operation(false);
        Operation both = random.nextBoolean() ? null : harmless(any, any.newAcl());
        boolean succeeds = both instanceof Operation.SetData set
                && peers.get(0).state().tree().get(set.path().value()) != null;
        List<List<Operation>> two = new ArrayList<>();
        for (ReplicaHarness peer : peers) {
            List<Operation> done = new ArrayList<>();
            for (int count = random.nextInt(4); count > 0; count--) {
                done.add(secretly(peer.state().tree(), path, count));
            }
            if (succeeds) {
                done.add(random.nextInt(done.size() + 1), both);
            }
            two.add(done.isEmpty() ? List.of(new Operation.Check(ZnodePath.ROOT, -1)) : done);
        }
        differences++;
        deliver(two.get(0), two.get(1));
    }

    private static String secretBelow(String path) {
        return path.equals("/") ? SECRET : path + SECRET;
    }

    /** @param number distinct for each operation of a transaction */
    private Operation secretly(ZnodeTree tree, String path, int number) {
        ZnodePath secret = ZnodePath.of(secretBelow(path) + random.nextInt(SECRETS) + number);
        if (tree.get(secretBelow(path)) == null || random.nextInt(3) == 0 || isFull(tree, path)) {
            return random.nextBoolean()
                    ? new Operation.SetData(ZnodePath.of(path), new byte[random.nextInt(9)], -1)
                    : new Operation.SetAcl(
                            ZnodePath.of(path), closedList(rights(tree.get(path).acl())), -1);
        }
        return tree.get(secret.value()) == null
                ? new Operation.Create(secret.value(), null, null, random.nextBoolean() ? null : closedList(Acl.DELETE))
                : new Operation.Delete(secret, -1);
    }

    private static boolean isFull(ZnodeTree tree, String path) {
        return tree.quotas().applying(path).stream()
                .anyMatch(quota -> quota.limits().hardCount() != null);
    }

    private void deliver(List<Operation> atOne, List<Operation> atOther) {
        trace.add(atOne + "\n  " + (atOther.equals(atOne) ? "at both" : atOther));
        for (ReplicaHarness peer : peers) {
            List<Operation> done = peer == peers.get(0) ? atOne : atOther;
            peer.deliver(new Transaction(
                    peer.nowMillis,
                    new Transaction.Origin(ReplicaHarness.OTHER, 1, 0),
                    new Transaction.Write(null, 0, true, done, OPERATOR)));
        }
        compare();
    }

    /** A random ACL that denies the client read access. */
    private List<Acl> closedList() {
        return closedList(List.of(0, Acl.CREATE, Acl.CREATE | Acl.DELETE).get(random.nextInt(3)));
    }

    /** @param rights the permissions granted to everyone */
    private List<Acl> closedList(int rights) {
        Acl others = new Acl(
                1 + random.nextInt(Acl.ALL), random.nextBoolean() ? RandomOperations.ANNA : RandomOperations.CARL);
        return rights == 0 ? List.of(others) : List.of(others, new Acl(rights, Identity.ANYONE));
    }

    /** The client's permissions under that ACL. */
    private int rights(@Nullable List<Acl> acl) {
        return IntStream.of(Acl.READ, Acl.WRITE, Acl.CREATE, Acl.DELETE, Acl.ADMIN)
                .filter(permission -> spy.isListed(acl, permission))
                .sum();
    }

    /**
     * Returns the operation, or a similar one, if it cannot legitimately reveal a difference; otherwise null.
     *
     * @param acl the ACL that the znode will have
     */
    private @Nullable Operation harmless(Operation operation, @Nullable List<Acl> acl) {
        boolean closes = acl != null && !spy.isListed(acl, Acl.READ);
        if (closes && spy.isListed(acl, Acl.WRITE | Acl.ADMIN)) {
            return null;
        }
        String path = operation.target();
        if (operation instanceof Operation.Create create) {
            boolean inSecret = tree().isClosed(path.substring(0, Math.max(1, path.lastIndexOf('/'))));
            return inSecret && create.mode().isSequential() || tree().limitsAbove(path) ? null : create;
        } else if (operation instanceof Operation.SetAcl set) {
            return tree().isClosed(path) && !closes ? null : new Operation.SetAcl(set.path(), set.acl(), -1);
        }
        int version = random.nextInt(4) == 0 ? NO_VERSION : -1;
        if (operation instanceof Operation.SetData set) {
            return new Operation.SetData(set.path(), set.data(), -1, set.previous());
        } else if (operation instanceof Operation.DeleteSubtree) {
            return operation;
        }
        ZnodePath at = ZnodePath.of(path);
        return operation instanceof Operation.Delete delete
                ? new Operation.Delete(at, version, delete.previous())
                : new Operation.Check(at, version);
    }

    // ---- the client's requests

    private void spies(int luck) {
        if (hasRecipes && random.nextInt(3) == 0) {
            sendRecipe();
            readPast();
        } else if (luck < 55) {
            chooses();
        } else if (luck < 62) {
            writes();
        } else if (luck < 65) {
            lists(ZnodePath.of(operations.path()));
        } else if (luck < 68) {
            ZnodePath path = ZnodePath.of(operations.path());
            ZnodePath other = ZnodePath.of(operations.path());
            List<ReadOperation> reads = List.of(
                    new ReadOperation.Get(path), new ReadOperation.Children(path), new ReadOperation.GetAcl(other));
            ask(new ClientRequest.MultiRead(reads, ReadStamp.NONE));
            ask(new ClientRequest.ListChildren(path, null, null, true, ReadStamp.NONE));
            ask(new ClientRequest.GetHistory(path, null, null, 0, null, ReadStamp.NONE));
        } else if (luck < 72) {
            ask(operations.read());
        } else if (luck < 80) {
            readsInLine();
        } else if (luck < 88) {
            watches();
        } else if (luck < 92) {
            subscribes();
        } else if (luck < 95) {
            comesBack();
        } else {
            drain(peer -> peer.ticks(20));
        }
    }

    private void sendRecipe() {
        ZnodeTree tree = peers.get(0).state().tree();
        ZnodePath owned = tree.ephemeralsOf(session).stream().findFirst().orElse(ZnodePath.ROOT);
        RecipeOperation operation =
                operations.recipe(owned, tree.get(owned.value()).stat().czxid());
        if (!tree().limitsAbove(operation.target())) {
            ask(new ClientRequest.Multi(List.of(operation), stamp()));
        }
    }

    private void readPast() {
        Zxid now = tree().applied();
        PointInTime at = PointInTime.of(Zxid.of(now.epoch(), 1 + random.nextLong(now.counter())));
        ask(new ClientRequest.GetPast(
                ZnodePath.of(operations.path()), at, null, random.nextBoolean(), null, 0, null, ReadStamp.NONE));
        ask(new ClientRequest.GetPast(
                ZnodePath.ROOT, null, null, false, null, 0, null, ReadStamp.NONE, false, null, true));
    }

    private void writes() {
        List<Operation> wanted = new ArrayList<>();
        for (int count = 1 + random.nextInt(8) / 6; count > 0; count--) {
            wanted.add(
                    random.nextInt(3) > 0 ? any(true) : limited.isEmpty() || random.nextBoolean() ? takes() : fills());
        }
        boolean plain =
                wanted.stream().noneMatch(each -> each.returnsPrevious() || each instanceof Operation.DeleteSubtree);
        wanted = harmless(wanted);
        if (!wanted.isEmpty() && plain && random.nextBoolean()) {
            ask(new FifoRequest.Write(wanted, wanted.size() > 1));
        } else if (!wanted.isEmpty()) {
            ask(new ClientRequest.Multi(wanted, stamp()));
        }
    }

    /** Deletes a znode, usually an unreadable one, to see its previous value. */
    private Operation takes() {
        List<String> closed = tree().closed();
        String path = closed.isEmpty() ? operations.path() : closed.get(random.nextInt(closed.size()));
        return new Operation.Delete(ZnodePath.of(path), -1, true);
    }

    /** Writes under a quota to probe its usage. */
    private Operation fills() {
        String path = limited.get(random.nextInt(limited.size()));
        return new Operation.Create(path + "/more", null, CreateMode.PERSISTENT, null);
    }

    private void chooses() {
        ClientRequest.When any = operations.when(stamp());
        ask(new ClientRequest.When(any.when(), harmless(any.then()), harmless(any.otherwise()), any.stamp()));
    }

    /**
     * With quotas, keeps only one operation, because an earlier one could let the client set a quota that affects a
     * later one.
     */
    private List<Operation> harmless(List<Operation> any) {
        List<Operation> harmless = new ArrayList<>();
        for (Operation each : any) {
            Operation operation = harmless(each, spy.stored(each.newAcl()));
            if (operation != null && (harmless.isEmpty() || !hasQuotas)) {
                harmless.add(operation);
            }
        }
        return harmless;
    }

    private WriteStamp stamp() {
        return new WriteStamp(session, ++cxid, cxid - 1);
    }

    /** Reads the usage of a path with a quota. */
    private void readsUse() {
        String path = limited.get(random.nextInt(limited.size()));
        if (tree().mayLimit(path)) {
            return;
        }
        ZnodePath use = ZnodePath.of(QuotaPaths.use(path));
        ask(new ClientRequest.GetData(use, ReadStamp.NONE));
        ask(new ClientRequest.Exists(use, ReadStamp.NONE));
        ask(new ClientRequest.GetAcl(use, ReadStamp.NONE));
        ask(new ClientRequest.MultiRead(List.of(new ReadOperation.Get(use)), ReadStamp.NONE));
        ask(new ClientRequest.ListChildren(ZnodePath.of(QuotaPaths.TOP + path), null, null, true, ReadStamp.NONE));
        ask(new FifoRequest.Read(use.value(), new ClientRequest.GetData(use, ReadStamp.NONE), null, false));
    }

    /** Reads a pinned listing page by page, with writes in between. */
    private void lists(ZnodePath path) {
        ask(new ClientRequest.Children(path, null, 1, ClientRequest.Children.NEW_PIN, ReadStamp.NONE));
        while (answer instanceof ServerReply.ChildNames page && page.pin() != null) {
            String last = page.names().get(0);
            answer = null;
            differ();
            happensAtBoth(operations.operation(false));
            ask(new ClientRequest.Children(path, last, 1, page.pin(), ReadStamp.NONE));
        }
    }

    private void readsInLine() {
        String path = operations.path();
        switch (random.nextInt(3)) {
            case 0 -> {
                if (!path.equals("/")) { // the total number of znodes is public in the status
                    ask(new FifoRequest.LookUp(FifoRequest.Subject.DESCENDANTS, path));
                }
            }
            case 1 -> ask(new FifoRequest.ReadAll(List.of(operations.read(), operations.read())));
            default -> ask(new FifoRequest.LookUp(FifoRequest.Subject.EPHEMERALS, path));
        }
    }

    private void watches() {
        String path = operations.path();
        ZnodePath at = ZnodePath.of(path);
        switch (random.nextInt(5)) {
            case 0 -> watches(WatchKind.DATA, new ClientRequest.GetData(at, ReadStamp.NONE));
            case 1 -> watches(WatchKind.DATA, new ClientRequest.Exists(at, ReadStamp.NONE));
            case 2 -> watches(WatchKind.CHILDREN, new ClientRequest.Children(at, null, null, ReadStamp.NONE));
            case 3 ->
                ask(new FifoRequest.Watch(random.nextBoolean() ? WatchKind.PERSISTENT : WatchKind.RECURSIVE, path));
            default -> {
                WatchKind subject = WatchKind.values()[random.nextInt(4)];
                ask(new FifoRequest.FindWatches(Set.of(subject), path, random.nextBoolean()));
            }
        }
    }

    private void watches(WatchKind subject, ClientRequest.ReadRequest read) {
        String path = read.subject().value();
        watched.computeIfAbsent(subject, s -> new ArrayList<>()).add(path);
        ask(new FifoRequest.Read(path, read, subject, read instanceof ClientRequest.Exists));
    }

    private void subscribes() {
        ZnodePath path = ZnodePath.of(operations.path());
        long id = ++lastNumber;
        ChangePosition from = random.nextBoolean() ? null : ChangePosition.after(Zxid.ZERO);
        WatchScope scope = random.nextInt(3) == 0 ? WatchScope.CHILDREN : WatchScope.SUBTREE;
        ClientRequest.StreamRequest request = random.nextBoolean()
                ? new ClientRequest.Observe(path, null, null, null, true, null, null)
                : new ClientRequest.Watch(path, scope, null, null, from, null, true, true, null, null);
        trace.add(id + " is " + request);
        drain(peer -> peer.drain(
                new ReplicaInput.Subscribed(nativeConnection, id, request, SPY),
                new ReplicaInput.Demanded(id, Long.MAX_VALUE)));
    }

    /** Reconnects and restores the client's watches. */
    private void comesBack() {
        drain(peer -> peer.drain(new ReplicaInput.ConnectionClosed(lineConnection)));
        connectLine();
        Zxid seen = new Zxid(1 + random.nextLong(tree().applied().value()));
        List<String> data = watched.getOrDefault(WatchKind.DATA, List.of());
        List<String> children = watched.getOrDefault(WatchKind.CHILDREN, List.of());
        ask(new FifoRequest.Restore(new RestoredWatches(seen, data, List.of(), children)));
        watched.clear();
    }

    private void connectLine() {
        lineConnection = ++lastNumber;
        ask(new FifoRequest.Connect(Zxid.ZERO, 40_000, null, new byte[16]));
    }

    // ---- sending to both services and comparing

    private void ask(ClientRequest request) {
        trace.add("native: " + request);
        ReplicaHarness.Call call = new ReplicaHarness.Call("" + ++lastNumber);
        drain(peer -> peer.drain(new ReplicaInput.Requested(nativeConnection, call, request, new byte[16], SPY))
                .deliverAll());
    }

    private void ask(FifoRequest request) {
        trace.add("in line: " + request);
        ReplicaHarness.Call call = new ReplicaHarness.Call("" + ++lastNumber);
        drain(peer -> peer.drain(new ReplicaInput.FifoRequested(lineConnection, call, request, SPY))
                .deliverAll());
    }

    private void drain(Consumer<ReplicaHarness> input) {
        peers.forEach(input);
        compare();
    }

    private void compare() {
        List<List<String>> told = peers.stream().map(TwinServices::told).toList();
        trace.addAll(told.get(0));
        assertThat(told.get(0)).isEqualTo(told.get(1));
        for (ReplicaEffect.Reply reply : peers.get(0).asked(ReplicaEffect.Reply.class)) {
            answer = reply.reply();
        }
        peers.forEach(ReplicaHarness::forgetEffects);
    }

    private static List<String> told(ReplicaHarness peer) {
        List<String> told = new ArrayList<>();
        for (ReplicaEffect effect : peer.asked(ReplicaEffect.class)) {
            if (effect instanceof ReplicaEffect.Reply reply) {
                told.add(ResponseText.wholly(reply.reply()));
            } else if (effect instanceof ReplicaEffect.FifoReply reply) {
                told.add(reply.applied() + " " + ResponseText.wholly(reply.reply()));
            } else if (effect instanceof ReplicaEffect.Emit emit) {
                emit.items().forEach(item -> told.add(emit.subscription() + " " + ResponseText.withoutPlace(item)));
            } else if (effect instanceof ReplicaEffect.SendEvents
                    || effect instanceof ReplicaEffect.EndSubscription
                    || effect instanceof ReplicaEffect.CloseConnection) {
                told.add(effect.toString());
            }
        }
        return told;
    }

    private Sights tree() {
        return new Sights(peers.get(0));
    }

    /** The znodes that the client may not read, which are the same in both services. */
    private final class Sights {
        private final ReplicaHarness peer;

        Sights(ReplicaHarness peer) {
            this.peer = peer;
        }

        Zxid applied() {
            return peer.state().applied();
        }

        boolean isClosed(String path) {
            Znode znode = peer.state().tree().get(path);
            return znode != null && !spy.isListed(znode.acl(), Acl.READ);
        }

        /** Whether the client may set a quota there, and so see the usage. */
        boolean mayLimit(String path) {
            Znode znode = peer.state().tree().get(path);
            return znode != null && spy.isListed(znode.acl(), Acl.ADMIN);
        }

        /** Whether the client may set a quota that a new znode at that path would count against. */
        boolean limitsAbove(String path) {
            return limited.stream().anyMatch(at -> (path + "/").startsWith(at + "/") && mayLimit(at));
        }

        List<String> closed() {
            List<String> closed = new ArrayList<>();
            for (String path = "/"; path != null; path = peer.state().tree().next("/", path, Integer.MAX_VALUE)) {
                if (!path.contains(SECRET) && isClosed(path)) {
                    closed.add(path);
                }
            }
            return closed;
        }
    }
}
