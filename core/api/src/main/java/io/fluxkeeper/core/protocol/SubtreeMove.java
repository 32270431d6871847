package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the one transaction that moves a subtree with its ACLs, kinds and sequence counters. Not for applications, and not thread-safe.
 *
 * <p>Check {@link #quotas} first. While {@link #next} returns a path, read that znode's data, then its ACL, then the first {@link #ZNODES_MAX} names of its children, and
 * {@link #add} them. Then send a {@code znode.when} with {@link #conditions} and {@link #operations}. If the subtree has changed meanwhile, a
 * condition is false or a delete fails with {@code NOT_EMPTY}, and nothing is moved.
 */
public final class SubtreeMove {
    /** Each znode takes a delete and a create. */
    public static final int ZNODES_MAX = ClientRequest.MULTI_OPERATIONS_MAX / 2;

    private final ZnodePath from;
    private final ZnodePath to;
    private final Deque<ZnodePath> unread = new ArrayDeque<>();
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Operation> deletes = new ArrayList<>();
    private final List<Operation> creates = new ArrayList<>();
    private final List<Operation> counters = new ArrayList<>();
    private final TransactionPacker packer =
            new TransactionPacker(ClientRequest.MULTI_OPERATIONS_MAX, TransactionPacker.BYTES_MAX);

    /** @throws IllegalArgumentException if one of these absolute paths contains the other, or is in {@code /zookeeper} */
    public SubtreeMove(ZnodePath from, ZnodePath to) {
        if (from.contains(to) || to.contains(from)) {
            throw new IllegalArgumentException("the source and the destination of a move must not contain each other");
        }
        if (Stream.of(from, to).anyMatch(ZnodePath.of("/zookeeper")::contains)) {
            throw new IllegalArgumentException("/zookeeper is reserved, so nothing can be moved into it or out of it");
        }
        this.from = from;
        this.to = to;
        unread.add(from);
    }

    /** Returns a znode that must not exist. It does if a quota applies to the source or a descendant, since quotas belong to paths. */
    public ZnodePath quotas() {
        return ZnodePath.of(QuotaPaths.TOP + from);
    }

    public ServerReply.Refused quotaRefusal() {
        return refusal(
                ErrorCode.BAD_ARGUMENTS,
                from,
                "a quota at or below " + from + " would stay behind; delete it, and set it again after the move");
    }

    /** Returns the znode to read next; null once the plan is complete. */
    public @Nullable ZnodePath next() {
        return unread.peek();
    }

    /** Adds the {@link #next} znode. Returns why the subtree cannot be moved; null if there is no obstacle so far. */
    public ServerReply.@Nullable Refused add(ServerReply.Data value, ServerReply.Access access, List<String> children) {
        ZnodePath znode = unread.remove();
        List<Acl> acl = Acls.explicit(access.acl());
        if (!value.stat().ephemeralOwner().equals(SessionId.NONE)) {
            return refusal(ErrorCode.BAD_ARGUMENTS, znode, znode + " is ephemeral; stop the client that owns it first");
        }
        if (Acls.isMasked(acl)) {
            return refusal(
                    ErrorCode.NO_AUTH, znode, "moving the password hashes in the ACL of " + znode + " needs ADMIN");
        }
        ZnodePath target =
                ZnodePath.of(to.value() + znode.value().substring(from.value().length()));
        List<Operation> counter = counter(target, value.stat(), acl);
        List<Acl> initialAcl = counter.size() < 2
                ? acl
                : Stream.concat(acl.stream(), Stream.of(new Acl(Acl.ADMIN, Acl.OPEN.identity())))
                        .toList();
        CreateMode mode = access.container() ? CreateMode.CONTAINER : CreateMode.PERSISTENT;
        conditions.add(new Condition.Unchanged(
                znode, value.stat().mzxid(), access.stat().aversion()));
        deletes.add(new Operation.Delete(znode, Operation.ANY_VERSION));
        creates.add(new Operation.Create(
                target.value(), value.data(), mode, initialAcl, access.ttlMillis(), Set.of(CreateOption.RESTORED_ACL)));
        counters.addAll(counter);
        children.forEach(name -> unread.add(znode.child(name)));
        List<Operation> added = Stream.concat(Stream.of(deletes.getLast(), creates.getLast()), counter.stream())
                .toList();
        return packer.add(List.of(conditions.getLast()), added, 0) || znodes() + unread.size() > ZNODES_MAX
                ? refusal(
                        ErrorCode.BAD_ARGUMENTS,
                        from,
                        from + " does not fit into one transaction, which moves up to " + ZNODES_MAX + " znodes and "
                                + (TransactionPacker.BYTES_MAX >> 10)
                                + " KiB; stop its writers, copy it, and then delete it")
                : null;
    }

    /**
     * Raising a counter needs ADMIN. A creator may choose any ACL, so the znode grants that to everybody until the same transaction revokes
     * it.
     */
    private static List<Operation> counter(ZnodePath target, Stat stat, List<Acl> acl) {
        int next = (stat.cversion() + stat.numChildren()) >>> 1;
        if (next <= stat.numChildren()) { // creating the children restores it
            return List.of();
        }
        Operation raise = new RecipeOperation.Sequence(target, next);
        return AccessRules.allow(acl, Acl.ADMIN, List.of())
                ? List.of(raise)
                : List.of(raise, new Operation.SetAcl(target, acl, Operation.ANY_VERSION));
    }

    private static ServerReply.Refused refusal(ErrorCode code, ZnodePath path, String why) {
        return ServerReply.Refused.at(Zxid.ZERO, code, path.value(), "nothing was moved: " + why);
    }

    public int znodes() {
        return creates.size();
    }

    public List<Condition> conditions() {
        return List.copyOf(conditions);
    }

    /** The deletes come first, so that a quota which covers both places need not have room for both. */
    public List<Operation> operations() {
        return Stream.of(deletes.reversed(), creates, counters)
                .flatMap(List::stream)
                .toList();
    }
}
