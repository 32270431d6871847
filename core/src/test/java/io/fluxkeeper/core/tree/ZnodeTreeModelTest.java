package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the tree with {@link NaiveTree} over thousands of random transactions. They use few names, so that most hit
 * existing znodes and every kind of error occurs.
 */
class ZnodeTreeModelTest {
    private static final int TRANSACTIONS = 3_000;
    private static final int EPHEMERALS_MAX = 6;
    private static final List<String> NAMES = List.of("a", "b", "b!", "c");

    /** Has room for about six unpacked znodes, so that they are evicted even within a transaction. */
    private final ZnodeTree tree = ZnodeTree.withBuiltIns(treeBytes -> 1_600);

    private final NaiveTree model = new NaiveTree();

    /** The znodes as the digest sees them, to check that every change is reported. */
    private final TreeMap<String, Znode> told = new TreeMap<>();

    /** The znodes as a periodically flushed store would hold them. */
    private final TreeMap<String, Znode> stored = new TreeMap<>();

    private final Map<String, Long> hashes = new HashMap<>();
    private long lastHash;

    private Set<ErrorCode> met = EnumSet.noneOf(ErrorCode.class);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void treeMatchesTheReferenceModel(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (String path : ZnodeTree.BUILT_IN) {
            told.put(path, Objects.requireNonNull(tree.get(path)));
            stored.put(path, Objects.requireNonNull(tree.get(path)));
        }
        Zxid zxid = Zxid.of(1, 0);
        for (int i = 0; i < TRANSACTIONS; i++) {
            zxid = zxid.next();
            SessionId session = new SessionId(random.nextInt(4));
            if (session.value() != 0 && random.nextInt(60) == 0) {
                endSession(zxid, session);
            } else if (random.nextInt(40) == 0) {
                deleteContainers(zxid);
            } else {
                execute(random, zxid, i, session);
            }
            if (i % 8 == 0 || i > TRANSACTIONS - 8) { // comparing the whole tree is slower than changing it
                compare("seed " + seed + ", transaction " + i);
            }
        }
        assertThat(met)
                .containsExactlyInAnyOrder(
                        ErrorCode.NO_NODE,
                        ErrorCode.NODE_EXISTS,
                        ErrorCode.BAD_VERSION,
                        ErrorCode.NOT_EMPTY,
                        ErrorCode.NO_CHILDREN_FOR_EPHEMERALS,
                        ErrorCode.TOO_MANY_EPHEMERALS,
                        ErrorCode.BAD_ARGUMENTS);
    }

    @Test
    void sequenceSuffixMatchesStringFormat() {
        SplittableRandom random = new SplittableRandom(1);
        List<Integer> numbers =
                new ArrayList<>(List.of(0, 1, 9, 10, 99_999_999, 2_147_483_647, -1, -2, -123_456_789, -2_147_483_648));
        for (int i = 0; i < 1_000; i++) {
            numbers.add(random.nextInt() >> random.nextInt(32));
        }
        for (int number : numbers) {
            assertThat(SequenceNumber.suffix(number)).isEqualTo(String.format("%010d", number));
        }
    }

    /** Random transactions are unlikely to reach this case. */
    @Test
    void parentRecreatedInTheSameTransactionReplacesTheOldOne() {
        for (String path : ZnodeTree.BUILT_IN) {
            told.put(path, Objects.requireNonNull(tree.get(path)));
            stored.put(path, Objects.requireNonNull(tree.get(path)));
        }
        List<Acl> before = List.of(new Acl(Acl.READ, Identity.ANYONE));
        List<Acl> after = List.of(new Acl(Acl.WRITE, Identity.ANYONE));
        Operation set = new Operation.SetData(ZnodePath.of("/p/c"), null, -1);
        List<List<Operation>> transactions = List.of(
                List.of(create("/p", before), create("/p/c", null)),
                List.of(set),
                List.of(delete("/p/c"), delete("/p"), create("/p", after), create("/p/c", null), set),
                List.of(set));
        for (int i = 0; i < transactions.size(); i++) {
            execute(transactions.get(i), Zxid.of(1, i + 1), 0, SessionId.NONE);
            compare("transaction " + i);
        }
    }

