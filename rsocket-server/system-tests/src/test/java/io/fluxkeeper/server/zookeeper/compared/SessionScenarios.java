package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.zookeeper.compared.ScenarioClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** Scenarios for sessions, authentication and pipelining. */
final class SessionScenarios {
    private SessionScenarios() {}

    static final List<Scenario> ALL = List.of(
            new Scenario("timeouts", SessionScenarios::timeouts),
            new Scenario("a pipeline", SessionScenarios::pipeline),
            new Scenario("a connection that comes back", SessionScenarios::reconnect),
            new Scenario("a session that moves", SessionScenarios::move),
            new Scenario("a session that another client closed", SessionScenarios::closedElsewhere),
            new Scenario("identities and lists of rights", SessionScenarios::access),
            new Scenario("what lists of rights refuse", SessionScenarios::refusals),
            new Scenario("what lists of rights hide", SessionScenarios::hidden),
            new Scenario("four-letter words", SessionScenarios::words));

    /** These scenarios wait for the minimum session timeout. */
    static final List<Scenario> SLOW = List.of(new Scenario("a session that expires", SessionScenarios::expiry));

    private static void timeouts(ScenarioContext stage) throws Exception {
        for (int timeout : List.of(1_000, 4_000, 17_000, 90_000)) {
            ScenarioClient actor = stage.client("with " + timeout, timeout);
            actor.ask("its timeout", ZooKeeper::getSessionTimeout);
        }
    }

