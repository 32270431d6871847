package io.fluxkeeper.core.replica;

import static io.fluxkeeper.core.replica.RandomOperations.ANNA;
import static io.fluxkeeper.core.replica.RandomOperations.BERT;
import static io.fluxkeeper.core.replica.RandomOperations.CARL;
import static io.fluxkeeper.core.replica.RandomOperations.FAR;
import static io.fluxkeeper.core.replica.RandomOperations.NEAR;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree.Expiry;
import io.fluxkeeper.core.watch.WatchedEvent;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Authenticated and anonymous clients send random requests to a peer. Every reply, event and stream item is compared
 * with {@link NaivePeer}, {@link NaiveWatchers} and {@link NaiveStream}.
 */
final class RandomSequence {
    private static final int STEPS = 80;
    private static final int TRACED_MAX = 40;
    private static final int LISTED_MAX = 4;

    /** A client with a connection and a session. */
    private static final class Client {
        /** Whether this is a ZooKeeper-style client. */
        final boolean inLine;

        List<Identity> who;
        long connection;
        SessionId session = SessionId.NONE;
        long cxid;

        Client(boolean inLine, Identity... who) {
            this.inLine = inLine;
            this.who = new ArrayList<>(List.of(Identity.ANYONE));
            this.who.addAll(List.of(who));
        }

        @Override
        public String toString() {
            return connection
                    + who.stream()
                            .map(each -> " " + each.scheme() + ":" + each.id())
                            .collect(joining());
        }
    }

    /** A subscription's demand and the items that it has received. */
    private static final class Subscriber {
        final long id;
        final NaiveStream expected;
        final List<String> got = new ArrayList<>();

        Subscriber(long id, NaiveStream expected) {
            this.id = id;
            this.expected = expected;
        }
    }

    private final SplittableRandom random;
    private final RandomOperations operations;
    private final NaivePeer model = new NaivePeer();
    private final NaiveWatchers watchers = new NaiveWatchers(model);
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<Client> clients = List.of(
            new Client(false, NEAR),
            new Client(false, NEAR, ANNA),
            new Client(true, FAR, ANNA),
            new Client(true, NEAR, BERT, CARL),
            new Client(true, FAR),
            new Client(false, FAR, Identity.SUPER));
    private final ReplicaHarness harness;
    private final Set<ErrorCode> met = EnumSet.noneOf(ErrorCode.class);
    private long lastNumber;

    /** The requests and replies, for debugging. */
    private final List<String> trace = new ArrayList<>();

    private final boolean hasRecipes;

    RandomSequence(long seed) {
        random = new SplittableRandom(seed);
        operations = new RandomOperations(random.split());
        hasRecipes = seed >= RandomOperations.RECIPES_SEED;
        model.enforced = random.nextInt(4) > 0;
        TreeMap<String, Long> settings = new TreeMap<>(Map.of("ephemeralsMax", (long) NaivePeer.EPHEMERALS_MAX));
        if (model.enforced) {
            settings.put("enforceAcls", 1L);
        }
        harness = new ReplicaHarness(ReplicaHarness.SERVED.with(settings)).leads();
    }

    /** @return the error codes that occurred */
    Set<ErrorCode> run() {
        clients.forEach(this::connect);
        for (int i = 0; i < STEPS; i++) {
            step(clients.get(random.nextInt(clients.size())));
            compareTrees();
        }
        subscribers.forEach(this::takeAll);
        harness.state().audit();
        return met;
    }

    private void step(Client client) {
        int luck = random.nextInt(100);
        boolean sendsRequest = luck < 80 || luck >= 87 && luck < 90;
        if (client.inLine && sendsRequest) { // the peer learns of new identities with the next request
            watchers.isKnown(client.connection, client.who);
        }
        if (luck < 55) {
            write(client);
        } else if (luck < 75) {
            read(client);
        } else if (luck < 80) {
            watch(client);
        } else if (luck < 84) {
            subscribe(client);
        } else if (luck < 87) {
            Subscriber any = subscribers.isEmpty() ? null : subscribers.get(random.nextInt(subscribers.size()));
            if (any != null) {
                take(any, 1 + random.nextInt(3));
            }
        } else if (luck < 90) {
            end(client);
            connect(client);
        } else if (luck < 96) {
            passTime();
        } else if (luck < 98) {
            changeWho(client);
        } else {
            changeSettings();
        }
    }

