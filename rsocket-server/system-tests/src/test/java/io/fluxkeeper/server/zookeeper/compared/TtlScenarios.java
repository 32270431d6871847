package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.server.zookeeper.compared.ScenarioClient.bytes;
import static io.fluxkeeper.server.zookeeper.compared.ScenarioClient.fields;

import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.Stat;

/** Scenarios for TTL znodes before they expire. The exact time of deletion is unspecified, so it is not compared. */
final class TtlScenarios {
    private static final long DAY_MILLIS = 24 * 3_600_000;
    private static final long MILLIS_MAX = (1L << 40) - 1;

    private TtlScenarios() {}

    static final List<Scenario> ALL = List.of(new Scenario("times to live", TtlScenarios::living));

    private static void living(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        ScenarioClient b = stage.client("b");
        a.create("/living");
        b.children("/living", b.watcher("children"));
        b.exists("/living/day", b.watcher("exists"));
        create(a, "/living/day", CreateMode.PERSISTENT_WITH_TTL, DAY_MILLIS);
        create(a, "/living/day", CreateMode.PERSISTENT_WITH_TTL, DAY_MILLIS);
        create(a, "/living/none/day", CreateMode.PERSISTENT_WITH_TTL, DAY_MILLIS);
        create(a, "/living/s-", CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL, DAY_MILLIS);
        create(a, "/living/longest", CreateMode.PERSISTENT_WITH_TTL, MILLIS_MAX);
        a.create("/living/day/child", "", CreateMode.EPHEMERAL);
        create(a, "/living/day/child/day", CreateMode.PERSISTENT_WITH_TTL, DAY_MILLIS);
        a.set("/living/day", "anew", 0);
        a.delete("/living/day", -1);
        a.multi(
                Op.create("/living/m", bytes("m"), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, DAY_MILLIS),
                Op.setData("/living/m", null, 0));
        a.ask("its ephemerals", zk -> zk.getEphemerals("/living"));
        a.zooKeeper().close();
        b.get("/living/day", null);
        b.children("/living", null);
        b.delete("/living/day", 1);
        b.events();
    }

    private static void create(ScenarioClient a, String path, CreateMode mode, long millis) throws Exception {
        a.ask("create " + path + " " + mode, zk -> {
            Stat stat = new Stat();
            return fields("path", zk.create(path, bytes("x"), Ids.OPEN_ACL_UNSAFE, mode, stat, millis), "", stat);
        });
    }
}
