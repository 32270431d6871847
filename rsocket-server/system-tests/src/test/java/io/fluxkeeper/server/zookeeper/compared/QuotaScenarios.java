package io.fluxkeeper.server.zookeeper.compared;

import java.util.List;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.ZooDefs.Ids;
import org.jspecify.annotations.Nullable;

/** Quota scenarios: how usage is counted, which writes are rejected, and what the quota znodes show. */
final class QuotaScenarios {
    private static final String TOP = "/zookeeper/quota";

    private QuotaScenarios() {}

    static final List<Scenario> ALL = List.of(
            new Scenario("quotas of znodes", QuotaScenarios::znodes),
            new Scenario("quotas of bytes", QuotaScenarios::bytesOfData),
            new Scenario("soft quotas", QuotaScenarios::soft),
            new Scenario("quotas in any order", stage -> random(stage, 7)),
            new Scenario("quotas in any other order", stage -> random(stage, 8)));

    /** Sets the limits as {@code setquota} does. */
    private static void limit(ScenarioClient a, String path, int count, int hardCount, int bytes, int hardBytes)
            throws Exception {
        StatsTrack limits = new StatsTrack();
        limits.setCount(count);
        limits.setCountHardLimit(hardCount);
        limits.setBytes(bytes);
        limits.setByteHardLimit(hardBytes);
        a.create(TOP + path);
        a.create(TOP + path + "/zookeeper_limits", limits.toString(), CreateMode.PERSISTENT);
        a.create(TOP + path + "/zookeeper_stats", "count=0,bytes=0", CreateMode.PERSISTENT);
        look(a, path);
    }

    private static void look(ScenarioClient a, String path) throws Exception {
        a.get(TOP + path + "/zookeeper_limits", null);
        a.get(TOP + path + "/zookeeper_stats", null);
        a.exists(TOP + path + "/zookeeper_stats", null);
        a.children(TOP + path, null);
    }

    private static void znodes(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/counted", "12345", CreateMode.PERSISTENT);
        a.create("/counted/there", "67", CreateMode.PERSISTENT);
        limit(a, "/counted", -1, 4, -1, -1);
        a.create("/counted/there/deep");
        a.create("/counted/s-", "", CreateMode.EPHEMERAL_SEQUENTIAL);
        a.create("/counted/more");
        a.create("/counted/there/more", "", CreateMode.CONTAINER);
        a.create("/counted/there");
        a.create("/counted/none/more");
        a.create("/countedAnew");
        a.set("/counted", "any length will do", -1);
        a.multi(Op.create("/counted/more", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        look(a, "/counted");
        a.delete("/counted/there/deep", -1);
        a.create("/counted/more");
        look(a, "/counted");
        a.set(TOP + "/counted/zookeeper_limits", "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=5", -1);
        a.create("/counted/evenMore");
        a.create("/counted/tooMuch");
        a.delete(TOP + "/counted/zookeeper_limits", -1);
        a.delete(TOP + "/counted/zookeeper_stats", -1);
        a.create("/counted/tooMuch");
    }

    private static void bytesOfData(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/weighed", "12345", CreateMode.PERSISTENT);
        a.create("/weighed/a", "1234567890", CreateMode.PERSISTENT);
        limit(a, "/weighed", -1, -1, -1, 12);
        a.set("/weighed", "1234", -1);
        a.set("/weighed", "54321", -1);
        a.set("/weighed", "12", -1);
        a.set("/weighed/a", "1234567890", 0);
        a.set("/weighed/a", "123456789012", 7);
        a.set("/weighed/a", null, -1);
        a.create("/weighed/b", "12345678", CreateMode.PERSISTENT);
        a.create("/weighed/b");
        a.create("/weighed/c", "1234567", CreateMode.PERSISTENT);
        a.set("/weighed/none", "1234567890123", -1);
        look(a, "/weighed");
    }

    private static void soft(ScenarioContext stage) throws Exception {
        ScenarioClient a = stage.client("a");
        a.create("/soft");
        limit(a, "/soft", 1, -1, 3, -1);
        a.create("/soft/a", "12345", CreateMode.PERSISTENT);
        a.set("/soft/a", "123456", -1);
        look(a, "/soft");
    }

    private static void random(ScenarioContext stage, long seed) throws Exception {
        Random random = new Random(seed);
        ScenarioClient a = stage.client("a");
        String top = "/limited-" + seed;
        a.create(top);
        limit(a, top, 3, 7, 20, 40);
        for (int i = 0; i < 150; i++) {
            String path = top + "/" + random.nextInt(3) + (random.nextBoolean() ? "" : "/" + random.nextInt(4));
            switch (random.nextInt(5)) {
                case 0 -> a.delete(path, -1);
                case 1 -> a.set(path, data(random), random.nextInt(3) - 1);
                case 2 -> a.get(TOP + top + "/zookeeper_stats", null);
                default -> a.create(path, String.valueOf(data(random)), CreateMode.PERSISTENT);
            }
        }
    }

    private static @Nullable String data(Random random) {
        return random.nextInt(6) == 0 ? null : "x".repeat(random.nextInt(16));
    }
}
