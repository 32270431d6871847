package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.fault.FaultyProxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * One client of a scenario. Its requests are synchronous, and their results are recorded. Events are recorded when
 * {@link #events} is called.
 */
final class ScenarioClient implements AutoCloseable {
    /** An operation on ZooKeeper's client. */
    interface Call {
        @Nullable Object with(ZooKeeper zooKeeper) throws Exception;
    }

    private record Told(String watcher, WatchedEvent event) {}

    final String name;
    private final String root;
    private final int timeoutMillis;
    private final @Nullable ScenarioClient before;

    /** The session password, or null to use the previous client's. */
    private final byte @Nullable [] password;

    private final History history;
    private final FaultyProxy way;
    private final BlockingQueue<Told> told = new LinkedTransferQueue<>();
    private final BlockingQueue<KeeperState> states = new LinkedTransferQueue<>();
    private @Nullable ZooKeeper client;

    /** Returns the history in which callbacks record their results. */
    History history() {
        return history;
    }

    /** @param before the client whose session to take over, or null for a new session */
    ScenarioClient(
            String name,
            int port,
            String root,
            int timeoutMillis,
            @Nullable ScenarioClient before,
            byte @Nullable [] password,
            History history) {
        this.name = name;
        this.root = root;
        this.timeoutMillis = timeoutMillis;
        this.before = before;
        this.password = password;
        this.history = history;
        this.way = new FaultyProxy(port);
    }

    void connect() throws Exception {
        String address = "127.0.0.1:" + way.port() + root;
        Watcher session = event -> states.add(event.getState());
        client = before == null
                ? new UncheckedClient(address, timeoutMillis, session)
                : new ZooKeeper(
                        address,
                        timeoutMillis,
                        session,
                        before.id(),
                        password == null ? before.zooKeeper().getSessionPasswd() : password);
        history.add(name + " connects", nextState());
        if (before == null) {
            history.named(id(), name);
        }
    }

    ZooKeeper zooKeeper() {
        if (client == null) {
            throw new IllegalStateException(name + " is not connected");
        }
        return client;
    }

    long id() {
        return zooKeeper().getSessionId();
    }

    /** Waits for the next session state. */
    KeeperState nextState() throws InterruptedException {
        KeeperState next = states.poll(SOON.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("%s hears of its session", name).isNotNull();
        return next;
    }

    /** Records the next session state. */
    void sees() throws InterruptedException {
        history.add(name + "'s session", nextState());
    }

    /** Cuts the client's connection and prevents reconnection. */
    void cut() {
        way.cut();
    }

    void heal() {
        way.heal();
    }

    void ask(String what, Call call) throws Exception {
        Object answer;
        try {
            answer = call.with(zooKeeper());
        } catch (KeeperException | IllegalArgumentException refused) {
            answer = refused;
        }
        history.add(name + ": " + what, answer);
    }

    // ---- basic operations

    void create(String path, String data, CreateMode mode) throws Exception {
        ask("create " + path + " " + mode, zk -> {
            Stat stat = new Stat();
            String created = zk.create(path, bytes(data), ZooDefs.Ids.OPEN_ACL_UNSAFE, mode, stat);
            return fields("path", created, "", stat);
        });
    }

    void create(String path) throws Exception {
        create(path, "", CreateMode.PERSISTENT);
    }

    void set(String path, @Nullable String data, int version) throws Exception {
        ask("set " + path + " " + version, zk -> zk.setData(path, data == null ? null : bytes(data), version));
    }

    void delete(String path, int version) throws Exception {
        ask("delete " + path + " " + version, zk -> {
            zk.delete(path, version);
            return "done";
        });
    }

    void get(String path, @Nullable Watcher watcher) throws Exception {
        ask("get " + path, zk -> {
            Stat stat = new Stat();
            byte[] data = zk.getData(path, watcher, stat);
            return fields("data", data, "", stat);
        });
    }

    void exists(String path, @Nullable Watcher watcher) throws Exception {
        ask("exists " + path, zk -> zk.exists(path, watcher));
    }

    void children(String path, @Nullable Watcher watcher) throws Exception {
        ask("children " + path, zk -> {
            Stat stat = new Stat();
            return fields("names", sorted(zk.getChildren(path, watcher, stat)), "", stat);
        });
    }

    void multi(Op... operations) throws Exception {
        ask("multi of " + operations.length, zk -> zk.multi(List.of(operations)));
    }

    // ---- watches

    /** Returns a watcher whose events are recorded under the given name when {@link #events} is called. */
    Watcher watcher(String as) {
        return new Watcher() {
            @Override
            public void process(WatchedEvent event) {
                told.add(new Told(as, event));
            }

            @Override
            public String toString() {
                return as;
            }
        };
    }

    /** Adds a persistent watch. */
    void watch(String path, String as, AddWatchMode mode) throws Exception {
        ask("watch " + path + " " + mode, zk -> {
            zk.addWatch(path, watcher(as), mode);
            return "done";
        });
    }

    void removeAll(String path, Watcher.WatcherType type) throws Exception {
        ask("remove all watches of " + path + " " + type, zk -> {
            zk.removeAllWatches(path, type, false);
            return "done";
        });
    }

    void acl(String path) throws Exception {
        ask("acl of " + path, zk -> {
            Stat stat = new Stat();
            return fields("acl", zk.getACL(path, stat), "", stat);
        });
    }

    /** Records all events since the last call. A round trip ensures that no earlier event is still in flight. */
    void events() throws Exception {
        CountDownLatch behind = new CountDownLatch(1);
        zooKeeper().sync("/", (code, path, context) -> behind.countDown(), null);
        assertThat(behind.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        List<Told> all = new ArrayList<>();
        told.drainTo(all);
        sortWatchersOfOneEvent(all);
        List<Object> events = new ArrayList<>();
        all.forEach(next -> events.add(fields(next.watcher + " ", next.event)));
        history.add(name + "'s events", events);
    }

    /** ZooKeeper's client notifies the watchers of one event in arbitrary order. */
    private static void sortWatchersOfOneEvent(List<Told> all) {
        int from = 0;
        for (int i = 1; i <= all.size(); i++) {
            if (i == all.size() || !isSame(all.get(i).event, all.get(from).event)) {
                all.subList(from, i).sort(Comparator.comparing(Told::watcher));
                from = i;
            }
        }
    }

    private static boolean isSame(WatchedEvent a, WatchedEvent b) {
        return a.toString().equals(b.toString());
    }

    static Map<String, @Nullable Object> fields(@Nullable Object... namesAndValues) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put(String.valueOf(namesAndValues[i]), namesAndValues[i + 1]);
        }
        return fields;
    }

    static List<String> sorted(List<String> names) {
        List<String> sorted = new ArrayList<>(names);
        Collections.sort(sorted);
        return sorted;
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws Exception {
        if (client != null) {
            client.close();
        }
        way.close();
    }
}