    // ---- sessions

    private void connect(Client client) {
        client.connection = ++lastNumber;
        client.cxid = 0;
        watchers.isKnown(client.connection, client.who);
        ServerReply reply = client.inLine
                ? ask(client, new FifoRequest.Connect(Zxid.ZERO, 10_000, null, new byte[16]))
                : ask(client, new ClientRequest.OpenSession(10_000, null, null, null));
        client.session = ((ServerReply.SessionOpened) reply).session();
        logged();
    }

    private void end(Client client) {
        Zxid zxid = model.applied.next();
        model.tree.endOf(client.session, zxid);
        logged();
        changed();
        ServerReply reply = client.inLine
                ? ask(client, new FifoRequest.Close())
                : ask(
                        client,
                        new ClientRequest.CloseSession(new WriteStamp(client.session, client.cxid + 1, client.cxid)));
        requireAnswer(client, "close", new ServerReply.SessionClosed(zxid), reply);
        harness.drain(new ReplicaInput.ConnectionClosed(client.connection));
        watchers.closed(client.connection);
        subscribers.removeIf(subscriber -> subscriber.expected.connection == client.connection);
    }

    private void changeWho(Client client) {
        Identity other = List.of(ANNA, BERT, CARL).get(random.nextInt(3));
        if (!client.who.contains(other)) { // a connection never loses an authenticated identity
            client.who = new ArrayList<>(client.who);
            client.who.add(other);
        }
    }

    // ---- writes

    private void write(Client client) {
        model.fromZooKeeper = client.inLine;
        boolean stamped = client.inLine || random.nextInt(5) > 0;
        if (!client.inLine && random.nextInt(8) == 0) {
            choose(client, stamped);
            return;
        }
        boolean multi = random.nextInt(4) == 0;
        List<Operation> wanted = multi ? operations.multi(stamped) : List.of(operations.operation(stamped));
        if (!client.inLine && random.nextInt(3) == 0) {
            List<Operation> before = multi ? wanted : List.of();
            wanted = new ArrayList<>(before);
            wanted.add(operations.rich(stamped));
        }
        if (!client.inLine && random.nextInt(6) == 0) {
            wanted = new ArrayList<>(multi ? wanted : List.of());
            wanted.add(0, operations.limits());
        }
        if (!client.inLine && stamped && hasRecipes && random.nextInt(3) > 0) {
            wanted = new ArrayList<>(multi ? wanted : List.of());
            wanted.add(random.nextInt(wanted.size() + 1), recipe(client));
            multi = true;
        }
        multi |= !client.inLine && wanted.get(0) instanceof Operation.Check;
        ServerReply expected = model.whyNotLogged(wanted, client.who);
        if (expected == null || stamped) {
            logged();
        }
        if (expected == null) {
            expected = model.write(wanted, multi, stamped ? client.session : SessionId.NONE, client.who);
            changed();
        } else {
            model.tree.events.clear();
            expected = Refused.at(model.applied, ((Refused) expected).code(), ((Refused) expected).path(), "");
        }
        if (expected instanceof Refused refused) {
            met.add(refused.code());
        }
        ServerReply reply = client.inLine
                ? ask(client, new FifoRequest.Write(wanted, multi))
                : ask(client, request(wanted, multi, stamped ? nextStamp(client) : null));
        requireAnswer(client, wanted, expected, reply);
    }

    private Operation recipe(Client client) {
        long session = (random.nextInt(4) == 0 ? clients.get(0) : client).session.value();
        String owned = model.tree.rows.keySet().stream()
                .filter(path -> model.tree.get(path).owner == session)
                .findFirst()
                .orElse("/");
        return operations.recipe(ZnodePath.of(owned), model.tree.stat(owned).czxid());
    }

    /** Sends a conditional write. */
    private void choose(Client client, boolean stamped) {
        ClientRequest.When request = operations.when(stamped ? nextStamp(client) : null);
        if (random.nextInt(3) == 0) {
            request = new ClientRequest.When(List.of(czxid()), request.then(), request.otherwise(), request.stamp());
        }
        Refused refusal = model.whyNotLogged(request, client.who);
        if (refusal == null || stamped) {
            logged();
        }
        ServerReply expected;
        if (refusal == null) {
            expected = model.choose(request, stamped ? client.session : SessionId.NONE, client.who);
            changed();
        } else {
            model.tree.events.clear();
            expected = Refused.at(model.applied, refusal.code(), refusal.path(), "");
        }
        requireAnswer(client, request, expected, ask(client, request));
    }

