package io.fluxkeeper.server.zookeeper.compared;

import java.util.List;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooDefs.Ids;

/** Scenarios for watch events, their order, and the removal of watches. */
final class WatchScenarios {
    private WatchScenarios() {}

    static final List<Scenario> ALL = List.of(
            new Scenario("watches for one event", WatchScenarios::oneShot),
            new Scenario("watches and multis", WatchScenarios::multis),
            new Scenario("watches and the end of a session", WatchScenarios::ephemerals),
            new Scenario("persistent watches", WatchScenarios::persistent),
            new Scenario("recursive watches", WatchScenarios::recursive),
            new Scenario("a watch of everything", WatchScenarios::everything),
            new Scenario("watches that are removed", WatchScenarios::removed),
            new Scenario("watches over a lost connection", WatchScenarios::reconnected));

    private static void oneShot(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        a.exists("/once", a.watcher("exists"));
        a.get("/once", a.watcher("get"));
        b.create("/once");
        a.events();
        a.exists("/once", a.watcher("exists"));
        a.get("/once", a.watcher("get"));
        a.children("/once", a.watcher("children"));
        b.set("/once", "1", -1);
        b.set("/once", "2", -1);
        a.events();
        b.create("/once/child");
        b.create("/once/other");
        a.events();
        Watcher both = a.watcher("both");
        a.get("/once/child", both);
        a.children("/once/child", both);
        a.get("/once/other", a.watcher("data of other"));
        a.children("/once/other", a.watcher("children of other"));
        a.children("/once", a.watcher("children"));
        b.delete("/once/child", -1);
        b.delete("/once/other", -1);
        a.events();
    }

    private static void multis(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        a.create("/together");
        a.create("/together/x");
        a.children("/together", a.watcher("children"));
        a.get("/together/x", a.watcher("x"));
        a.exists("/together/y", a.watcher("y"));
        b.multi(
                Op.create("/together/y", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                Op.setData("/together/x", null, -1),
                Op.delete("/together/x", -1));
        a.events();
        a.get("/together/y", a.watcher("y"));
        b.multi(Op.setData("/together/y", null, -1), Op.check("/none", 0));
        a.events();
    }

    private static void ephemerals(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        a.create("/ends");
        b.create("/ends/b", "", CreateMode.EPHEMERAL);
        a.exists("/ends/b", a.watcher("b"));
        a.children("/ends", a.watcher("children"));
        b.zooKeeper().close();
        a.events();
        a.exists("/ends", null);
    }

    private static void persistent(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        a.watch("/stays", "stays", AddWatchMode.PERSISTENT);
        b.create("/stays");
        b.set("/stays", "1", -1);
        b.set("/stays", "2", -1);
        b.create("/stays/child");
        b.set("/stays/child", "1", -1);
        a.events();
        a.get("/stays", a.watcher("once"));
        b.set("/stays", "3", -1);
        b.delete("/stays/child", -1);
        b.delete("/stays", -1);
        b.create("/stays");
        a.events();
    }

    private static void recursive(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        a.watch("/subtree", "all", AddWatchMode.PERSISTENT_RECURSIVE);
        b.create("/subtree");
        b.create("/subtree/x");
        b.create("/subtree/x/y");
        b.create("/subtrees");
        b.set("/subtree/x/y", "1", -1);
        a.events();
        a.children("/subtree/x", a.watcher("children of x"));
        a.watch("/subtree/x", "x", AddWatchMode.PERSISTENT);
        a.get("/subtree/x/y", a.watcher("y"));
        b.delete("/subtree/x/y", -1);
        b.delete("/subtree/x", -1);
        b.delete("/subtree", -1);
        a.events();
    }

    private static void everything(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.watch("/", "all", AddWatchMode.PERSISTENT_RECURSIVE);
        a.create("/seen");
        a.create("/seen/too");
        a.set("/", "", -1);
        a.delete("/seen/too", -1);
        a.events();
    }

    private static void removed(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/removed");
        Watcher data = a.watcher("data");
        Watcher children = a.watcher("children");
        a.get("/removed", data);
        a.children("/removed", children);
        a.watch("/removed", "persistent", AddWatchMode.PERSISTENT);
        a.ask("remove the watch of the children", zk -> {
            zk.removeWatches("/removed", children, WatcherType.Children, false);
            return "done";
        });
        a.ask("remove it again", zk -> {
            zk.removeWatches("/removed", children, WatcherType.Children, false);
            return "done";
        });
        a.set("/removed", "1", -1);
        a.create("/removed/child");
        a.events();
        a.removeAll("/removed", WatcherType.Data);
        a.removeAll("/removed", WatcherType.Any);
        a.removeAll("/removed", WatcherType.Any);
        a.set("/removed", "2", -1);
        a.events();
        a.watch("/removed", "recursive", AddWatchMode.PERSISTENT_RECURSIVE);
        a.removeAll("/removed", WatcherType.Persistent);
        a.removeAll("/removed", WatcherType.PersistentRecursive);
        a.set("/removed", "3", -1);
        a.events();
    }

    private static void reconnected(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        b.create("/back");
        for (String name : List.of("changed", "same", "deleted", "parent", "quiet")) {
            b.create("/back/" + name);
        }
        a.get("/back/changed", a.watcher("changed"));
        a.get("/back/same", a.watcher("same"));
        a.get("/back/deleted", a.watcher("deleted"));
        a.exists("/back/created", a.watcher("created"));
        a.exists("/back/absent", a.watcher("absent"));
        a.children("/back/parent", a.watcher("parent"));
        a.children("/back/quiet", a.watcher("quiet"));
        a.watch("/back/changed", "persistent", AddWatchMode.PERSISTENT);
        a.watch("/back", "recursive", AddWatchMode.PERSISTENT_RECURSIVE);
        a.cut();
        a.sees();
        b.set("/back/changed", "1", -1);
        b.delete("/back/deleted", -1);
        b.create("/back/created");
        b.create("/back/parent/child");
        a.heal();
        a.sees();
        a.events();
        b.set("/back/same", "1", -1);
        b.set("/back/changed", "2", -1);
        b.create("/back/absent");
        b.create("/back/quiet/child");
        a.events();
    }
}
