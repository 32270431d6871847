package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** Fills a ZooKeeper server with znodes of every kind, and keeps changing them while it writes snapshots. */
final class TreePopulator {
    static final int BRANCHES = 100;
    static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

    private static final int BATCH = 100;
    private static final int ROUNDS_OF_A_SESSION = 20;
    private static final long DAY_MILLIS = 86_400_000;
    private static final List<CreateMode> MODES = List.of(
            CreateMode.PERSISTENT,
            CreateMode.PERSISTENT_SEQUENTIAL,
            CreateMode.CONTAINER,
            CreateMode.PERSISTENT_WITH_TTL);

    private final Random random;
    private final List<String> leaves = new ArrayList<>();
    private final int[] creates = new int[BRANCHES];

    TreePopulator(long seed) {
        random = new Random(seed);
    }

    static String branch(int number) {
        return "/branch-" + number;
    }

    /** Creates a container, a TTL znode and a quota for {@link #checkRules}. */
    static void createRules(ZooKeeper client) throws KeeperException, InterruptedException {
        client.multi(List.of(
                Op.create("/container", null, OPEN, CreateMode.CONTAINER),
                persistent("/container/child", ""),
                Op.create("/ttl", null, OPEN, CreateMode.PERSISTENT_WITH_TTL, 1_000),
                persistent("/ttl/child", ""),
                persistent("/limited", ""),
                persistent("/limited/child", "four"),
                persistent("/zookeeper/quota/limited", ""),
                persistent("/zookeeper/quota/limited/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=3"),
                persistent("/zookeeper/quota/limited/zookeeper_stats", "count=0,bytes=0")));
    }

    private static Op persistent(String path, String text) {
        return Op.create(path, text.getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
    }

    /** Checks that sequence numbers continue, the quota applies, and the container and the TTL znode are deleted. */
    void checkRules(ZooKeeper client) throws KeeperException, InterruptedException {
        for (int i = 0; i < BRANCHES; i++) {
            assertThat(client.create(branch(i) + "/", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL))
                    .endsWith("/%010d".formatted(creates[i]));
        }
        client.create("/limited/third", null, OPEN, CreateMode.PERSISTENT);
        assertThatThrownBy(() -> client.create("/limited/fourth", null, OPEN, CreateMode.PERSISTENT))
                .isInstanceOf(KeeperException.QuotaExceededException.class);
        client.delete("/container/child", -1);
        client.delete("/ttl/child", -1);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(client.getChildren("/", false)).doesNotContain("container", "ttl"));
    }

    void fill(ZooKeeper client, int znodes) throws KeeperException, InterruptedException {
        for (int i = 0; i < BRANCHES; i++) {
            client.create(branch(i), null, OPEN, CreateMode.PERSISTENT);
        }
        while (leaves.size() < znodes) {
            client.multi(Stream.generate(this::createAny).limit(BATCH).toList())
                    .forEach(created -> leaves.add(((OpResult.CreateResult) created).getPath()));
        }
    }

    /** One short session, with about a hundred transactions. */
    void change(ZooKeeper client) throws KeeperException, InterruptedException {
        for (int i = 0; i < ROUNDS_OF_A_SESSION; i++) {
            client.multi(List.of(create(CreateMode.EPHEMERAL_SEQUENTIAL)));
            client.setData(leaves.get(random.nextInt(leaves.size())), value(), -1);
            client.setACL(leaves.get(random.nextInt(leaves.size())), acl(), -1);
            String created =
                    ((OpResult.CreateResult) client.multi(List.of(createAny())).get(0)).getPath();
            client.delete(leaves.set(random.nextInt(leaves.size()), created), -1);
        }
    }

    private Op createAny() {
        return create(MODES.get(random.nextInt(MODES.size())));
    }

    private Op create(CreateMode mode) {
        int branch = random.nextInt(BRANCHES);
        String path = branch(branch) + "/ü" + creates[branch]++ + "-";
        return mode.isTTL() ? Op.create(path, value(), acl(), mode, DAY_MILLIS) : Op.create(path, value(), acl(), mode);
    }

    private byte[] value() {
        byte[] value = new byte[random.nextInt(random.nextInt(20) == 0 ? 4_000 : 100)];
        random.nextBytes(value);
        return value.length == 1 ? null : value;
    }

    private List<ACL> acl() {
        ACL other = new ACL(random.nextInt(32), new Id("digest", "user" + random.nextInt(1_000) + ":hash"));
        return random.nextInt(4) == 0 ? Arrays.asList(ZooDefs.Ids.CREATOR_ALL_ACL.get(0), other) : OPEN;
    }
}
