package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.awaitility.Awaitility.await;

import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.DataTree;

/** Scenarios that need a prepared tree, and servers that delete containers promptly. */
final class EdgeScenarios {

    static final List<Scenario> ALL = List.of(
            new Scenario("every create", stage -> creates(stage, false)),
            new Scenario("every create in a multi", stage -> creates(stage, true)),
            new Scenario("wrapped versions", EdgeScenarios::versions),
            new Scenario("wrapped counters", EdgeScenarios::counters),
            new Scenario("a large listing", EdgeScenarios::listing),
            new Scenario("watch and directory statistics", EdgeScenarios::statistics));

    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;
    private static final int[] FLAGS = {Integer.MIN_VALUE, -1, 0, 1, 2, 3, 4, 5, 6, 7, 8, 256, Integer.MAX_VALUE};
    private static final long[] TTLS = {-1, 0, (1L << 40) - 1, 1L << 40};
    private static final int[] COUNTERS = {(1 << 30) - 1, Integer.MAX_VALUE, Integer.MIN_VALUE, -1_000_000_000, -3};

    /** Their names take 18 MB. */
    private static final int CHILDREN = 110_000;

    private EdgeScenarios() {}

    /** The tree that both servers start from. Clients would need billions of writes to build it. */
    static DataTree tree() throws KeeperException {
        DataTree tree = new DataTree();
        tree.lastProcessedZxid = 1;
        long now = System.currentTimeMillis();
        for (int counter : COUNTERS) {
            StatPersisted stat = add(tree, "/version" + counter, now);
            stat.setVersion(counter);
            stat.setAversion(counter);
            add(tree, "/counter" + counter, now).setCversion(counter);
        }
        add(tree, "/native", now).setVersion(-9);
        add(tree, "/large", now);
        for (int i = 0; i < CHILDREN; i++) {
            add(tree, "/large/" + "n".repeat(155) + "é" + i, now);
        }
        return tree;
    }

    private static StatPersisted add(DataTree tree, String path, long time) throws KeeperException {
        tree.createNode(path, new byte[0], OPEN, 0, -1, 1, time);
        return tree.getNode(path).stat;
    }

    private static void creates(ScenarioContext stage, boolean inMulti) throws Exception {
        ScenarioClient a = stage.client("a");
        String parent = inMulti ? "/multi" : "/single";
        a.create(parent);
        for (int opcode : new int[] {OpCode.create, OpCode.create2, OpCode.createContainer, OpCode.createTTL}) {
            for (int flags : FLAGS) {
                for (long ttl : opcode == OpCode.createTTL ? TTLS : new long[] {0}) {
                    String path = parent + "/opcode" + opcode + ",flags" + flags + ",ttl" + ttl + ",";
                    // ZooKeeper's validation lets this TTL through, although no znode can have it.
                    boolean undefined = !inMulti && ttl < 0 && flags >= 0 && flags <= 4;
                    if (!undefined) {
                        a.ask(path, zk -> ((UncheckedClient) zk).createUnchecked(path, opcode, flags, ttl, inMulti));
                    }
                }
            }
        }
        recordTypes(a, parent);
    }

    /** A stat does not show whether a znode is a container, so each znode gets a child and loses it again. */
    private static void recordTypes(ScenarioClient a, String parent) throws Exception {
        List<String> names = ScenarioClient.sorted(a.zooKeeper().getChildren(parent, false));
        for (String name : names) {
            a.exists(parent + "/" + name, null);
            a.ask("child of " + name, zk -> addAndRemoveChild(zk, parent + "/" + name));
        }
        for (int round = 0; round < 2; round++) { // the second round starts after the first has finished
            String marker = a.zooKeeper().create("/~marker", null, OPEN, CreateMode.CONTAINER);
            addAndRemoveChild(a.zooKeeper(), marker);
            await().atMost(SOON).until(() -> a.zooKeeper().exists(marker, false) == null);
        }
        for (String name : names) {
            a.ask(name + " remains", zk -> zk.exists(parent + "/" + name, false) != null);
        }
    }

    private static String addAndRemoveChild(ZooKeeper zk, String path) throws Exception {
        zk.delete(zk.create(path + "/child", null, OPEN, CreateMode.PERSISTENT), -1);
        return "done";
    }

    private static void versions(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        for (int counter : COUNTERS) {
            String path = "/version" + counter;
            a.get(path, null);
            a.set(path, "stale", -7);
            a.delete(path, -7);
            a.multi(Op.check(path, counter), Op.check(path, -7));
            for (int i = 0; i < 3; i++) {
                Stat stat = a.zooKeeper().exists(path, false);
                a.ask("set " + path, zk -> zk.setData(path, null, stat.getVersion()));
                a.ask("set acl of " + path, zk -> zk.setACL(path, OPEN, stat.getAversion()));
            }
            a.multi(Op.delete(path, a.zooKeeper().exists(path, false).getVersion()));
            a.set(path, "absent", -7);
        }
    }

    private static void counters(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        for (int counter : COUNTERS) {
            String path = "/counter" + counter;
            a.get(path, null);
            for (int i = 0; i < 4; i++) {
                a.create(path + "/n" + i + "_", "", CreateMode.PERSISTENT_SEQUENTIAL);
                a.exists(path, null);
            }
        }
    }

    private static void listing(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.ask("descendants", zk -> zk.getAllChildrenNumber("/large"));
        a.ask("children", zk -> summary(zk.getChildren("/large", false)));
        CompletableFuture<Object> listed = new CompletableFuture<>();
        a.zooKeeper()
                .getChildren(
                        "/large",
                        a.watcher("children"),
                        (code, path, context, names, stat) ->
                                listed.complete(code == 0 ? List.of(summary(names), stat) : code),
                        null);
        a.create("/large/z"); // the listing in flight must not show it, and its watch must
        a.ask("children with stat", zk -> listed.get(SOON.toSeconds(), TimeUnit.SECONDS));
        a.events();
    }

    private static String summary(List<String> names) {
        return names.size() + " names, hash " + new HashSet<>(names).hashCode();
    }

    private static void statistics(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/watched");
        for (ScenarioClient client : List.of(a, stage.client("b"))) {
            client.get("/watched", client.watcher("data"));
            client.exists("/watched/" + client.name, client.watcher("absent"));
        }
        a.watch("/watched/below", "recursive", AddWatchMode.PERSISTENT_RECURSIVE);
        ScenarioClient c = stage.client("c");
        c.children("/watched", c.watcher("children"));
        stage.history().add("wchs", stage.word("wchs"));
        a.set("/watched", "fires", -1);
        a.removeAll("/watched/below", Watcher.WatcherType.Any);
        stage.history().add("wchs", stage.word("wchs"));
        stage.history().add("dirs", stage.word("dirs").replaceAll("[1-9]\\d*", "N"));
    }
}
