package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationKind;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Describes the znodes that a recipe may add as ordinary creates, so that they are admitted under the same rules. */
public final class RecipeGrowth {
    private static final Set<CreateOption> PARENTS = Set.of(CreateOption.PARENTS);
    private static final Set<CreateOption> INHERIT_ACL = Set.of(CreateOption.INHERIT_ACL);

    // These stand for names that only the transaction determines.
    private static final String LOCK_NODE =
            LockNodeName.prefix(new Zxid(Long.MAX_VALUE), LockKind.SHARED, false) + SequenceNumber.suffix(0);
    private static final String ELEMENT = ElementName.delayed(0, ElementName.prefix(0)) + SequenceNumber.suffix(0);

    private static final ZnodePath CLAIM =
            QueueLayout.of(ZnodePath.ROOT).claims().child(ELEMENT);

    /** Stands for a counter's value or a consumer's name. */
    private static final byte[] NUMBER = new byte[20];

    private static final int TWINS = 2;

    private RecipeGrowth() {}

    static List<Operation> of(RecipeOperation operation, ZnodeTree tree) {
        ZnodePath path = operation.path();
        return switch (OperationKind.of(operation)) {
            case LOCK -> ofLock((RecipeOperation.Lock) operation, tree);
            case ENQUEUE -> ofEnqueue((RecipeOperation.Enqueue) operation, tree);
            case JOIN -> ofJoin((RecipeOperation.Join) operation, tree);
            case FINISH -> ofFinish((RecipeOperation.Finish) operation);
            case PUT -> List.of(((RecipeOperation.Put) operation).resolved(tree.get(path.value()) != null));
            case ADD ->
                tree.get(path.value()) == null ? List.of(create(path, NUMBER, CreateMode.PERSISTENT)) : List.of();
            case UNLOCK, HELD, LEAVE, SEQUENCE, VERSIONS, PURGE -> List.of();
            case CREATE, SET_DATA, DELETE, DELETE_SUBTREE, CHECK, SET_ACL ->
                throw new IllegalArgumentException("TreeGrowth estimates " + operation.name());
        };
    }

    private static List<Operation> ofLock(RecipeOperation.Lock lock, ZnodeTree tree) {
        int nodes = lock.permits() + (tree.locks().needsTwins(lock.path(), lock.kind()) ? TWINS : 0);
        return Collections.nCopies(
                nodes, create(lock.path().child(LOCK_NODE), lock.data(), CreateMode.EPHEMERAL_SEQUENTIAL));
    }

    private static List<Operation> ofEnqueue(RecipeOperation.Enqueue put, ZnodeTree tree) {
        QueueLayout queue = tree.queues().layoutOf(put.path());
        return withDirectories(
                tree, queue, create(queue.ready().child(ELEMENT), put.data(), CreateMode.PERSISTENT_SEQUENTIAL));
    }

    private static List<Operation> ofJoin(RecipeOperation.Join join, ZnodeTree tree) {
        QueueLayout queue = tree.queues().layoutOf(join.path());
        return withDirectories(
                tree, queue, create(queue.consumers().child(ELEMENT), join.data(), CreateMode.EPHEMERAL_SEQUENTIAL));
    }

    private static List<Operation> ofFinish(RecipeOperation.Finish finish) {
        return finish.outcome() == RecipeOperation.Disposition.FAIL
                ? reason(QueueLayout.of(finish.path()), Objects.requireNonNullElse(finish.reason(), ""))
                : List.of();
    }

    /** The creates that stand for this many claims. */
    public static List<Operation> ofClaims(ZnodePath queue, int count) {
        return Collections.nCopies(
                count,
                new Operation.Create(
                        queue.resolve(CLAIM).value(),
                        NUMBER,
                        CreateMode.EPHEMERAL_SEQUENTIAL,
                        null,
                        null,
                        INHERIT_ACL));
    }

    /** A reason stays on the heap whatever its size, so it counts as several znodes that are too small for a blob. */
    private static List<Operation> reason(QueueLayout queue, String reason) {
        int bytes = BinaryWriter.utf8Length(reason);
        int parts = 1 + bytes / BlobRef.LENGTH_MIN;
        return Collections.nCopies(
                parts,
                create(queue.failed().child(ELEMENT), new byte[bytes / parts], CreateMode.PERSISTENT_SEQUENTIAL));
    }

    private static List<Operation> withDirectories(ZnodeTree tree, QueueLayout queue, Operation create) {
        List<Operation> creates = new ArrayList<>(List.of(create));
        for (ZnodePath directory : queue.required()) {
            if (tree.get(directory.value()) == null) {
                creates.add(create(directory, null, CreateMode.PERSISTENT));
            }
        }
        return creates;
    }

    private static Operation create(ZnodePath path, byte @Nullable [] data, CreateMode mode) {
        return new Operation.Create(path.value(), NullableBytes.of(data), mode, null, null, PARENTS);
    }
}