    /**
     * A condition on an existing or arbitrary czxid. A znode changed since its creation distinguishes its czxid from
     * its other zxids.
     */
    private Condition czxid() {
        List<String> paths = List.copyOf(model.tree.rows.keySet());
        String path = paths.get(random.nextInt(paths.size()));
        Stat stat = model.tree.stat(path);
        Zxid zxid =
                List.of(stat.czxid(), stat.mzxid(), stat.pzxid(), model.applied).get(random.nextInt(4));
        return Condition.czxid(random.nextInt(4) == 0 ? operations.path() : path, zxid);
    }

    private static WriteStamp nextStamp(Client client) {
        return new WriteStamp(client.session, ++client.cxid, client.cxid - 1);
    }

    private static ClientRequest request(List<Operation> wanted, boolean multi, WriteStamp stamp) {
        Operation only = multi ? null : wanted.get(0);
        if (only instanceof Operation.Create c) {
            return new ClientRequest.Create(c.path(), c.data(), c.mode(), c.acl(), c.ttl(), c.options(), stamp);
        } else if (only instanceof Operation.SetData set) {
            return new ClientRequest.SetData(set.path(), set.data(), set.version(), set.previous(), stamp);
        } else if (only instanceof Operation.Delete delete) {
            return new ClientRequest.Delete(delete.path(), delete.version(), delete.previous(), stamp);
        } else if (only instanceof Operation.DeleteSubtree delete) {
            return new ClientRequest.DeleteSubtree(delete.path(), delete.whole(), stamp);
        } else if (only instanceof Operation.SetAcl set) {
            return new ClientRequest.SetAcl(set.path(), set.acl(), set.version(), stamp);
        }
        return new ClientRequest.Multi(wanted, stamp);
    }

    // ---- reads and watches

    private void read(Client client) {
        if (client.inLine && random.nextInt(6) == 0) {
            String path = operations.path();
            ServerReply expected = model.countBelow(path, client.who);
            FifoRequest count = new FifoRequest.LookUp(FifoRequest.Subject.DESCENDANTS, path);
            requireAnswer(client, count, expected, ask(client, count));
            return;
        }
        if (!client.inLine && random.nextInt(3) == 0) {
            list(client);
            return;
        }
        ClientRequest.ReadRequest request = operations.read();
        ServerReply expected = model.read(request, client.who);
        if (!client.inLine) {
            requireAnswer(client, request, expected, ask(client, request));
            return;
        }
        String path = Objects.requireNonNull(request.subject()).value();
        WatchKind watched = random.nextBoolean() || request instanceof ClientRequest.GetAcl
                ? null
                : request instanceof ClientRequest.Children ? WatchKind.CHILDREN : WatchKind.DATA;
        boolean exists = request instanceof ClientRequest.Exists;
        if (watched != null && !(expected instanceof Refused)) {
            watchers.add(client.connection, watched, path);
        }
        requireAnswer(client, request, expected, ask(client, new FifoRequest.Read(path, request, watched, exists)));
    }

    private void list(Client client) {
        ClientRequest owned = new ClientRequest.ListOwned(null, new ReadStamp(client.session, 0, null));
        requireAnswer(client, owned, model.owned(client.session), ask(client, owned));
        ZnodePath parent = ZnodePath.of(random.nextBoolean() ? "/" : operations.path());
        var list = new ClientRequest.ListChildren(parent, null, null, random.nextBoolean(), ReadStamp.NONE);
        requireAnswer(client, list, model.list(list, client.who), ask(client, list));
    }

    private void watch(Client client) {
        if (!client.inLine) {
            return;
        }
        String path = operations.path();
        WatchKind subject = random.nextBoolean() ? WatchKind.PERSISTENT : WatchKind.RECURSIVE;
        if (random.nextInt(3) > 0) {
            watchers.add(client.connection, subject, path);
            model.watches(path, client.who);
            ask(client, new FifoRequest.Watch(subject, path));
        } else {
            boolean found = watchers.end(client.connection, Set.of(subject), path)
                    || model.tree.rows.containsKey(path)
                            && !model.access(client.who).may(model.tree.get(path).acl, Acl.READ);
            ServerReply reply = ask(client, new FifoRequest.FindWatches(Set.of(subject), path, true));
            assertThat(reply).isEqualTo(new ServerReply.WatchesFound(model.applied, found));
        }
    }

