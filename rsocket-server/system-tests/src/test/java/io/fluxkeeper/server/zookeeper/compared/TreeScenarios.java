package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.server.zookeeper.compared.ScenarioClient.bytes;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;

/** Scenarios for reads and writes of the tree, including their errors. */
final class TreeScenarios {
    private TreeScenarios() {}

    static final List<Scenario> ALL = List.of(
            new Scenario("what every tree begins with", TreeScenarios::builtIns),
            new Scenario("stats", TreeScenarios::stats),
            new Scenario("creates that are refused", TreeScenarios::refusedCreates),
            new Scenario("writes that are refused", TreeScenarios::refusedWrites),
            new Scenario("sequential names", TreeScenarios::sequences),
            new Scenario("multis", TreeScenarios::multis),
            new Scenario("multis that are refused", TreeScenarios::refusedMultis),
            new Scenario("a multi of thousands", TreeScenarios::largeMulti),
            new Scenario("reads together", TreeScenarios::multiReads),
            new Scenario("counts and lists of znodes", TreeScenarios::counts),
            new Scenario("a root of its own", TreeScenarios::chroot),
            new Scenario("a root that there is not", TreeScenarios::missingChroot));

    private static void builtIns(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.get("/", null);
        a.children("/", null);
        a.get("/zookeeper", null);
        a.children("/zookeeper", null);
        a.get("/zookeeper/config", null);
        a.get("/zookeeper/quota", null);
        a.set("/", "root", -1);
        a.get("/", null);
        a.set("/", "", -1);
    }

