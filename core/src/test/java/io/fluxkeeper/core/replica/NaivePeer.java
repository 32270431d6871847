package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.tree.NaiveAccess;
import io.fluxkeeper.core.tree.NaiveTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A reference model of a peer's replies. Its errors have no message text. */
final class NaivePeer {
    static final int EPHEMERALS_MAX = 1;

    final NaiveTree tree = new NaiveTree();
    final NaiveHistory history = new NaiveHistory();
    boolean enforced;
    Zxid applied = Zxid.ZERO;
    long timeMillis;

    /** The permissions that clients lacked while ACLs were not enforced, since the last check. */
    final List<String> lacked = new ArrayList<>();

    /** Whether the current request comes from a ZooKeeper client. */
    boolean fromZooKeeper;

    NaiveAccess access(List<Identity> who) {
        return new NaiveAccess(who, enforced, true);
    }

    /** Returns the error that rejects the write before it is proposed; null if there is none. */
    @Nullable Refused whyNotLogged(List<Operation> operations, List<Identity> who) {
        for (Operation operation : operations) {
            ErrorCode code = whyNotLogged(operation, who);
            if (code != null) {
                return Refused.at(applied, code, operation.target(), "");
            }
        }
        return null;
    }

    private @Nullable ErrorCode whyNotLogged(Operation operation, List<Identity> who) {
        String path = operation.target();
        if (operation instanceof RecipeOperation) {
            return (path + "/").startsWith("/zookeeper/") ? ErrorCode.BAD_ARGUMENTS : null;
        }
        boolean set = operation instanceof Operation.SetData || operation instanceof Operation.SetAcl;
        boolean ofConfig = path.equals("/zookeeper/config") && set || path.startsWith("/zookeeper/config/") && !set;
        if (ofConfig && !(operation instanceof Operation.Check) && !who.contains(Identity.SUPER)) {
            return ErrorCode.NO_AUTH;
        } else if (isClosed() && !who.contains(Identity.SUPER) && isReserved(operation, who)) {
            return ErrorCode.NO_AUTH;
        }
        boolean repairs = who.contains(Identity.SUPER)
                && operation instanceof Operation.SetAcl
                && tree.rows.containsKey(path)
                && restricts(tree.get(path).acl);
        boolean ignored = !enforced && !fromZooKeeper && !repairs && restricts(operation.newAcl());
        return ignored || access(who).isInvalid(operation.newAcl()) ? ErrorCode.INVALID_ACL : null;
    }

    private boolean restricts(@Nullable List<Acl> acl) {
        return Stream.of(Acl.READ, Acl.WRITE, Acl.CREATE, Acl.DELETE, Acl.ADMIN)
                .anyMatch(permission -> !access(List.of()).isListed(acl, permission));
    }

    private boolean isClosed() {
        return enforced && restricts(tree.get("/").acl);
    }

    /**
     * Once the root is restricted, a client may change nothing in {@code /zookeeper} except the quotas that it
     * administers.
     */
    private boolean isReserved(Operation operation, List<Identity> who) {
        String path = operation.target();
        boolean system = (path + "/").startsWith("/zookeeper/");
        Operation.Create create = operation instanceof Operation.Create it ? it : null;
        boolean createsOrDeletes =
                create != null || operation instanceof Operation.Delete || operation instanceof Operation.DeleteSubtree;
        boolean failsAnyway = createsOrDeletes
                && (create == null || !create.mode().isSequential())
                && List.of("/zookeeper", "/zookeeper/config", "/zookeeper/quota")
                        .contains(path);
        if (!system || operation instanceof Operation.Check || failsAnyway) {
            return false;
        }
        boolean staysOpen = !(operation instanceof Operation.SetAcl)
                && !restricts(operation.newAcl())
                && (create == null || create.mode() == CreateMode.PERSISTENT && create.ttl() == null);
        if (!path.startsWith("/zookeeper/quota/") || !staysOpen) {
            return true;
        }
        String subject = path.substring("/zookeeper/quota".length());
        boolean quotaZnode = subject.matches(".+/zookeeper_(limits|stats)");
        boolean empty = create != null && (create.data() == null || create.data().length == 0);
        if (!quotaZnode && (empty || operation instanceof Operation.Delete)) {
            return false;
        }
        ZnodePath nearest = quotaZnode ? ZnodePath.of(subject).parent() : ZnodePath.of(subject.replaceAll("/$", ""));
        while (!tree.rows.containsKey(nearest.value())) {
            nearest = nearest.parent();
        }
        return !access(who).may(tree.get(nearest.value()).acl, Acl.ADMIN);
    }

