package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Generates a client's workload: all kinds of operations, on few znodes so that clients contend. */
final class OperationMix {
    /** Path prefix of the registers, which are never written in a multi. */
    static final String REGISTER = "/r";

    /** Path prefix of the two znodes that are always set together. */
    static final String PAIR = "/pair-";

    /** Marks a write that the connection rejects as invalid. */
    static final ZnodePath INVALID = ZnodePath.of("/invalid");

    private static final int REGISTERS = 3;

    private static final int RICH_EVERY = 3;

    /** One in this many writes involves containers. */
    private static final int CONTAINERS_EVERY = 5;

    /** In the same runs, one in this many writes involves the quota of {@link #LIMITED}. */
    private static final int QUOTAS_EVERY = 8;

    /** The znode with a quota; many of its children are ephemeral. */
    private static final String LIMITED = "/e";

    private final SplittableRandom random;
    private final boolean containers;
    private final boolean rich;
    private final boolean large;
    private final int client;
    private final String own;
    private final Map<String, Integer> versionsSeen = new HashMap<>();
    private long writes;
    private long values;

    /**
     * @param containers whether to use container znodes
     * @param rich whether to use compound and conditional writes
     */
    OperationMix(int client, boolean containers, boolean rich, boolean large, SplittableRandom random) {
        this.large = large;
        this.rich = rich;
        this.client = client;
        this.containers = containers;
        this.random = random;
        this.own = "/c" + client;
    }

    void saw(String path, int version) {
        versionsSeen.put(path, version);
    }

    /** Returns the next write; {@code stamp} is null for a write outside any session. */
    ClientRequest.WriteRequest write(@Nullable WriteStamp stamp) {
        if (stamp == null) {
            return new ClientRequest.SetData(ZnodePath.of("/u"), value(), Operation.ANY_VERSION, null);
        }
        writes++;
        if (writes <= 4) {
            return beginning((int) writes, stamp);
        }
        if (containers && writes % CONTAINERS_EVERY == 0) {
            return onContainer(stamp);
        }
        if (rich && writes % RICH_EVERY == 0) {
            return onSubtree(stamp);
        }
        if (containers && writes % QUOTAS_EVERY == 0) {
            return onQuota(stamp);
        }
        int luck = random.nextInt(100);
        if (luck < 22) {
            return new ClientRequest.Create(own + "/n-", value(), CreateMode.PERSISTENT_SEQUENTIAL, null, stamp);
        } else if (luck < 55) {
            return onRegister(luck, stamp);
        } else if (luck < 65) {
            String path = "/e/c" + client + "-" + random.nextInt(3);
            return random.nextInt(3) == 0
                    ? new ClientRequest.Delete(ZnodePath.of(path), Operation.ANY_VERSION, stamp)
                    : new ClientRequest.Create(path, value(), CreateMode.EPHEMERAL, null, stamp);
        } else if (luck < 71) {
            return new ClientRequest.Create("/e/s-", value(), CreateMode.EPHEMERAL_SEQUENTIAL, null, stamp);
        } else if (luck < 86) {
            return multi(stamp);
        } else if (luck < 94) {
            String number = String.format("%010d", random.nextInt(12));
            return new ClientRequest.Delete(ZnodePath.of(own + "/n-" + number), Operation.ANY_VERSION, stamp);
        } else if (luck < 96) {
            return new ClientRequest.Create("/e/c" + client + "-0/x", value(), CreateMode.PERSISTENT, null, stamp);
        } else if (luck < 97) {
            return new ClientRequest.Delete(ZnodePath.of("/e"), Operation.ANY_VERSION, stamp);
        } else if (luck < 98) {
            return new ClientRequest.SetData(INVALID, null, Operation.ANY_VERSION, stamp);
        }
        return new ClientRequest.SetData(ZnodePath.of(own), value(), Operation.ANY_VERSION, stamp);
    }