    private void subscribe(Client client) {
        ZnodePath path = ZnodePath.of(random.nextInt(4) == 0 ? "/" : operations.path());
        List<NaiveHistory.Entry> past = model.history.entries;
        ChangePosition from = past.isEmpty() || random.nextBoolean()
                ? null
                : ChangePosition.after(past.get(random.nextInt(past.size())).zxid());
        boolean data = random.nextBoolean();
        WatchScope scope = WatchScope.values()[random.nextInt(3)];
        Set<EventType> types = random.nextBoolean() ? null : Set.of(EventType.values()[random.nextInt(3)]);
        ClientRequest.StreamRequest request = random.nextBoolean()
                ? new ClientRequest.Observe(path, null, null, null, data, null, null)
                : new ClientRequest.Watch(path, scope, null, types, from, null, data, true, null, null);
        Subscriber subscriber = new Subscriber(
                ++lastNumber, new NaiveStream(model, client.connection, request, List.copyOf(client.who)));
        subscribers.add(subscriber);
        trace.add(client + " subscribes " + request);
        harness.drain(new ReplicaInput.Subscribed(client.connection, subscriber.id, request, client.who));
        takeAll(subscriber);
    }

    /** Requests more items, which arrive now or later. */
    private void take(Subscriber subscriber, long items) {
        trace.add(items + " more of " + subscriber.expected);
        subscriber.expected.demand(items);
        harness.drain(new ReplicaInput.Demanded(subscriber.id, items));
        told();
    }

    private void takeAll(Subscriber subscriber) {
        while (subscriber.expected.awaitsDemand()) {
            take(subscriber, 1);
        }
    }

    // ---- actions of the ensemble

    private void passTime() {
        harness.nowMillis += random.nextInt(12);
        model.timeMillis = harness.nowMillis;
        for (List<Expiry> due = expired(); !due.isEmpty(); due = expired()) { // parents expire after their children
            due.forEach(expiry -> expire(expiry.path(), expiry.atMillis()));
        }
        expire(operations.path(), random.nextInt((int) harness.nowMillis + 1)); // an expiry that is not due
        for (String path : model.tree.rows.keySet()) {
            Long at = model.tree.expiresAt(path);
            assertThat(at == null || at > harness.nowMillis)
                    .as("%s has expired", path)
                    .isTrue();
        }
        List<String> left = harness.state().tree().emptiedContainers("", LISTED_MAX);
        assertThat(left)
                .isEqualTo(model.tree.rows.keySet().stream()
                        .filter(model.tree::isLeftContainer)
                        .limit(LISTED_MAX)
                        .toList());
        for (String path : left) {
            Zxid pzxid = model.tree.stat(path).pzxid();
            logged();
            model.tree.deleteContainer(path, pzxid, model.applied);
            deliver(new Transaction.DeleteContainer(ZnodePath.of(path), pzxid));
        }
    }

    private List<Expiry> expired() {
        return harness.state().tree().expired(harness.nowMillis, Expiry.FIRST, LISTED_MAX);
    }

    private void expire(String path, long atMillis) {
        logged();
        model.tree.deleteExpired(path, atMillis, model.applied, model.timeMillis);
        deliver(new Transaction.DeleteExpired(ZnodePath.of(path), atMillis));
    }

    /** Turns ACL enforcement on or off. */
    private void changeSettings() {
        subscribers.forEach(this::takeAll);
        TreeMap<String, Long> changes = new TreeMap<>();
        boolean enforced = model.enforced;
        model.enforced = !enforced;
        changes.put("enforceAcls", enforced ? 0L : 1L);
        logged();
        model.tree.events.clear();
        if (enforced != model.enforced) {
            subscribers.forEach(subscriber -> subscriber.expected.enforcementChanged());
        }
        deliver(new Transaction.ChangeSettings(changes));
        subscribers.forEach(this::takeAll);
    }