    private static void stats(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/stats", "one", CreateMode.PERSISTENT);
        a.exists("/stats", null);
        a.get("/stats", null);
        a.set("/stats", "four", 0);
        a.set("/stats", null, -1);
        a.get("/stats", null);
        a.create("/stats/child", "", CreateMode.EPHEMERAL);
        a.get("/stats/child", null);
        a.children("/stats", null);
        a.create("/stats/other");
        a.delete("/stats/child", 0);
        a.exists("/stats", null);
        a.delete("/stats/other", -1);
        a.exists("/stats", null);
        a.delete("/stats", 2);
        a.exists("/stats", null);
        a.ask("create without a stat", zk -> zk.create("/stats", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        a.get("/stats", null);
        a.ask("children, names alone", zk -> ScenarioClient.sorted(zk.getChildren("/stats", false)));
    }

    private static void refusedCreates(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/");
        a.create("/none/child");
        a.create("/refused", "", CreateMode.EPHEMERAL);
        a.create("/refused");
        a.create("/refused/child");
        a.create("/refused/child", "", CreateMode.EPHEMERAL_SEQUENTIAL);
        a.create("/zookeeper/config");
        a.create("//");
        a.create("/with/../dots");
        a.ask("create without an acl", zk -> zk.create("/acl", null, List.of(), CreateMode.PERSISTENT));
        a.ask("create with null for an acl", zk -> zk.create("/acl", null, null, CreateMode.PERSISTENT));
        a.ask("create for nobody", zk -> zk.create("/acl", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT));
        a.exists("/acl", null);
    }

    private static void refusedWrites(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/writes");
        a.create("/writes/child");
        a.set("/writes", "x", 1);
        a.set("/writes", "x", -2);
        a.set("/none", "x", 0);
        a.delete("/writes", 3);
        a.delete("/writes", 0);
        a.delete("/writes", -2);
        a.delete("/none", 0);
        a.delete("/", -1);
        a.delete("/zookeeper", -1);
        a.delete("/zookeeper/quota", -1);
        a.delete("/zookeeper/config", -1);
        a.get("/none", null);
        a.children("/none", null);
        a.exists("/none", null);
    }

    private static void sequences(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/sequences");
        for (CreateMode mode : List.of(CreateMode.PERSISTENT_SEQUENTIAL, CreateMode.EPHEMERAL_SEQUENTIAL)) {
            a.create("/sequences/s-", "", mode);
            a.create("/sequences/", "", mode);
        }
        a.create("/sequences/plain");
        a.delete("/sequences/plain", -1);
        a.create("/sequences/s-", "", CreateMode.PERSISTENT_SEQUENTIAL);
        a.children("/sequences", null);
        a.create("/none/s-", "", CreateMode.PERSISTENT_SEQUENTIAL);
    }

    private static void multis(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.multi();
        a.multi(
                Op.create("/multi", bytes("1"), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                Op.check("/multi", 0),
                Op.setData("/multi", bytes("22"), 0),
                Op.create("/multi/s-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL),
                Op.create("/multi/s-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL),
                Op.create("/multi/gone", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                Op.delete("/multi/gone", 0));
        a.get("/multi", null);
        a.children("/multi", null);
        a.exists("/multi/s-0000000000", null);
        a.multi(Op.check("/multi", 1));
        a.multi(Op.create("/multi/container", bytes("x"), Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER));
        a.exists("/multi/container", null);
    }

    private static void refusedMultis(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/refusals");
        a.multi(Op.setData("/refusals", null, 0), Op.check("/refusals", 7), Op.delete("/refusals", -1));
        a.multi(Op.delete("/none", -1));
        a.multi(Op.check("/refusals", 0), Op.create("/refusals", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        a.multi(Op.check("/refusals", 0), Op.create("/", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        a.multi(
                Op.create("/refusals/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                Op.create("/refusals/b", null, List.of(), CreateMode.PERSISTENT),
                Op.create("/refusals/c", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        a.multi(Op.check("/none", 0), Op.setData("/refusals", null, -2));
        a.get("/refusals", null);
        a.children("/refusals", null);
    }

    private static void largeMulti(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/large");
        List<Op> operations = new ArrayList<>();
        for (int i = 0; i < 1_500; i++) {
            operations.add(Op.create("/large/" + i, bytes("data " + i), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        }
        a.ask("a multi of 1,500", zk -> zk.multi(operations).size());
        a.exists("/large", null);
        a.exists("/large/1499", null);
        List<Op> deletes = new ArrayList<>();
        for (int i = 0; i < 1_500; i++) {
            deletes.add(Op.delete("/large/" + i, 0));
        }
        a.ask("deletes of all of them", zk -> zk.multi(deletes).size());
        a.exists("/large", null);
    }

    private static void multiReads(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/reads", "data", CreateMode.PERSISTENT);
        a.create("/reads/b");
        a.create("/reads/a");
        a.multi(Op.getData("/reads"), Op.getChildren("/none"), Op.getChildren("/reads"), Op.getData("/none"));
    }

    private static void counts(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        a.create("/counts");
        a.create("/counts/x", "", CreateMode.EPHEMERAL);
        a.create("/counts/deep");
        a.create("/counts/deep/er");
        a.create("/counts/deep/er/e", "", CreateMode.EPHEMERAL);
        b.create("/counts/b", "", CreateMode.EPHEMERAL);
        a.ask("descendants", zk -> zk.getAllChildrenNumber("/counts"));
        a.ask("descendants of none", zk -> zk.getAllChildrenNumber("/counts/x"));
        a.ask("descendants of what is not there", zk -> zk.getAllChildrenNumber("/none"));
        a.ask("ephemerals", zk -> ScenarioClient.sorted(zk.getEphemerals()));
        a.ask("ephemerals below", zk -> ScenarioClient.sorted(zk.getEphemerals("/counts/deep")));
        a.ask("ephemerals below what is not there", zk -> ScenarioClient.sorted(zk.getEphemerals("/none")));
    }

    private static void chroot(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/rooted");
        a.create("/rooted/app");
        ScenarioClient b = stage.client("b", "/rooted/app");
        b.create("/x", "1", CreateMode.PERSISTENT);
        b.create("/s-", "", CreateMode.EPHEMERAL_SEQUENTIAL);
        b.children("/", b.watcher("children"));
        b.get("/x", b.watcher("data"));
        a.set("/rooted/app/x", "2", 0);
        a.delete("/rooted/app/x", 1);
        b.events();
        a.children("/rooted/app", null);
        b.multi(Op.create("/m", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT), Op.check("/m", 0));
        b.multi(Op.check("/m", 0), Op.check("/none", 0));
        b.create("/");
    }

    private static void missingChroot(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a", "/not/there");
        a.create("/x");
        a.exists("/", null);
    }
}