    private static Operation create(String path, @Nullable List<Acl> acl) {
        return new Operation.Create(path, null, CreateMode.PERSISTENT, acl);
    }

    private static Operation delete(String path) {
        return new Operation.Delete(ZnodePath.of(path), -1);
    }

    private void execute(SplittableRandom random, Zxid zxid, long timeMillis, SessionId session) {
        List<Operation> operations = new ArrayList<>();
        for (int count = random.nextInt(3) == 0 ? 1 + random.nextInt(6) : 1; count > 0; count--) {
            operations.add(operation(random));
        }
        execute(operations, zxid, timeMillis, session);
    }

    private void execute(List<Operation> operations, Zxid zxid, long timeMillis, SessionId session) {
        TreePlan plan = tree.plan(zxid, timeMillis, session, EPHEMERALS_MAX)
                .inheritingAcls(true)
                .withInheritingPuts(true)
                .withQueueProgress(true);
        Refused refused = plan.execute(operations, operations.size() > 1);
        ErrorCode expected = model.execute(operations, zxid, timeMillis, session, EPHEMERALS_MAX);
        assertThat(refused == null ? null : refused.code()).as("%s", operations).isEqualTo(expected);
        if (expected != null) {
            met.add(expected);
            return;
        }
        assertThat(plan.results()).hasSameSizeAs(operations);
        install(plan);
    }

    private void endSession(Zxid zxid, SessionId session) {
        TreePlan plan = tree.plan(zxid, 0, session, 0);
        plan.deleteEphemerals();
        model.endOf(session, zxid);
        install(plan);
        assertThat(tree.ephemeralCount(session)).isZero();
    }

    /** Deletes an emptied container if there is one, and checks that no other container can be deleted. */
    private void deleteContainers(Zxid zxid) {
        List<String> left = model.rows.keySet().stream()
                .filter(model::isLeftContainer)
                .limit(2)
                .toList();
        assertThat(tree.emptiedContainers("", 2)).isEqualTo(left);
        String path = left.isEmpty() ? "/a" : left.get(left.size() - 1);
        Znode znode = tree.get(path);
        Zxid pzxid = znode == null ? Zxid.ZERO : znode.pzxid();
        TreePlan plan = tree.plan(zxid, 0, SessionId.NONE, 0);
        Refused refused = plan.deleteContainer(ZnodePath.of(path), pzxid);
        assertThat(refused == null).isEqualTo(!left.isEmpty()).isEqualTo(model.deleteContainer(path, pzxid, zxid));
        if (refused == null) {
            install(plan);
        }
    }

    private void install(TreePlan plan) {
        List<Change> changes = plan.changes();
        assertThat(changes)
                .extracting(change -> new NaiveTree.Event(
                        change.type(),
                        change.path().value(),
                        change.stat(),
                        change.data(),
                        change.acl(),
                        change.otherAcl()))
                .isEqualTo(model.events);
        for (int i = 0; i < changes.size(); i++) {
            assertThat(changes.get(i).ordinal()).isEqualTo(i);
            assertThat(changes.get(i).last()).isEqualTo(i == changes.size() - 1);
        }
        tree.install(plan, new Rows());
    }

    /** Gives each version of a znode a distinct hash, and expects that hash back when the version is removed. */
    private final class Rows implements ZnodeTree.Sink {
        @Override
        public long znodePut(String path, long hashBefore, Znode znode) {
            told.put(path, znode);
            Long before = hashes.put(path, ++lastHash);
            assertThat(hashBefore).as("%s before", path).isEqualTo(before == null ? 0 : before);
            return lastHash;
        }

        @Override
        public void znodeRemoved(String path, long hash) {
            assertThat(told.remove(path)).as("%s was there", path).isNotNull();
            assertThat(hashes.remove(path)).as("%s before", path).isEqualTo(hash);
        }

        @Override
        public void znodeRowPut(String path, boolean added, Znode znode) {
            assertThat(added).as("%s is added", path).isEqualTo(stored.put(path, znode) == null);
        }