    @Nullable Refused whyNotLogged(ClientRequest.When request, List<Identity> who) {
        Refused refused = whyNotLogged(request.then(), who);
        return refused == null ? whyNotLogged(request.otherwise(), who) : refused;
    }

    ServerReply choose(ClientRequest.When request, SessionId session, List<Identity> who) {
        String hidden = tree.hidden(request.when(), access(who));
        if (hidden != null) {
            return Refused.at(applied, ErrorCode.NO_AUTH, hidden, "");
        }
        String lackedThere = tree.lacked;
        boolean held = tree.hold(request.when());
        ServerReply reply = execute(held ? request.then() : request.otherwise(), true, session, who);
        if (reply instanceof Refused) {
            return reply;
        }
        lacks(lackedThere == null ? tree.lacked : lackedThere);
        return new ServerReply.Chosen(applied, held, tree.results);
    }

    /** Executes the write at {@link #applied}. */
    ServerReply write(List<Operation> operations, boolean multi, SessionId session, List<Identity> who) {
        ServerReply reply = execute(operations, multi, session, who);
        lacks(tree.lacked);
        return reply;
    }

    void lacks(@Nullable String what) {
        if (what != null) {
            lacked.add(what);
        }
    }

    /** The permission that a client lacks when it sees a znode with that ACL; null if it lacks none. */
    @Nullable String lackOf(String path, @Nullable List<Acl> acl, List<Identity> who) {
        return enforced || access(who).isListed(acl, Acl.READ) ? null : "READ on " + path;
    }

    void watches(String path, List<Identity> who) {
        lacks(tree.rows.containsKey(path) ? lackOf(path, tree.get(path).acl, who) : null);
    }

    /** The session's ephemeral znodes, regardless of their ACLs. */
    ServerReply owned(SessionId session) {
        List<ZnodePath> paths = tree.rows.keySet().stream()
                .filter(path -> tree.get(path).owner == session.value())
                .map(ZnodePath::of)
                .sorted()
                .toList();
        return new ServerReply.Owned(applied, paths, false);
    }

    /** Lists all children, with data and stat for the readable ones. */
    ServerReply list(ClientRequest.ListChildren request, List<Identity> who) {
        ServerReply names = read(new ClientRequest.Children(request.path(), null, null, ReadStamp.NONE), who);
        if (!(names instanceof ServerReply.ChildNames found)) {
            return names;
        }
        List<ListedChild> children = new ArrayList<>();
        for (String name : found.names()) {
            ServerReply child = read(new ClientRequest.GetData(request.path().child(name), ReadStamp.NONE), who);
            children.add(
                    child instanceof ServerReply.Data data
                            ? new ListedChild(name, request.data() ? data.data() : null, data.stat())
                            : new ListedChild(name, null, null));
        }
        return new ServerReply.Listed(applied, children, false, found.stat());
    }

    private ServerReply execute(List<Operation> operations, boolean multi, SessionId session, List<Identity> who) {
        NaiveAccess writer = access(who);
        List<Operation> stored =
                operations.stream().map(operation -> stored(operation, writer)).toList();
        tree.execute(stored, applied, timeMillis, session, EPHEMERALS_MAX, writer);
        NaiveTree.Refusal refused = tree.refusal;
        if (refused != null) {
            Integer operation = multi ? refused.operation() : null;
            return new Refused(
                    applied, refused.code(), refused.path(), "", operation, refused.expected(), refused.actual(), null);
        }
        OperationResult only = multi ? null : tree.results.get(0);
        if (only instanceof OperationResult.Created created) {
            return new ServerReply.Created(applied, created.path(), created.stat());
        } else if (only instanceof OperationResult.DataSet set) {
            return new ServerReply.DataSet(applied, set.stat(), set.previous());
        } else if (only instanceof OperationResult.AclSet set) {
            return new ServerReply.AclSet(applied, set.stat());
        } else if (only instanceof OperationResult.Deleted deleted) {
            return new ServerReply.Deleted(applied, deleted.previous());
        } else if (only instanceof OperationResult.SubtreeDeleted deleted) {
            return new ServerReply.SubtreeDeleted(applied, deleted.deleted(), deleted.more());
        }
        return new ServerReply.MultiDone(applied, tree.results);
    }

