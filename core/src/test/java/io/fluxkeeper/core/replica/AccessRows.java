package io.fluxkeeper.core.replica;

import static io.fluxkeeper.core.replica.AccessFixture.isGranted;
import static io.fluxkeeper.core.znode.Acl.ADMIN;
import static io.fluxkeeper.core.znode.Acl.CREATE;
import static io.fluxkeeper.core.znode.Acl.DELETE;
import static io.fluxkeeper.core.znode.Acl.READ;
import static io.fluxkeeper.core.znode.Acl.WRITE;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.watch.ZooKeeperWatches.RestoredWatches;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** The table of the permissions that each request needs. */
final class AccessRows {
    /**
     * A request and the permissions that it needs on the parent and the znode: at least one from each mask in the
     * lists.
     *
     * @param does sends the request and returns whether it succeeded
     */
    record Row(String name, List<Integer> ofParent, List<Integer> ofZnode, Predicate<AccessFixture> does) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static final List<Integer> NONE = List.of();
    private static final List<Integer> READS = List.of(READ);
    private static final ReadStamp NOW = ReadStamp.NONE;

    private final List<Row> rows = new ArrayList<>();

    private AccessRows() {}

    static List<Row> all() {
        AccessRows table = new AccessRows();
        table.creations();
        table.changes();
        table.conditions();
        table.reads();
        table.lists();
        table.watches();
        table.rows.addAll(RecipeAccessRows.all());
        return table.rows;
    }

    private void creations() {
        List<Integer> creates = List.of(CREATE);
        write("create", creates, NONE, s -> create(s.parent.child("new"), CreateMode.PERSISTENT, null));
        write(
                "create with parents",
                NONE,
                creates,
                s -> create(s.znode.child("a").child("b"), CreateMode.PERSISTENT, Set.of(CreateOption.PARENTS)));
        write(
                "create with a long sequence",
                creates,
                NONE,
                s -> create(s.znode, CreateMode.PERSISTENT_SEQUENTIAL, Set.of(CreateOption.LONG_SEQUENCE)));
        for (CreateOption option :
                List.of(CreateOption.INHERIT_ACL, CreateOption.CREATORS_ACL, CreateOption.RESTORED_ACL)) {
            write(
                    "create with " + option,
                    creates,
                    NONE,
                    s -> create(s.parent.child("new"), CreateMode.PERSISTENT, Set.of(option)));
        }
        row("create or get", creates, READS, s -> {
            ServerReply reply = s.ask(create(s.znode, CreateMode.PERSISTENT, Set.of(CreateOption.OR_GET)));
            return !(reply instanceof ServerReply.Refused refused && refused.code() == ErrorCode.NODE_EXISTS)
                    && isGranted(reply);
        });
        write(
                "set a quota",
                NONE,
                List.of(ADMIN),
                s -> new ClientRequest.Create(
                        QuotaPaths.limits(s.znode.value()),
                        QuotaLimits.NONE.toBytes(),
                        CreateMode.PERSISTENT,
                        null,
                        null,
                        Set.of(CreateOption.PARENTS),
                        null));
    }

    private void changes() {
        List<Integer> deletes = List.of(DELETE);
        write("delete", deletes, List.of(DELETE | ADMIN), s -> new ClientRequest.Delete(s.znode, -1, null));
        write(
                "delete, with the previous value",
                deletes,
                List.of(DELETE | ADMIN, READ),
                s -> new ClientRequest.Delete(s.znode, -1, true, null));
        write("delete a subtree", deletes, deletes, s -> new ClientRequest.DeleteSubtree(s.branch, true, null));
        write("set", NONE, List.of(WRITE), s -> new ClientRequest.SetData(s.znode, null, -1, null));
        write(
                "set, with the previous value",
                NONE,
                List.of(WRITE, READ),
                s -> new ClientRequest.SetData(s.znode, null, -1, true, null));
        write("set the ACL", NONE, List.of(ADMIN), s -> new ClientRequest.SetAcl(s.znode, null, -1, null));
        write("check", NONE, READS, s -> new ClientRequest.Multi(List.of(new Operation.Check(s.znode, -1)), null));
    }

    private void conditions() {
        condition("exists", Condition.Exists::new);
        condition("absent", Condition.Absent::new);
        condition("version", path -> new Condition.Version(path, 0));
        condition("czxid", path -> new Condition.Czxid(path, Zxid.ZERO));
        condition("unchanged", path -> new Condition.Unchanged(path, Zxid.ZERO, 0));
        condition("data", path -> new Condition.Data(path, null));
        request(
                "then",
                READS,
                List.of(WRITE),
                s -> new ClientRequest.When(
                        List.of(new Condition.Exists(s.parent)), List.of(set(s)), List.of(delete(s)), null));
        request(
                "otherwise",
                READS,
                List.of(WRITE),
                s -> new ClientRequest.When(
                        List.of(new Condition.Absent(s.parent)), List.of(delete(s)), List.of(set(s)), null));
    }

    private void reads() {
        read("get", READS, ReadOperation.Get::new);
        read("exists", READS, ReadOperation.Exists::new);
        read("children", READS, ReadOperation.Children::new);
        read("get the ACL", List.of(READ | ADMIN), ReadOperation.GetAcl::new);
        request("history", NONE, READS, s -> new ClientRequest.GetHistory(s.znode, null, null, 0, null, NOW));
        request(
                "past",
                NONE,
                READS,
                s -> new ClientRequest.GetPast(s.znode, PointInTime.ofEpochMillis(0), 0, false, null, 0, null, NOW));
        request(
                "see the use of a quota",
                NONE,
                List.of(ADMIN),
                s -> new ClientRequest.Exists(ZnodePath.of(QuotaPaths.use(s.znode.value())), NOW));
    }

