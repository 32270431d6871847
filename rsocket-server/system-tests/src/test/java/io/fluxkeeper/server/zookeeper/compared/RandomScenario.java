package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.server.zookeeper.compared.ScenarioClient.bytes;

import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

/** Two clients perform seeded random operations on a few znodes, so that they often conflict. */
final class RandomScenario {
    private static final List<String> NAMES = List.of("", "/a", "/b", "/a/c", "/a/d", "/a/c/e");
    private static final List<String> PASSWORDS = List.of("anna:secret", "bert:secret");
    private static final List<CreateMode> MODES = List.of(
            CreateMode.PERSISTENT,
            CreateMode.PERSISTENT,
            CreateMode.EPHEMERAL,
            CreateMode.PERSISTENT_SEQUENTIAL,
            CreateMode.EPHEMERAL_SEQUENTIAL,
            CreateMode.CONTAINER);

    private final Random random;
    private final String top;

    private final boolean withAcls;

    private RandomScenario(long seed, boolean withAcls) {
        this.random = new Random(seed);
        this.top = (withAcls ? "/guarded-" : "/seed-") + seed;
        this.withAcls = withAcls;
    }

    static Scenario of(long seed, int steps) {
        return new Scenario("-Dcompare.seed=" + seed, stage -> new RandomScenario(seed, false).play(stage, steps));
    }

    /** The clients also set ACLs and authenticate along the way. */
    static Scenario withAcls(long seed, int steps) {
        return new Scenario("ACLs, -Dcompare.seed=" + seed, stage -> new RandomScenario(seed, true).play(stage, steps));
    }

    private void play(ScenarioContext stage, int steps) throws Exception {
        List<ScenarioClient> actors = List.of(stage.client("a"), stage.client("b"));
        actors.get(0).create(top);
        for (int i = 0; i < steps; i++) {
            ScenarioClient actor = actors.get(random.nextInt(2));
            if (withAcls && random.nextInt(3) == 0) {
                guard(actor);
            } else {
                step(actor, i);
            }
        }
        for (ScenarioClient actor : actors) {
            actor.events();
        }
    }

    private void step(ScenarioClient actor, int i) throws Exception {
        String path = path();
        switch (random.nextInt(14)) {
            case 0, 1, 2 -> actor.create(path, "data " + i, MODES.get(random.nextInt(MODES.size())));
            case 3, 4 -> actor.set(path, random.nextInt(5) == 0 ? null : "set " + i, version());
            case 5 -> actor.delete(path, version());
            case 6 -> actor.get(path, random.nextBoolean() ? actor.watcher("get " + i) : null);
            case 7 -> actor.exists(path, random.nextBoolean() ? actor.watcher("exists " + i) : null);
            case 8 -> actor.children(path, random.nextBoolean() ? actor.watcher("children " + i) : null);
            case 9, 10 -> actor.multi(operations());
            case 11 ->
                actor.watch(
                        path,
                        "watch " + i,
                        // ZooKeeper's recursive watches also report znodes that the client is not allowed to list.
                        random.nextBoolean() || withAcls ? AddWatchMode.PERSISTENT : AddWatchMode.PERSISTENT_RECURSIVE);
            case 12 -> {
                if (!withAcls) { // ZooKeeper also counts znodes that the client may not list
                    actor.ask("descendants of " + path, zk -> zk.getAllChildrenNumber(path));
                }
            }
            default -> actor.events();
        }
    }

    /** The top znode keeps an open ACL. Otherwise all operations would soon be denied. */
    private void guard(ScenarioClient actor) throws Exception {
        String path = top + NAMES.get(1 + random.nextInt(NAMES.size() - 1));
        List<ACL> acl = acl();
        int version = version();
        switch (random.nextInt(16)) {
            case 0 -> actor.zooKeeper().addAuthInfo("digest", bytes(PASSWORDS.get(random.nextInt(PASSWORDS.size()))));
            case 1, 2, 3, 4 -> actor.acl(path);
            case 5, 6, 7, 8, 9 ->
                actor.ask("create " + path + " " + acl, zk -> zk.create(path, null, acl, CreateMode.PERSISTENT));
            default -> actor.ask("set acl of " + path + " " + acl, zk -> zk.setACL(path, acl, version));
        }
    }

    private List<ACL> acl() throws NoSuchAlgorithmException {
        List<ACL> acl = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            String password = PASSWORDS.get(random.nextInt(PASSWORDS.size()));
            Id id = switch (random.nextInt(6)) {
                case 0 -> Ids.AUTH_IDS;
                case 1 -> new Id("ip", random.nextBoolean() ? "127.0.0.0/8" : "10.0.0.1");
                case 2, 3 -> new Id("digest", DigestAuthenticationProvider.generateDigest(password));
                default -> Ids.ANYONE_ID_UNSAFE;
            };
            acl.add(new ACL(random.nextInt(Perms.ALL + 1), id));
        }
        return acl;
    }

    private Op[] operations() {
        List<Op> operations = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            String path = path();
            operations.add(
                    switch (random.nextInt(4)) {
                        case 0 -> Op.create(path, bytes("multi"), Ids.OPEN_ACL_UNSAFE, MODES.get(random.nextInt(6)));
                        case 1 -> Op.setData(path, bytes("multi"), version());
                        case 2 -> Op.delete(path, version());
                        default -> Op.check(path, version());
                    });
        }
        return operations.toArray(Op[]::new);
    }

    private String path() {
        return top + NAMES.get(random.nextInt(NAMES.size()));
    }

    private int version() {
        return random.nextInt(3) - 1;
    }
}