    private void deliver(Transaction.Body body) {
        changed();
        trace.add("the ensemble: " + body);
        harness.deliver(new Transaction(harness.nowMillis, new Transaction.Origin(ReplicaHarness.OTHER, 1, 0), body));
        told();
    }

    // ---- keeping model and peer in step

    /** Advances to the next zxid. */
    private void logged() {
        model.applied = model.applied.value() == 0 ? Zxid.of(ReplicaHarness.EPOCH, 1) : model.applied.next();
    }

    /** Called after the model has executed a transaction. */
    private void changed() {
        model.history.add(model.applied, model.tree.events);
        watchers.applied();
        subscribers.forEach(subscriber -> subscriber.expected.advance());
        model.tree.events.clear();
    }

    String trace() {
        return String.join("\n", trace.subList(Math.max(0, trace.size() - TRACED_MAX), trace.size()));
    }

    private ServerReply ask(Client client, ClientRequest request) {
        trace.add(client + " asks " + request);
        ReplicaHarness.Call call = new ReplicaHarness.Call("" + ++lastNumber);
        harness.drain(new ReplicaInput.Requested(client.connection, call, request, new byte[16], client.who))
                .deliverAll();
        return answer(call);
    }

    private ServerReply ask(Client client, FifoRequest request) {
        trace.add(client + " asks " + request);
        ReplicaHarness.Call call = new ReplicaHarness.Call("" + ++lastNumber);
        harness.drain(new ReplicaInput.FifoRequested(client.connection, call, request, client.who))
                .deliverAll();
        return answer(call);
    }

    private ServerReply answer(ReplicaHarness.Call call) {
        ServerReply found = null;
        for (ReplicaEffect.Reply reply : harness.asked(ReplicaEffect.Reply.class)) {
            found = reply.handle().equals(call) ? reply.reply() : found;
        }
        for (ReplicaEffect.FifoReply reply : harness.asked(ReplicaEffect.FifoReply.class)) {
            found = reply.handle().equals(call) ? reply.reply() : found;
        }
        trace.add("  " + found);
        told();
        return Objects.requireNonNull(found, "no answer");
    }

    private void requireAnswer(Client client, Object what, ServerReply expected, ServerReply reply) {
        assertThat(ResponseText.text(reply))
                .as(() -> client + " asks " + what + "\n" + model.tree)
                .isEqualTo(ResponseText.text(expected));
    }

    /** Compares the peer's output since the last call with the model. */
    private void told() {
        TreeMap<Long, List<WatchedEvent>> events = new TreeMap<>();
        for (ReplicaEffect.SendEvents told : harness.asked(ReplicaEffect.SendEvents.class)) {
            told.events().forEach(events.computeIfAbsent(told.connection(), c -> new ArrayList<>())::add);
        }
        assertThat(events).isEqualTo(watchers.take());
        for (ReplicaEffect.Emit emit : harness.asked(ReplicaEffect.Emit.class)) {
            for (Subscriber subscriber : subscribers) {
                if (subscriber.id == emit.subscription()) {
                    for (WatchItem item : emit.items()) {
                        subscriber.got.add(ResponseText.text(item));
                    }
                }
            }
        }
        for (Subscriber subscriber : subscribers) {
            List<WatchItem> expected = subscriber.expected.items;
            assertThat(subscriber.got)
                    .as("%s", subscriber.expected)
                    .isEqualTo(expected.stream().map(ResponseText::text).toList());
        }
        assertThat(harness.asked(ReplicaEffect.WouldRefuse.class))
                .extracting(ReplicaEffect.WouldRefuse::what)
                .containsExactlyInAnyOrderElementsOf(model.lacked);
        model.lacked.clear();
        harness.forgetEffects();
    }

    private void compareTrees() {
        assertThat(harness.state().applied()).isEqualTo(model.applied);
        assertThat(harness.state().tree().size()).isEqualTo(model.tree.rows.size());
        model.tree.rows.forEach((path, row) -> {
            Znode znode = harness.state().tree().get(path);
            boolean alike = znode != null
                    && znode.stat().equals(model.tree.stat(path))
                    && Arrays.equals(znode.data(), row.data)
                    && Objects.equals(znode.acl(), row.acl);
            assertThat(alike)
                    .as(() -> path + " is " + (znode == null ? null : znode.stat() + " " + znode.acl()) + "\n"
                            + model.tree)
                    .isTrue();
        });
    }
}