    private static void pipeline(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/pipeline", "0", CreateMode.PERSISTENT);
        a.get("/pipeline", a.watcher("data"));
        int rounds = 40;
        CountDownLatch answered = new CountDownLatch(5 * rounds);
        for (int i = 1; i <= rounds; i++) {
            String step = "in round " + i;
            a.zooKeeper()
                    .setData(
                            "/pipeline",
                            bytes("" + i),
                            i - 1,
                            (code, path, context, stat) -> {
                                a.history().add("set " + step, ScenarioClient.fields("code", code, "", stat));
                                answered.countDown();
                            },
                            null);
            a.zooKeeper()
                    .getData(
                            "/pipeline",
                            i % 7 == 0,
                            (code, path, context, data, stat) -> {
                                a.history()
                                        .add(
                                                "get " + step,
                                                ScenarioClient.fields("code", code, "data", data, "", stat));
                                answered.countDown();
                            },
                            null);
            a.zooKeeper()
                    .delete(
                            "/pipeline",
                            i - 1,
                            (code, path, context) -> {
                                a.history().add("delete " + step, code);
                                answered.countDown();
                            },
                            null);
            a.zooKeeper()
                    .create(
                            "/pipeline/s-",
                            null,
                            Ids.OPEN_ACL_UNSAFE,
                            CreateMode.EPHEMERAL_SEQUENTIAL,
                            (code, path, context, name) -> {
                                a.history().add("create " + step, ScenarioClient.fields("code", code, "name", name));
                                answered.countDown();
                            },
                            null);
            a.zooKeeper()
                    .sync(
                            "/pipeline",
                            (code, path, context) -> {
                                a.history().add("sync " + step, code);
                                answered.countDown();
                            },
                            null);
        }
        assertThat(answered.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        a.events();
    }

    private static void reconnect(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        a.create("/kept", "", CreateMode.EPHEMERAL);
        long session = a.id();
        a.cut();
        a.sees();
        b.exists("/kept", null);
        a.heal();
        a.sees();
        a.ask("the same session", zk -> zk.getSessionId() == session);
        a.exists("/kept", null);
        a.create("/kept", "", CreateMode.EPHEMERAL);
    }

    private static void move(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/moved", "", CreateMode.EPHEMERAL);
        ScenarioClient heir = stage.heir("heir", a);
        a.sees();
        a.cut();
        heir.exists("/moved", null);
        heir.set("/moved", "1", 0);
        ScenarioClient thief = stage.thief("thief", a);
        thief.ask("its state", zk -> zk.getState());
        stage.client("b").exists("/moved", null); // ZooKeeper disconnects the heir before checking the password
    }

    private static void closedElsewhere(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        a.create("/closed", "", CreateMode.EPHEMERAL);
        a.cut();
        a.sees();
        ScenarioClient heir = stage.heir("heir", a);
        heir.zooKeeper().close();
        b.exists("/closed", null);
        a.heal();
        a.sees();
        a.exists("/closed", null);
    }

    private static void expiry(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a", 4_000);
        ScenarioClient b = stage.client("b");
        a.create("/expires", "", CreateMode.EPHEMERAL);
        CountDownLatch gone = new CountDownLatch(1);
        b.zooKeeper().exists("/expires", event -> gone.countDown());
        a.cut();
        a.sees();
        assertThat(gone.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        b.exists("/expires", null);
        a.heal();
        a.sees();
        a.exists("/expires", null);
    }

    private static void access(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/rights");
        a.acl("/rights");
        a.acl("/");
        a.acl("/none");
        a.acl("/zookeeper/config");
        whoAmI(a);
        a.zooKeeper().addAuthInfo("digest", bytes("me:secret"));
        whoAmI(a);
        a.ask(
                "create for its creator",
                zk -> zk.create("/rights/mine", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT));
        a.acl("/rights/mine");
        for (Id id : List.of(
                new Id("ip", "10.0.0.0/8"),
                new Id("ip", "10.0.0.300"),
                new Id("ip", "10.0.0.1/33"),
                new Id("digest", "you:hash"),
                new Id("digest", "you"),
                new Id("world", "someone"),
                new Id("unheard", "of"))) {
            a.ask(
                    "create for " + id,
                    zk -> zk.create(
                            "/rights/" + id.getScheme(),
                            null,
                            Arrays.asList(new ACL(17, id), new ACL(17, id)),
                            CreateMode.PERSISTENT));
        }
        a.acl("/rights/ip");
        a.acl("/rights/digest");
        setAcl(a, "/none", Ids.OPEN_ACL_UNSAFE, -1);
        setAcl(a, "/rights", List.of(), -1);
        setAcl(a, "/rights", List.of(new ACL(1, new Id("world", "someone"))), -1);
        setAcl(a, "/rights", Ids.OPEN_ACL_UNSAFE, 3);
        setAcl(a, "/rights", Ids.OPEN_ACL_UNSAFE, 0);
        setAcl(a, "/rights/mine", Ids.CREATOR_ALL_ACL, -1);
        setAcl(a, "/zookeeper/config", Ids.OPEN_ACL_UNSAFE, -1);
        setAcl(a, "/rights", Ids.READ_ACL_UNSAFE, -1);
        ScenarioClient b = stage.client("b");
        b.zooKeeper().addAuthInfo("unheard", bytes("of"));
        b.sees();
        b.ask("after that", zk -> {
            try {
                return zk.exists("/", false);
            } catch (KeeperException.ConnectionLossException early) {
                return new KeeperException.AuthFailedException();
            }
        });
    }

    private static void refusals(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.zooKeeper().addAuthInfo("digest", bytes("me:secret"));
        ScenarioClient b = stage.client("b");
        for (int permissions : List.of(0, Perms.READ, Perms.WRITE, Perms.CREATE, Perms.DELETE, Perms.ADMIN)) {
            String path = "/only" + permissions;
            List<ACL> acl = new ArrayList<>(Ids.CREATOR_ALL_ACL);
            acl.add(new ACL(permissions, Ids.ANYONE_ID_UNSAFE));
            a.create(path);
            a.create(path + "/child");
            setAcl(a, path, acl, 0);
            b.acl(path);
            b.exists(path, null);
            b.get(path, null);
            b.children(path, null);
            b.set(path, "x", 7);
            b.set(path, "x", -1);
            b.create(path + "/new");
            b.delete(path + "/child", 7);
            b.delete(path + "/child", -1);
            b.multi(Op.check(path, 0));
            b.multi(Op.create("/whole", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT), Op.setData(path, null, -1));
            b.ask("count below " + path, zk -> zk.getAllChildrenNumber(path));
            setAcl(b, path, Ids.OPEN_ACL_UNSAFE, -1);
        }
    }

    private static void hidden(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.zooKeeper().addAuthInfo("digest", bytes("me:secret"));
        ScenarioClient b = stage.client("b");
        a.create("/turns");
        a.create("/parent");
        b.get("/turns", b.watcher("data"));
        b.children("/parent", b.watcher("children"));
        b.watch("/", "all", AddWatchMode.PERSISTENT_RECURSIVE);
        b.watch("/parent", "parent", AddWatchMode.PERSISTENT);
        setAcl(a, "/turns", Ids.CREATOR_ALL_ACL, -1);
        setAcl(a, "/parent", Ids.CREATOR_ALL_ACL, -1);
        b.events();
        a.set("/turns", "1", -1);
        a.create("/parent/child");
        a.ask("hidden", zk -> zk.create("/hidden", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT));
        b.events();
        setAcl(a, "/turns", Ids.OPEN_ACL_UNSAFE, -1);
        setAcl(a, "/parent", Ids.OPEN_ACL_UNSAFE, -1);
        a.set("/turns", "2", -1);
        a.delete("/parent/child", -1);
        a.delete("/hidden", -1);
        b.events();
    }

    private static void setAcl(ScenarioClient actor, String path, List<ACL> acl, int version) throws Exception {
        List<String> lines = acl.stream()
                .map(line -> line.getPerms() + " " + line.getId().getId())
                .toList();
        actor.ask(
                "set acl of " + path + " " + version + " " + lines,
                zk -> zk.setACL(path, new ArrayList<>(acl), version));
    }

    /** ZooKeeper lists identities in arbitrary order. */
    private static void whoAmI(ScenarioClient actor) throws Exception {
        actor.ask(
                "who am I",
                zk -> zk.whoAmI().stream()
                        .map(who -> who.getAuthScheme() + " " + who.getUser())
                        .sorted()
                        .toList());
    }

    private static void words(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.exists("/", null);
        for (String word : List.of("ruok", "isro")) {
            stage.history().add(word, stage.word(word));
        }
        for (String word : List.of("srvr", "stat", "conf", "envi")) { // the names that status pages look for
            List<String> names = stage.word(word)
                    .lines()
                    .filter(line -> !line.startsWith(" "))
                    .map(line -> line.split("[:=]", 2)[0])
                    .toList();
            stage.history().add(word, names);
        }
        stage.history()
                .add(
                        "mode",
                        stage.word("srvr")
                                .lines()
                                .filter(line -> line.startsWith("Mode"))
                                .toList());
        String monitor = stage.word("mntr");
        for (String name : List.of("server_state", "znode_count", "watch_count", "num_alive_connections")) {
            stage.history().add("mntr " + name, monitor.contains("zk_" + name + "\t"));
        }
        stage.history().add("cons", stage.word("cons").contains("sid=0x" + Long.toHexString(a.id())));
    }
}