    private void lists() {
        request(
                "pinned children",
                READS,
                NONE,
                s -> new ClientRequest.Children(s.parent, null, 9, ClientRequest.Children.NEW_PIN, NOW));
        row("list with data", READS, READS, s -> {
            ServerReply reply = s.ask(new ClientRequest.ListChildren(s.parent, null, null, true, NOW));
            return isGranted(reply)
                    && ((ServerReply.Listed) reply).children().stream().anyMatch(child -> child.stat() != null);
        });
        row(
                "count descendants",
                NONE,
                READS,
                s -> isGranted(s.ask(new FifoRequest.LookUp(FifoRequest.Subject.DESCENDANTS, s.znode.value()))));
        row(
                "own ephemerals, by ZooKeeper's client",
                NONE,
                NONE,
                s -> isGranted(s.ask(new FifoRequest.LookUp(FifoRequest.Subject.EPHEMERALS, s.parent.value()))));
        request(
                "own ephemerals",
                NONE,
                NONE,
                s -> new ClientRequest.ListOwned(null, new ReadStamp(s.session, 0, null)));
    }

    private void watches() {
        row(
                "observe",
                NONE,
                READS,
                s -> s.shows(new ClientRequest.Observe(s.znode, null, null, null, true, null, null)));
        for (WatchScope scope : WatchScope.values()) {
            Function<AccessFixture, ClientRequest.Watch> watch = s -> new ClientRequest.Watch(
                    scope == WatchScope.ZNODE ? s.znode : s.parent,
                    scope,
                    null,
                    null,
                    null,
                    null,
                    true,
                    true,
                    null,
                    null);
            List<Integer> ofParent = scope == WatchScope.ZNODE ? NONE : READS;
            row("watch a change, " + scope, ofParent, READS, s -> s.shows(watch.apply(s), set(s)));
            row("watch a deletion, " + scope, ofParent, READS, s -> s.shows(watch.apply(s), delete(s)));
        }
        row(
                "persistent watch",
                NONE,
                READS,
                s -> s.tells(new FifoRequest.Watch(WatchKind.PERSISTENT, s.znode.value()), set(s)));
        row(
                "persistent watch of children",
                READS,
                NONE,
                s -> s.tells(new FifoRequest.Watch(WatchKind.PERSISTENT, s.parent.value()), delete(s)));
        row(
                "recursive watch",
                READS,
                READS,
                s -> s.tells(new FifoRequest.Watch(WatchKind.RECURSIVE, s.parent.value()), delete(s)));
        row(
                "restored watch",
                NONE,
                READS,
                s -> s.tells(new FifoRequest.Restore(
                        new RestoredWatches(Zxid.ZERO, List.of(s.znode.value()), List.of(), List.of()))));
        row(
                "end a watch",
                NONE,
                NONE,
                s -> isGranted(s.ask(new FifoRequest.FindWatches(Set.of(WatchKind.DATA), s.znode.value(), true))));
    }

    private void row(String name, List<Integer> ofParent, List<Integer> ofZnode, Predicate<AccessFixture> does) {
        rows.add(new Row(name, ofParent, ofZnode, does));
    }

    private void request(
            String name,
            List<Integer> ofParent,
            List<Integer> ofZnode,
            Function<AccessFixture, ClientRequest> request) {
        row(name, ofParent, ofZnode, s -> isGranted(s.ask(request.apply(s))));
    }

    /** Adds rows for the operation alone and as a later operation of a multi. */
    private void write(
            String name,
            List<Integer> ofParent,
            List<Integer> ofZnode,
            Function<AccessFixture, ClientRequest.TreeWrite> write) {
        request(name, ofParent, ofZnode, write::apply);
        row(name + ", in a multi", ofParent, ofZnode, s -> {
            List<Operation> operations = List.of(
                    new Operation.Check(ZnodePath.ROOT, -1),
                    write.apply(s).operations().get(0));
            return isGranted(s.ask(new FifoRequest.Write(operations, true)));
        });
    }

    private void condition(String name, Function<ZnodePath, Condition> condition) {
        request(
                "when " + name,
                NONE,
                READS,
                s -> new ClientRequest.When(List.of(condition.apply(s.znode)), List.of(), List.of(), null));
    }

    /** Adds rows for both ports, with the read alone and combined with others. */
    private void read(String name, List<Integer> ofZnode, Function<ZnodePath, ReadOperation> read) {
        request(name, NONE, ofZnode, s -> read.apply(s.znode).alone());
        row(name + ", in a multiRead", NONE, ofZnode, s -> {
            ServerReply reply =
                    s.ask(new ClientRequest.MultiRead(List.of(read.apply(ZnodePath.ROOT), read.apply(s.znode)), NOW));
            return !(((ServerReply.ManyRead) reply).results().get(1) instanceof ReadResult.Refused);
        });
        row(
                name + ", by ZooKeeper's client",
                NONE,
                ofZnode,
                s -> isGranted(s.ask(new FifoRequest.Read(
                        s.znode.value(), read.apply(s.znode).alone(), null, false))));
        row(name + ", in a multi of ZooKeeper's client", NONE, ofZnode, s -> {
            ServerReply reply =
                    s.ask(new FifoRequest.ReadAll(List.of(read.apply(s.znode).alone())));
            return isGranted(((ServerReply.AllRead) reply).replies().get(0));
        });
    }

    private static ClientRequest.Create create(ZnodePath path, CreateMode mode, Set<CreateOption> options) {
        return new ClientRequest.Create(path.value(), null, mode, null, null, options, null);
    }

    private static Operation set(AccessFixture scene) {
        return new Operation.SetData(scene.znode, null, -1);
    }

    private static Operation delete(AccessFixture scene) {
        return new Operation.Delete(scene.znode, -1);
    }
}
