package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.Avoidance;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of the {@link RecipeOperation}s and of claims, as changes to a {@link NaiveTree}. It shares only the
 * znode names with the production code, and leaves out Curator's lock nodes and the limits that need hundreds of znodes.
 */
record NaiveRecipes(NaiveTree tree, Zxid zxid, long timeMillis, long session, int ephemeralsMax) {
    private static final class Rejected extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient NaiveTree.Refusal refusal;

        Rejected(NaiveTree.Refusal refusal) {
            super(null, null, false, false);
            this.refusal = refusal;
        }
    }

    NaiveTree.@Nullable Refusal execute(RecipeOperation operation) {
        try {
            tree.results.add(resultOf(operation));
            return null;
        } catch (Rejected rejected) {
            return rejected.refusal;
        }
    }

    private OperationResult resultOf(RecipeOperation operation) {
        ZnodePath path = operation.path();
        if (operation instanceof RecipeOperation.Lock lock) {
            return lock(lock);
        } else if (operation instanceof RecipeOperation.Unlock unlock) {
            return unlock(path, unlock.token());
        } else if (operation instanceof RecipeOperation.Enqueue put) {
            return enqueue(QueueLayout.of(path), put);
        } else if (operation instanceof RecipeOperation.Join join) {
            return join(QueueLayout.of(path), join);
        } else if (operation instanceof RecipeOperation.Finish finish) {
            return finish(QueueLayout.of(path), finish);
        } else if (operation instanceof RecipeOperation.Leave leave) {
            return leave(QueueLayout.of(path), leave);
        } else if (operation instanceof RecipeOperation.Add add) {
            return add(path, add.amount());
        } else if (operation instanceof RecipeOperation.Held held) {
            check(require(Acl.READ, path).owner != 0, ErrorCode.BAD_ARGUMENTS, path);
            check(row(path).czxid == held.token().value(), ErrorCode.NO_NODE, path);
        } else if (operation instanceof RecipeOperation.Sequence sequence) {
            NaiveTree.Row parent = require(Acl.ADMIN, path);
            parent.creates = Math.max(parent.creates, sequence.next());
        } else if (operation instanceof RecipeOperation.Versions versions) {
            raise(path, versions);
        } else if (operation instanceof RecipeOperation.Purge) {
            touch(ZnodePath.of("/zookeeper"));
        } else {
            throw new AssertionError("the model lacks " + operation);
        }
        return new OperationResult.Checked();
    }

    private OperationResult add(ZnodePath path, long amount) {
        if (!exists(path)) {
            ensure(path.parent());
            create(path, persistent(ZnodeData.text(Long.toString(amount)), null));
            return new OperationResult.Added(amount);
        }
        require(Acl.READ, path);
        String before = text(require(Acl.WRITE, path));
        check(before.matches("(-?[0-9]+)?"), ErrorCode.BAD_ARGUMENTS, path);
        long sum = amount + (before.isEmpty() ? 0 : Long.parseLong(before));
        byte[] after = ZnodeData.text(Long.toString(sum));
        check(fits(path, 0, after.length - before.length()), ErrorCode.QUOTA_EXCEEDED, path);
        row(path).data = after;
        touch(path);
        return new OperationResult.Added(sum);
    }

    // ---- locks

    private OperationResult lock(RecipeOperation.Lock lock) {
        ZnodePath path = lock.path();
        ensure(path, missing -> missing.equals(path) || !missing.parent().isRoot());
        Zxid directory = new Zxid(require(Acl.READ, path).czxid);
        if (lock.noWait()) {
            require(Acl.CREATE, path);
            check(wasFree(lock), ErrorCode.NOT_EMPTY, path);
        }
        boolean permit = lock.kind() == LockKind.PERMIT;
        String prefix = permit
                ? LockNodeName.permitPrefix(directory, lock.permitsMax())
                : LockNodeName.prefix(directory, lock.kind(), false);
        List<OperationResult> nodes = new ArrayList<>();
        while (nodes.size() < lock.permits()) {
            NaiveTree.Row node = ephemeral(lock.data());
            node.version = permit ? 1 : 0;
            nodes.add(create(numbered(path, prefix), node));
        }
        return nodes.get(0);
    }

    private boolean wasFree(RecipeOperation.Lock lock) {
        List<LockNodeName> ahead = tree.rowsBefore.entrySet().stream()
                .filter(row -> row.getValue().owner != 0
                        && lock.path().equals(ZnodePath.of(row.getKey()).parent()))
                .map(row -> LockNodeName.of(row.getKey()))
                .filter(Objects::nonNull)
                .toList();
        return ahead.stream().allMatch(node -> switch (lock.kind()) {
            case EXCLUSIVE -> false;
            case SHARED -> node.kind() == LockKind.SHARED;
            case PERMIT -> ahead.size() + lock.permits() <= Math.min(lock.permitsMax(), node.permitLimit());
        });
    }

    private OperationResult unlock(ZnodePath lock, Zxid token) {
        check(!owns(lock, token), ErrorCode.BAD_ARGUMENTS, lock);
        List<ZnodePath> nodes = children(lock).stream()
                .filter(node -> LockNodeName.of(node.name()) != null && owns(node, token))
                .toList();
        nodes.forEach(this::remove);
        if (!nodes.isEmpty()
                || exists(lock) && !lock.isRoot() && tree.access.isListed(row(lock.parent()).acl, Acl.DELETE)) {
            tree.pruneLock(lock, zxid);
        }
        return new OperationResult.Deleted();
    }

    // ---- queues

    private OperationResult enqueue(QueueLayout queue, RecipeOperation.Enqueue put) {
        queue.required().forEach(this::ensure);
        long failed = count(queue.failed());
        if (count(queue.ready()) + count(queue.delayed()) + failed >= put.capacity()) {
            throw new Rejected(
                    new NaiveTree.Refusal(ErrorCode.QUOTA_EXCEEDED, put.target(), 0, (long) put.capacity(), failed));
        }
        String prefix = ElementName.prefix(put.priority());
        ZnodePath element = put.delayMillis() == 0
                ? numbered(queue.ready(), prefix)
                : numbered(queue.delayed(), ElementName.delayed(timeMillis + put.delayMillis(), prefix));
        return create(element, persistent(put.data(), null));
    }

    private OperationResult join(QueueLayout queue, RecipeOperation.Join join) {
        queue.required().forEach(join.mustExist() ? this::row : this::ensure);
        queue.required().forEach(directory -> require(Acl.READ, directory));
        require(Acl.DELETE, queue.ready());
        require(Acl.CREATE, queue.claims());
        if (!exists(queue.consumers())) {
            insert(queue.consumers(), persistent(null, row(queue.claims()).acl), false);
        }
        ZnodePath consumer = queue.consumers().child(QueueLayout.consumerName(zxid));
        int consumers = children(queue.consumers()).size();
        boolean isNeeded =
                (consumers == 0 || tree.queueProgress) && count(queue.ready()) + count(queue.delayed()) > consumers;
        return isNeeded
                ? createBeyondQuota(consumer, ephemeral(join.data()))
                : create(consumer, ephemeral(join.data()));
    }

    /** Claims elements of a queue whose znodes are open to all. */
    NaiveTree.@Nullable Refusal claim(QueueLayout queue, Zxid token, int count) {
        String consumer = QueueLayout.consumerName(token);
        if (!owns(queue.consumers().child(consumer), token)) {
            return null;
        }
        children(queue.delayed()).stream()
                .filter(element -> ElementName.dueMillis(element.name()) <= timeMillis)
                .forEach(due -> promote(queue, due));
        List<String> consumers = tree.children(queue.consumers().value());
        for (ZnodePath element : children(queue.ready())) {
            ZnodePath claim = queue.claims().child(element.name());
            if (tree.results.size() == count
                    || exists(claim)
                    || Avoidance.in(element.name()).excludes(consumer, consumers, timeMillis)) {
                continue;
            }
            if (!mayOwnMore()) {
                return tree.results.isEmpty() ? NaiveTree.refused(ErrorCode.TOO_MANY_EPHEMERALS, claim.value()) : null;
            }
            touch(element);
            tree.results.add(insert(claim, ephemeral(ZnodeData.text(consumer))));
        }
        return null;
    }

    private void promote(QueueLayout queue, ZnodePath due) {
        String name = ElementName.undelayed(due.name());
        move(
                due,
                ElementName.failures(name) > 0
                        ? queue.ready().child(name)
                        : numbered(queue.ready(), ElementName.prefix(ElementName.priority(name))));
    }

    private OperationResult finish(QueueLayout queue, RecipeOperation.Finish finish) {
        ZnodePath claim = queue.claims().child(finish.element());
        ZnodePath element = queue.ready().child(finish.element());
        check(owns(claim, finish.token()), ErrorCode.NO_NODE, claim);
        String consumer = text(row(claim));
        Zxid created = new Zxid(row(element).czxid);
        remove(claim);
        switch (finish.outcome()) {
            case DONE -> remove(element);
            case RETRY ->
                move(element, queue.delayed().child(ElementName.forRetry(finish, created, consumer, timeMillis)));
            case FAIL -> {
                if (!exists(queue.failed())) {
                    insert(queue.failed(), persistent(null, null));
                }
                ZnodePath failed =
                        queue.failed().child(ElementName.afterFailure(element.name(), created, Avoidance.NONE));
                move(element, failed);
                insert(
                        QueueLayout.reason(failed),
                        persistent(ZnodeData.text(Objects.requireNonNullElse(finish.reason(), "")), null));
            }
            case RELEASE -> {}
        }
        return new OperationResult.Deleted();
    }

    private OperationResult leave(QueueLayout queue, RecipeOperation.Leave leave) {
        String consumer = QueueLayout.consumerName(leave.token());
        for (ZnodePath claim : children(queue.claims())) {
            NaiveTree.Row row = row(claim);
            if (row.owner == session
                    && text(row).equals(consumer)
                    && !leave.keep().contains(new ClaimId(claim.name(), new Zxid(row.czxid)))) {
                remove(claim);
            }
        }
        if (owns(queue.consumers().child(consumer), leave.token())) {
            remove(queue.consumers().child(consumer));
        }
        return new OperationResult.Deleted();
    }

    // ---- znodes

    private static void check(boolean holds, ErrorCode code, ZnodePath path) {
        if (!holds) {
            throw new Rejected(NaiveTree.refused(code, path.value()));
        }
    }

    private boolean exists(ZnodePath path) {
        return tree.rows.containsKey(path.value());
    }

    private NaiveTree.Row row(ZnodePath path) {
        check(exists(path), ErrorCode.NO_NODE, path);
        return tree.get(path.value());
    }

    private NaiveTree.Row require(int permission, ZnodePath path) {
        NaiveTree.Row row = row(path);
        check(!tree.isDenied(permission, path.value()), ErrorCode.NO_AUTH, path);
        return row;
    }

    private boolean owns(ZnodePath path, Zxid token) {
        return exists(path) && row(path).owner == session && row(path).czxid == token.value();
    }

    private boolean mayOwnMore() {
        return tree.rows.values().stream().filter(row -> row.owner == session).count() < ephemeralsMax;
    }

    private boolean fits(ZnodePath path, int znodes, int bytes) {
        return !new NaiveQuotas(tree.rows).refuse(path.value(), znodes, bytes);
    }

    private List<ZnodePath> children(ZnodePath path) {
        return tree.children(path.value()).stream().map(path::child).toList();
    }

    private int count(ZnodePath directory) {
        if (exists(directory)) {
            require(Acl.READ, directory);
        }
        return children(directory).size();
    }

    private static String text(NaiveTree.Row row) {
        return row.data == null ? "" : new String(row.data, StandardCharsets.ISO_8859_1);
    }

    private ZnodePath numbered(ZnodePath directory, String prefix) {
        return directory.child(prefix + String.format("%010d", row(directory).creates));
    }

    private NaiveTree.Row persistent(byte @Nullable [] data, @Nullable List<Acl> acl) {
        return NaiveTree.created(
                new Operation.Create("/any", data, CreateMode.PERSISTENT, acl), zxid.value(), timeMillis, 0);
    }

    private NaiveTree.Row ephemeral(byte @Nullable [] data) {
        NaiveTree.Row row = persistent(data, null);
        row.owner = session;
        return row;
    }

    private void ensure(ZnodePath directory) {
        ensure(directory, missing -> false);
    }

    private void ensure(ZnodePath directory, Predicate<ZnodePath> temporary) {
        if (!exists(directory)) {
            ensure(directory.parent(), temporary);
            NaiveTree.Row row = persistent(null, null);
            row.version = temporary.test(directory) ? 1 : 0;
            create(directory, row);
        }
    }

    private OperationResult create(ZnodePath path, NaiveTree.Row row) {
        boolean fits = fits(path, 1, text(row).length());
        OperationResult created = createBeyondQuota(path, row);
        check(fits, ErrorCode.QUOTA_EXCEEDED, path);
        return created;
    }

    private OperationResult createBeyondQuota(ZnodePath path, NaiveTree.Row row) {
        NaiveTree.Row parent = require(Acl.CREATE, path.parent());
        check(!exists(path), ErrorCode.NODE_EXISTS, path);
        check(parent.owner == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS, path);
        check(row.owner == 0 || mayOwnMore(), ErrorCode.TOO_MANY_EPHEMERALS, path);
        return insert(path, row);
    }

    private OperationResult insert(ZnodePath path, NaiveTree.Row row) {
        return insert(path, row, true);
    }

    private OperationResult insert(ZnodePath path, NaiveTree.Row row, boolean inherits) {
        row(path.parent()).creates++;
        row(path.parent()).pzxid = zxid.value();
        tree.rows.put(path.value(), row);
        if (inherits) {
            tree.inheritInRecipe(path);
        }
        tree.happened(ChangeType.CREATED, path.value(), row);
        return new OperationResult.Created(path, tree.stat(path.value()));
    }

    private void raise(ZnodePath path, RecipeOperation.Versions versions) {
        NaiveTree.Event last = tree.events.isEmpty() ? null : tree.events.remove(tree.events.size() - 1);
        check(
                last != null
                        && last.path().equals(path.value())
                        && (last.type() == ChangeType.CREATED || last.type() == ChangeType.DATA_CHANGED),
                ErrorCode.BAD_ARGUMENTS,
                path);
        boolean created = last.type() == ChangeType.CREATED;
        NaiveTree.Row row = created ? row(path) : require(Acl.WRITE, path);
        row.version = Math.max(row.version, versions.version());
        row.aversion = Math.max(row.aversion, created ? versions.aversion() : 0);
        tree.happened(last.type(), path.value(), row);
    }

    private void touch(ZnodePath path) {
        NaiveTree.Row row = row(path);
        row.version++;
        row.mzxid = zxid.value();
        row.mtime = timeMillis;
        tree.happened(ChangeType.DATA_CHANGED, path.value(), row);
    }

    private void move(ZnodePath from, ZnodePath to) {
        NaiveTree.Row row = row(from);
        remove(from);
        insert(to, persistent(row.data, row.acl));
    }

    private void remove(ZnodePath path) {
        tree.remove(path.value(), zxid.value());
    }
}
