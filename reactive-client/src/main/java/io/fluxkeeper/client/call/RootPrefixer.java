package io.fluxkeeper.client.call;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;

/** Prefixes the paths in a caller's specs, operations and conditions with the client's {@link RootPath}. */
public final class RootPrefixer {
    private static final Operations OPERATIONS = new Operations();
    private static final Conditions CONDITIONS = new Conditions();

    private RootPrefixer() {}

    public static ChildrenSpec spec(RootPath root, ChildrenSpec spec) {
        return new ChildrenSpec(
                root.resolve(spec.path()), spec.after(), spec.pageSize(), spec.pinned(), spec.freshness());
    }

    public static ObserveSpec spec(RootPath root, ObserveSpec spec) {
        return new ObserveSpec(root.resolve(spec.path()), spec.depth(), spec.withData(), spec.endsAtExact());
    }

    public static WatchSpec spec(RootPath root, WatchSpec spec) {
        return new WatchSpec(
                root.resolve(spec.path()),
                spec.scope(),
                spec.depth(),
                spec.types(),
                spec.from(),
                spec.withData(),
                spec.withStat(),
                spec.conflated());
    }

    /**
     * Prefixes the path of a create with the root. The path is concatenated as a string, because the path of a
     * sequential create may end with {@code /}, which {@link ZnodePath} does not allow.
     */
    public static Operation.Create create(RootPath root, Operation.Create create) {
        return root.isNone()
                ? create
                : new Operation.Create(
                        root.top() + create.path(),
                        NullableBytes.of(create.data()),
                        create.mode(),
                        create.acl(),
                        create.ttl(),
                        create.options());
    }

    public static List<Operation> operations(RootPath root, List<Operation> operations) {
        return root.isNone()
                ? List.copyOf(operations)
                : operations.stream()
                        .map(each -> Objects.requireNonNull(each.handledBy(OPERATIONS, root)))
                        .toList();
    }

    public static List<Condition> conditions(RootPath root, List<Condition> conditions) {
        return root.isNone()
                ? conditions
                : conditions.stream()
                        .map(each -> each.handledBy(CONDITIONS, root))
                        .toList();
    }

    public static List<ReadOperation> reads(RootPath root, List<ReadOperation> reads) {
        return root.isNone()
                ? reads
                : reads.stream()
                        .map(each -> at(root.resolve(each.path()), each))
                        .toList();
    }

    private static ReadOperation at(ZnodePath path, ReadOperation read) {
        if (read instanceof ReadOperation.Get) {
            return new ReadOperation.Get(path);
        } else if (read instanceof ReadOperation.Exists) {
            return new ReadOperation.Exists(path);
        } else if (read instanceof ReadOperation.Children) {
            return new ReadOperation.Children(path);
        } else if (read instanceof ReadOperation.GetAcl) {
            return new ReadOperation.GetAcl(path);
        }
        throw new IllegalArgumentException("unsupported read operation for a client with a chroot: " + read);
    }

    private static final class Operations implements Operation.Handler<RootPath, Operation> {
        @Override
        public Operation onCreate(RootPath root, Operation.Create create) {
            return create(root, create);
        }

        @Override
        public Operation onSetData(RootPath root, Operation.SetData set) {
            return new Operation.SetData(
                    root.resolve(set.path()), NullableBytes.of(set.data()), set.version(), set.previous());
        }

        @Override
        public Operation onDelete(RootPath root, Operation.Delete delete) {
            return new Operation.Delete(root.resolve(delete.path()), delete.version(), delete.previous());
        }

        @Override
        public Operation onDeleteSubtree(RootPath root, Operation.DeleteSubtree delete) {
            return new Operation.DeleteSubtree(root.resolve(delete.path()), delete.whole());
        }

        @Override
        public Operation onCheck(RootPath root, Operation.Check check) {
            return new Operation.Check(root.resolve(check.path()), check.version());
        }

        @Override
        public Operation onRecipe(RootPath root, RecipeOperation recipe) {
            return recipe.at(root.resolve(recipe.path()));
        }

        @Override
        public Operation onSetAcl(RootPath root, Operation.SetAcl set) {
            return new Operation.SetAcl(root.resolve(set.path()), set.acl(), set.version());
        }
    }

    private static final class Conditions implements Condition.Handler<RootPath, Condition> {
        @Override
        public Condition onExists(RootPath root, Condition.Exists condition) {
            return new Condition.Exists(root.resolve(condition.path()));
        }

        @Override
        public Condition onAbsent(RootPath root, Condition.Absent condition) {
            return new Condition.Absent(root.resolve(condition.path()));
        }

        @Override
        public Condition onVersion(RootPath root, Condition.Version condition) {
            return new Condition.Version(root.resolve(condition.path()), condition.version());
        }

        @Override
        public Condition onCzxid(RootPath root, Condition.Czxid condition) {
            return new Condition.Czxid(root.resolve(condition.path()), condition.czxid());
        }

        @Override
        public Condition onData(RootPath root, Condition.Data condition) {
            return new Condition.Data(root.resolve(condition.path()), NullableBytes.of(condition.data()));
        }

        @Override
        public Condition onUnchanged(RootPath root, Condition.Unchanged condition) {
            return new Condition.Unchanged(root.resolve(condition.path()), condition.mzxid(), condition.aversion());
        }
    }
}
