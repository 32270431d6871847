package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Generates every kind of tree operation, on a few znodes and with ACLs over a few identities. */
final class RandomOperations {
    /** Seeds from this one on include recipe operations. */
    static final long RECIPES_SEED = 1_000_000;

    static final Identity ANNA = new Identity("digest", "anna:hash");
    static final Identity BERT = new Identity("digest", "bert:hash");
    static final Identity CARL = new Identity("sasl", "carl");
    static final Identity NEAR = new Identity("ip", "10.1.2.3");
    static final Identity FAR = new Identity("ip", "2001:db8:0:0:0:0:0:7");

    private static final List<String> NAMES = List.of("a", "b", "b!");
    private static final List<String> LIMITED = List.of("/a", "/a/b", "/b");
    private static final List<String> BUILT_IN = List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota");
    private static final List<Identity> NAMED = List.of(
            Identity.ANYONE,
            Identity.ANYONE,
            new Identity("auth", ""),
            ANNA,
            BERT,
            CARL,
            new Identity("ip", "10.1.0.0/16"),
            new Identity("ip", "10.1.2.4"),
            new Identity("ip", "2001:db8:0:0:0:0:0:0/33"));

    private final SplittableRandom random;

    RandomOperations(SplittableRandom random) {
        this.random = random;
    }

    /** Returns that many seeds without recipe operations, and a quarter as many with them. */
    static long[] seeds(long count) {
        return LongStream.concat(
                        LongStream.rangeClosed(1, count), LongStream.range(RECIPES_SEED, RECIPES_SEED + count / 4))
                .toArray();
    }

    /** @param session whether ephemeral znodes can be created */
    Operation operation(boolean session) {
        ZnodePath path = ZnodePath.of(path());
        int version = random.nextInt(3) == 0 ? random.nextInt(3) : Operation.ANY_VERSION;
        return switch (random.nextInt(12)) {
            case 0, 1 -> new Operation.SetData(path, data(), version);
            case 2, 3 -> new Operation.Delete(path, version);
            case 4 -> new Operation.Check(path, version);
            case 5, 6, 7 -> new Operation.SetAcl(path, acl(), version);
            default -> create(path, session);
        };
    }

    /** An operation that ZooKeeper clients do not have. */
    Operation rich(boolean session) {
        ZnodePath path = ZnodePath.of(path());
        return switch (random.nextInt(5)) {
            case 0 -> new Operation.SetData(path, data(), Operation.ANY_VERSION, true);
            case 1 -> new Operation.Delete(path, Operation.ANY_VERSION, true);
            case 2 -> new Operation.DeleteSubtree(path, random.nextBoolean());
            default -> {
                Operation.Create plain = create(path, session);
                Set<CreateOption> options = EnumSet.of(CreateOption.PARENTS);
                if (random.nextBoolean()) {
                    options.add(plain.mode().isSequential() ? CreateOption.LONG_SEQUENCE : CreateOption.OR_GET);
                }
                yield new Operation.Create(plain.path(), plain.data(), plain.mode(), plain.acl(), plain.ttl(), options);
            }
        };
    }

    /**
     * A recipe operation for a session, on the same znodes as the other operations. A purge is left out, because it restarts the change log.
     *
     * @param owned an existing znode, preferably an ephemeral one
     * @param token the zxid that created it
     */
    RecipeOperation recipe(ZnodePath owned, Zxid token) {
        ZnodePath path = ZnodePath.of(path());
        ZnodePath parent = owned.isRoot() ? path : owned.parent();
        return switch (random.nextInt(11)) {
            case 0, 1 ->
                new RecipeOperation.Lock(
                        path,
                        LockKind.values()[random.nextInt(LockKind.values().length)],
                        1,
                        1,
                        data(),
                        random.nextBoolean());
            case 2 -> new RecipeOperation.Unlock(parent, token);
            case 3 -> new RecipeOperation.Held(random.nextBoolean() ? owned : path, token);
            case 4 -> new RecipeOperation.Enqueue(path, data(), null, random.nextLong(2), 1 + random.nextInt(2));
            case 5 -> new RecipeOperation.Join(path, data(), random.nextInt(4) == 0);
            case 6 -> new RecipeOperation.Leave(parent.isRoot() ? path : parent.parent(), token, List.of());
            case 7 -> new RecipeOperation.Finish(path, NAMES.get(0), token, null, null, null, null);
            case 8 -> new RecipeOperation.Add(path, random.nextLong(-20, 20));
            case 9 ->
                token.counter() % 3 == 0
                        ? new RecipeOperation.Versions(path, random.nextInt(4), 1)
                        : new RecipeOperation.Sequence(path, random.nextInt(4));
            default -> new RecipeOperation.Put(path, data());
        };
    }