    private Operation stored(Operation operation, NaiveAccess writer) {
        if (operation instanceof Operation.Create create && List.of(Acl.OPEN).equals(create.acl())) {
            return new Operation.Create(
                    create.path(), create.data(), create.mode(), null, create.ttl(), create.options());
        } else if (operation instanceof Operation.Create create && create.acl() == null && !fromZooKeeper) {
            Set<CreateOption> options = EnumSet.of(CreateOption.INHERIT_ACL);
            options.addAll(create.options() == null ? Set.of() : create.options());
            return new Operation.Create(create.path(), create.data(), create.mode(), null, create.ttl(), options);
        }
        return operation.newAcl() == null ? operation : operation.withAcl(writer.stored(operation.newAcl()));
    }

    ServerReply read(ClientRequest.ReadRequest request, List<Identity> who) {
        String path = request.subject().value();
        NaiveTree.Row row = tree.rows.get(path);
        if (row == null) {
            return request instanceof ClientRequest.Exists
                    ? new ServerReply.Existence(applied, null)
                    : Refused.at(applied, ErrorCode.NO_NODE, path, "");
        }
        boolean ofAcl = request instanceof ClientRequest.GetAcl;
        NaiveAccess reader = access(who);
        if (!reader.isListed(row.acl, ofAcl ? Acl.READ | Acl.ADMIN : Acl.READ)) {
            if (enforced) {
                return Refused.at(applied, ErrorCode.NO_AUTH, path, "");
            }
            lacked.add("READ on " + path);
        }
        if (request instanceof ClientRequest.GetData) {
            return new ServerReply.Data(applied, row.data, tree.stat(path));
        } else if (request instanceof ClientRequest.Exists) {
            return new ServerReply.Existence(applied, tree.stat(path));
        } else if (request instanceof ClientRequest.Children children) {
            return children(path, children);
        }
        boolean whole = row.acl == null || reader.may(row.acl, Acl.ADMIN);
        List<Acl> acl =
                whole ? row.acl : row.acl.stream().map(NaivePeer::withoutHash).toList();
        return new ServerReply.Access(applied, acl, tree.stat(path), row.container, row.ttl == 0 ? null : row.ttl);
    }

    /** For the root, counts all znodes; elsewhere, only those that the client could find by listing. */
    ServerReply countBelow(String path, List<Identity> who) {
        ServerReply shown = read(new ClientRequest.Children(ZnodePath.of(path), null, null, ReadStamp.NONE), who);
        return shown instanceof Refused
                ? shown
                : new ServerReply.Counted(applied, path.equals("/") ? tree.rows.size() - 1 : listed(path, who));
    }

    private int listed(String path, List<Identity> who) {
        if (!access(who).may(tree.get(path).acl, Acl.READ)) {
            return 0;
        }
        return tree.children(path).stream()
                .mapToInt(name -> 1 + listed(path + "/" + name, who))
                .sum();
    }

    private ServerReply children(String path, ClientRequest.Children request) {
        List<String> behind = tree.children(path).stream()
                .filter(name -> request.after() == null || name.compareTo(request.after()) > 0)
                .toList();
        boolean more = request.limit() != null && request.limit() < behind.size();
        List<String> names = more ? behind.subList(0, request.limit()) : behind;
        return new ServerReply.ChildNames(applied, names, more, tree.stat(path));
    }

    private static Acl withoutHash(Acl line) {
        Identity who = line.identity();
        String name = who.id().split(":", 2)[0];
        return who.scheme().equals("digest") ? new Acl(line.permissions(), new Identity("digest", name + ":x")) : line;
    }
}