    private ClientRequest.WriteRequest beginning(int number, WriteStamp stamp) {
        if (number == 4) {
            return new ClientRequest.Multi(
                    List.of(
                            new Operation.Create(PAIR + "a", value(0), CreateMode.PERSISTENT, null),
                            new Operation.Create(PAIR + "b", value(0), CreateMode.PERSISTENT, null)),
                    stamp);
        }
        String path = number == 1 ? own : number == 2 ? "/e" : "/u";
        return new ClientRequest.Create(path, value(), CreateMode.PERSISTENT, null, stamp);
    }

    /** All clients share two containers, which appear and disappear with their children. */
    private ClientRequest.WriteRequest onContainer(WriteStamp stamp) {
        String path = "/k" + random.nextInt(2);
        return switch (random.nextInt(5)) {
            case 0, 1 -> new ClientRequest.Create(path, value(), CreateMode.CONTAINER, null, stamp);
            case 2 -> new ClientRequest.Create(path + "/x", value(), CreateMode.PERSISTENT, null, stamp);
            default -> new ClientRequest.Delete(ZnodePath.of(path + "/x"), Operation.ANY_VERSION, stamp);
        };
    }

    /** All clients share two subtrees. */
    private ClientRequest.WriteRequest onSubtree(WriteStamp stamp) {
        ZnodePath top = ZnodePath.of("/x" + random.nextInt(2));
        ZnodePath low = top.child("y" + random.nextInt(3)).child("z" + random.nextInt(3));
        Set<CreateOption> options =
                random.nextBoolean() ? Set.of(CreateOption.PARENTS) : Set.of(CreateOption.PARENTS, CreateOption.OR_GET);
        return switch (random.nextInt(7)) {
            case 0, 1, 2 ->
                new ClientRequest.Create(low.value(), value(), CreateMode.PERSISTENT, null, null, options, stamp);
            case 3 -> new ClientRequest.DeleteSubtree(top, random.nextBoolean(), stamp);
            case 4 -> new ClientRequest.SetData(low, value(), Operation.ANY_VERSION, true, stamp);
            case 5 -> new ClientRequest.Delete(low, Operation.ANY_VERSION, true, stamp);
            default -> {
                Operation create =
                        new Operation.Create(low.value(), value(), CreateMode.PERSISTENT, null, null, options);
                yield new ClientRequest.When(
                        List.of(condition(top), condition(low)),
                        List.of(create, new Operation.SetData(top, value(), Operation.ANY_VERSION)),
                        List.of(new Operation.DeleteSubtree(top, false), create),
                        stamp);
            }
        };
    }

    private Condition condition(ZnodePath path) {
        return switch (random.nextInt(4)) {
            case 0 -> new Condition.Exists(path);
            case 1 -> new Condition.Version(path, random.nextInt(2));
            case 2 -> new Condition.Data(path, null);
            default -> new Condition.Absent(path);
        };
    }

    /** Sets, changes and removes quotas; these writes are rejected until the semantics version supports quotas. */
    private ClientRequest.WriteRequest onQuota(WriteStamp stamp) {
        String path = QuotaPaths.limits(LIMITED);
        byte[] limits = new QuotaLimits(3L, null, 2L + random.nextInt(8), 8L * random.nextInt(12)).toBytes();
        if (writes == QUOTAS_EVERY) {
            return new ClientRequest.Create(QuotaPaths.TOP + LIMITED, null, CreateMode.PERSISTENT, null, stamp);
        }
        return switch (random.nextInt(6)) {
            case 0 -> new ClientRequest.Delete(ZnodePath.of(path), Operation.ANY_VERSION, stamp);
            case 1, 2 -> new ClientRequest.SetData(ZnodePath.of(path), limits, Operation.ANY_VERSION, stamp);
            default -> new ClientRequest.Create(path, limits, CreateMode.PERSISTENT, null, stamp);
        };
    }