    /** Sets, changes or removes low quotas, including nested ones. */
    Operation limits() {
        String path = QuotaPaths.limits(LIMITED.get(random.nextInt(LIMITED.size())));
        byte[] data = new QuotaLimits(null, null, random.nextLong(1, 4), random.nextLong(8)).toBytes();
        return switch (random.nextInt(5)) {
            case 0 -> new Operation.SetData(ZnodePath.of(path), data, Operation.ANY_VERSION);
            case 1 -> new Operation.Delete(ZnodePath.of(path), Operation.ANY_VERSION);
            default ->
                new Operation.Create(path, data, CreateMode.PERSISTENT, null, null, Set.of(CreateOption.PARENTS));
        };
    }

    /** A conditional write with that stamp. */
    ClientRequest.When when(@Nullable WriteStamp stamp) {
        List<Condition> conditions = new ArrayList<>();
        for (int count = 1 + random.nextInt(2); count > 0; count--) {
            ZnodePath path = ZnodePath.of(path());
            conditions.add(
                    switch (random.nextInt(4)) {
                        case 0 -> new Condition.Exists(path);
                        case 1 -> new Condition.Version(path, random.nextInt(3));
                        case 2 -> new Condition.Data(path, data());
                        default -> new Condition.Absent(path);
                    });
        }
        return new ClientRequest.When(conditions, multi(stamp != null), multi(stamp != null), stamp);
    }

    List<Operation> multi(boolean session) {
        List<Operation> operations = new ArrayList<>();
        for (int count = 1 + random.nextInt(5); count > 0; count--) {
            operations.add(operation(session));
        }
        return operations;
    }

    private Operation.Create create(ZnodePath path, boolean session) {
        CreateMode mode = CreateMode.values()[random.nextInt(CreateMode.values().length)];
        mode = mode.isEphemeral() && !session ? CreateMode.PERSISTENT : mode;
        boolean lives = mode == CreateMode.PERSISTENT || mode == CreateMode.PERSISTENT_SEQUENTIAL;
        Long ttl = lives && random.nextInt(4) == 0 ? 1L + random.nextInt(20) : null;
        String wanted = path.isRoot() ? "/a" : path.value();
        return new Operation.Create(wanted, data(), mode, acl(), ttl);
    }

    ClientRequest.ReadRequest read() {
        ZnodePath path = ZnodePath.of(path());
        return switch (random.nextInt(5)) {
            case 0 -> new ClientRequest.GetData(path, ReadStamp.NONE);
            case 1 -> new ClientRequest.Exists(path, ReadStamp.NONE);
            case 2 -> new ClientRequest.Children(path, null, null, ReadStamp.NONE);
            case 3 -> new ClientRequest.Children(path, NAMES.get(0), 1 + random.nextInt(2), ReadStamp.NONE);
            default -> new ClientRequest.GetAcl(path, ReadStamp.NONE);
        };
    }

    /** Returns a random ACL, occasionally an invalid one; null means open to all. */
    @Nullable List<Acl> acl() {
        int lines = random.nextInt(4);
        if (lines == 0 && random.nextInt(10) > 0) {
            return null;
        }
        List<Acl> acl = new ArrayList<>();
        for (int i = 0; i < lines; i++) {
            int permissions = random.nextInt(3) == 0 ? Acl.ALL : random.nextInt(Acl.ALL + 1);
            acl.add(new Acl(permissions, NAMED.get(random.nextInt(NAMED.size()))));
        }
        if (random.nextInt(30) == 0) {
            acl.add(new Acl(Acl.READ, new Identity("unheard-of", "x")));
        }
        return acl;
    }

    String path() {
        if (random.nextInt(12) == 0) {
            return BUILT_IN.get(random.nextInt(BUILT_IN.size()));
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

    private byte @Nullable [] data() {
        return random.nextInt(5) == 0 ? null : new byte[random.nextInt(4)];
    }
}