        @Override
        public void znodeRowRemoved(String path) {
            assertThat(stored.remove(path)).as("%s has a row", path).isNotNull();
        }
    }

    private static int encodedLength(List<Acl> acl) {
        BinaryWriter out = new BinaryWriter();
        AclCodec.writeAcl(out, acl);
        return out.size();
    }

    private void compare(String when) {
        long untoldBytes = 0;
        for (Map.Entry<String, Znode> each : told.entrySet()) {
            untoldBytes += stored.get(each.getKey()) == each.getValue()
                    ? 0
                    : each.getKey().length()
                            + each.getValue().dataLength()
                            + encodedLength(each.getValue().acl());
        }
        assertThat(tree.dirtyBytes()).as(when).isEqualTo(untoldBytes);
        tree.flushRows(new Rows());
        assertThat(stored).as(when).isEqualTo(told);
        assertThat(tree.size()).as(when).isEqualTo(model.rows.size());
        assertThat(told.keySet()).as(when).isEqualTo(model.rows.keySet());
        for (String path : model.rows.keySet()) {
            Znode znode = Objects.requireNonNull(tree.get(path), path);
            List<String> names = tree.children(path, null, 10_000, 1 << 20).names();
            boolean alike = znode.stat().equals(model.stat(path))
                    && Arrays.equals(znode.data(), model.get(path).data)
                    && Arrays.equals(PackedTreeTest.rowOf(told.get(path)), PackedTreeTest.rowOf(znode))
                    && names.equals(model.children(path));
            assertThat(alike)
                    .as(() -> when + ": " + path + " is " + znode.stat() + " with " + names + "\n" + model)
                    .isTrue();
        }
        tree.audit();
    }

    private static Operation operation(SplittableRandom random) {
        String path = path(random);
        int version = random.nextInt(3) == 0 ? random.nextInt(3) : -1;
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> new Operation.SetData(ZnodePath.of(path), data(random), version);
            case 3 ->
                random.nextInt(4) == 0
                        ? new Operation.DeleteSubtree(ZnodePath.of(path), random.nextBoolean())
                        : new Operation.Delete(ZnodePath.of(path), version);
            case 4, 5 -> new Operation.Delete(ZnodePath.of(path), version);
            case 6 -> new Operation.Check(ZnodePath.of(path), version);
            default -> create(random, path);
        };
    }

    private static Operation create(SplittableRandom random, String path) {
        CreateMode mode = CreateMode.values()[random.nextInt(CreateMode.values().length)];
        boolean sequential = mode.isSequential();
        Set<CreateOption> options = EnumSet.noneOf(CreateOption.class);
        if (random.nextInt(4) == 0) {
            options.add(CreateOption.PARENTS);
        }
        if (random.nextInt(4) == 0) {
            options.add(sequential ? CreateOption.LONG_SEQUENCE : CreateOption.OR_GET);
        }
        if (random.nextInt(4) == 0) {
            options.add(random.nextBoolean() ? CreateOption.INHERIT_ACL : CreateOption.CREATORS_ACL);
        }
        String name = sequential
                ? path.equals("/") || random.nextBoolean() ? path : path + "/"
                : path.equals("/") ? "/a" : path;
        return new Operation.Create(name, data(random), mode, acl(random), null, options);
    }

    private static @Nullable List<Acl> acl(SplittableRandom random) {
        return random.nextBoolean() ? null : List.of(new Acl(1 + random.nextInt(Acl.ALL), Identity.ANYONE));
    }

    private static String path(SplittableRandom random) {
        if (random.nextInt(40) == 0) {
            return ZnodeTree.BUILT_IN.get(random.nextInt(4));
        }
        StringBuilder path = new StringBuilder();
        for (int depth = 1 + random.nextInt(3); depth > 0; depth--) {
            path.append('/').append(NAMES.get(random.nextInt(NAMES.size())));
            if (random.nextInt(8) == 0) { // names that a sequential create may have generated
                path.append("000000000").append(random.nextInt(4));
            }
        }
        return path.toString();
    }

    private static byte @Nullable [] data(SplittableRandom random) {
        return random.nextInt(5) == 0 ? null : new byte[random.nextInt(4)];
    }
}