    private ClientRequest.WriteRequest onRegister(int luck, WriteStamp stamp) {
        String path = REGISTER + random.nextInt(REGISTERS);
        int version = random.nextBoolean() ? Operation.ANY_VERSION : versionsSeen.getOrDefault(path, 0);
        if (luck < 32) {
            return new ClientRequest.Create(path, value(), CreateMode.PERSISTENT, null, stamp);
        } else if (luck < 49) {
            return new ClientRequest.SetData(ZnodePath.of(path), value(), version, stamp);
        }
        return new ClientRequest.Delete(ZnodePath.of(path), version, stamp);
    }

    /** Sets both znodes of the pair to one value. Some multis contain more operations, and some of those fail. */
    private ClientRequest.WriteRequest multi(WriteStamp stamp) {
        byte[] value = value();
        Operation a = new Operation.SetData(ZnodePath.of(PAIR + "a"), value, Operation.ANY_VERSION);
        Operation b = new Operation.SetData(ZnodePath.of(PAIR + "b"), value, Operation.ANY_VERSION);
        Operation third = switch (random.nextInt(4)) {
            case 0 -> new Operation.Check(ZnodePath.of(own), random.nextInt(2));
            case 1 -> new Operation.Create(own + "/m-", value, CreateMode.PERSISTENT_SEQUENTIAL, null);
            case 2 -> new Operation.Create("/e/s-", value, CreateMode.EPHEMERAL_SEQUENTIAL, null);
            default -> new Operation.Delete(ZnodePath.of(own + "/nothing"), Operation.ANY_VERSION);
        };
        boolean two = random.nextInt(3) > 0;
        return new ClientRequest.Multi(two ? List.of(a, b) : List.of(a, third, b), stamp);
    }

    ClientRequest.ReadRequest read(ReadStamp stamp) {
        return switch (random.nextInt(6)) {
            case 0 -> new ClientRequest.GetData(ZnodePath.of(REGISTER + random.nextInt(REGISTERS)), stamp);
            case 1 -> new ClientRequest.GetData(ZnodePath.of(PAIR + (random.nextBoolean() ? "a" : "b")), stamp);
            case 2 -> new ClientRequest.Exists(ZnodePath.of("/e/c" + random.nextInt(4) + "-0"), stamp);
            case 3 -> new ClientRequest.Children(ZnodePath.of("/e"), null, null, stamp);
            case 4 -> new ClientRequest.Children(ZnodePath.of(own), "n-0000000002", 3, stamp);
            default -> {
                // a pin belongs to a connection, so reads outside the session use none
                Long pin = stamp.session() == null ? null : ClientRequest.Children.NEW_PIN;
                yield new ClientRequest.Children(ZnodePath.of(own), null, pin == null ? null : 2, pin, stamp);
            }
        };
    }

    /** Returns a read of the shared znodes, or a listing of all child names. */
    ClientRequest.ReadRequest readWhole(ReadStamp stamp) {
        return switch (random.nextInt(6)) {
            case 0, 1 -> readRegister(stamp);
            case 2 -> new ClientRequest.GetData(ZnodePath.of(PAIR + (random.nextBoolean() ? "a" : "b")), stamp);
            case 3 -> new ClientRequest.Exists(ZnodePath.of("/e/c" + random.nextInt(4) + "-0"), stamp);
            case 4 -> new ClientRequest.Exists(ZnodePath.of(REGISTER + random.nextInt(REGISTERS)), stamp);
            default -> new ClientRequest.Children(ZnodePath.of(random.nextBoolean() ? "/e" : own), null, null, stamp);
        };
    }

    /** Requests the next page of a pinned listing. */
    static ClientRequest.Children nextPage(String path, ServerReply.ChildNames page, SessionId session) {
        String last = page.names().get(page.names().size() - 1);
        return new ClientRequest.Children(ZnodePath.of(path), last, 2, page.pin(), new ReadStamp(session, 0, null));
    }

    ClientRequest.GetData readRegister(ReadStamp stamp) {
        return new ClientRequest.GetData(ZnodePath.of(REGISTER + random.nextInt(REGISTERS)), stamp);
    }

    /** Returns a unique value. */
    byte[] value() {
        return value((long) client << 32 | ++values);
    }

    private byte[] value(long value) {
        return large
                ? LargeValues.of(value)
                : ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
}
