package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockDirectory;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A minimal reference model of the tree: one sorted map of mutable rows, copied before each transaction and rolled back
 * on an error. Children are found by scanning all paths below the parent.
 */
public final class NaiveTree {
    public TreeMap<String, Row> rows = new TreeMap<>();

    /** The changes made by the last transaction. */
    public List<Event> events = new ArrayList<>();

    /** The result of each operation of the last transaction. */
    public List<OperationResult> results = new ArrayList<>();

    /** Why the last transaction was rejected; null if it was not. */
    public @Nullable Refusal refusal;

    /** The first permission, with its path, that the writer lacked while ACLs were not enforced; null for none. */
    public @Nullable String lacked;

    NaiveAccess access = NaiveAccess.ALL;

    /** Whether a queue admits a consumer per element beyond a quota, as it does from semantics version 8 on. */
    public boolean queueProgress = true;

    /** Whether the znodes of recipe operations inherit ACLs, as they do from semantics version 8 on. */
    public boolean inheritsAcls = true;

    /** Whether the znodes of a put inherit ACLs, as they do from semantics version 10 on. */
    public boolean putsInherit = true;

    /** Whether a znode's own ACL must allow its deletion, as it must from semantics version 10 on. */
    public boolean protectsChildren = true;

    /** The rows before the current transaction. */
    TreeMap<String, Row> rowsBefore = new TreeMap<>();

    private ZnodePath recipePath = ZnodePath.ROOT;

    /**
     * One change.
     *
     * @param stat the znode's stat after the change; like {@code data}, null if it was deleted
     * @param acl the znode's ACL at that time
     * @param otherAcl the parent's ACL at that time; for an ACL change, the previous ACL
     */
    public record Event(
            ChangeType type,
            String path,
            @Nullable Stat stat,
            byte @Nullable [] data,
            @Nullable List<Acl> acl,
            @Nullable List<Acl> otherAcl) {}

    /**
     * An error without its message.
     *
     * @param operation the zero-based index of the failed operation
     * @param expected the expected version; like {@code actual}, null unless the client may know it
     */
    public record Refusal(
            ErrorCode code,
            String path,
            int operation,
            @Nullable Long expected,
            @Nullable Long actual) {}

    /** A znode. */
    public static final class Row {
        public byte @Nullable [] data;
        long czxid;
        long mzxid;
        long pzxid;
        long ctime;
        long mtime;
        int version;
        int creates;
        public long owner;
        public boolean container;

        /** The TTL in milliseconds; 0 for none. */
        public long ttl;

        int aversion;
        public @Nullable List<Acl> acl;

        Row copy() {
            Row copy = new Row();
            copy.data = data;
            copy.czxid = czxid;
            copy.mzxid = mzxid;
            copy.pzxid = pzxid;
            copy.ctime = ctime;
            copy.mtime = mtime;
            copy.version = version;
            copy.creates = creates;
            copy.owner = owner;
            copy.container = container;
            copy.ttl = ttl;
            copy.aversion = aversion;
            copy.acl = acl;
            return copy;
        }
    }

    public NaiveTree() {
        for (String path : List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config")) {
            Row row = new Row();
            row.data = new byte[0];
            rows.put(path, row);
        }
    }

    /** Like {@link #execute(List, Zxid, long, SessionId, int, NaiveAccess)}, with all permissions. */
    public @Nullable ErrorCode execute(
            List<Operation> operations, Zxid zxid, long timeMillis, SessionId session, int max) {
        return execute(operations, zxid, timeMillis, session, max, NaiveAccess.ALL);
    }

    /**
     * Executes the operations atomically.
     *
     * @return the error code; null on success
     */
    public @Nullable ErrorCode execute(
            List<Operation> operations, Zxid zxid, long timeMillis, SessionId session, int max, NaiveAccess writer) {
        TreeMap<String, Row> before = copyOfRows();
        rowsBefore = before;
        begin();
        access = writer;
        for (int i = 0; i < operations.size(); i++) {
            Refusal refused = execute(operations.get(i), i, zxid.value(), timeMillis, session.value(), max);
            if (refused != null) {
                begin();
                rows = before;
                refusal = new Refusal(refused.code, refused.path, i, refused.expected, refused.actual);
                return refused.code;
            }
        }
        return null;
    }

    /** Claims a queue's next elements for a consumer. Returns the error code; null on success. */
    public @Nullable ErrorCode claim(Transaction.Claim claim, Zxid zxid, long timeMillis, int max) {
        TreeMap<String, Row> before = copyOfRows();
        begin();
        access = NaiveAccess.ALL;
        recipePath = claim.queue();
        Refusal refused = new NaiveRecipes(
                        this, zxid, timeMillis, claim.session().value(), max)
                .claim(QueueLayout.of(claim.queue()), claim.consumer(), claim.count());
        if (refused != null) {
            begin();
            rows = before;
        }
        return refused == null ? null : refused.code;
    }

    private TreeMap<String, Row> copyOfRows() {
        TreeMap<String, Row> copy = new TreeMap<>();
        rows.forEach((path, row) -> copy.put(path, row.copy()));
        return copy;
    }

    /** The first znode in the conditions that the reader may not read; null for none. */
    public @Nullable String hidden(List<Condition> conditions, NaiveAccess reader) {
        begin();
        access = reader;
        for (Condition condition : conditions) {
            ZnodePath path = condition.path();
            if (rows.containsKey(path.value()) && isDenied(new Operation.Check(path, -1), path.value())) {
                return path.value();
            }
        }
        return null;
    }

    /** Whether all conditions are true of the current tree. */
    public boolean hold(List<Condition> conditions) {
        return conditions.stream().allMatch(condition -> {
            Row row = rows.get(condition.path().value());
            if (row == null || condition instanceof Condition.Absent) {
                return row == null && condition instanceof Condition.Absent;
            }
            return condition instanceof Condition.Exists
                    || condition instanceof Condition.Version version && version.version() == row.version
                    || condition instanceof Condition.Czxid czxid
                            && czxid.czxid().value() == row.czxid
                    || condition instanceof Condition.Data data && Arrays.equals(data.data(), row.data);
        });
    }

    private void begin() {
        events = new ArrayList<>();
        results = new ArrayList<>();
        refusal = null;
        lacked = null;
    }

    public void endOf(SessionId session, Zxid zxid) {
        begin();
        List<ZnodePath> owned = new ArrayList<>();
        rows.forEach((path, row) -> {
            if (row.owner == session.value()) {
                owned.add(ZnodePath.of(path));
            }
        });
        owned.sort(null);
        for (ZnodePath path : owned) {
            remove(path.value(), zxid.value());
            if (LockNodeName.of(path.name()) != null) {
                pruneLock(path.parent(), zxid);
            }
        }
    }

    /** Deletes a lock's directory and its ancestors, as far as a lock created them and they are unused. */
    void pruneLock(ZnodePath directory, Zxid zxid) {
        Row row = get(directory.value());
        boolean plain = (inheritsAcls || row.acl == null) && !row.container && row.ttl == 0;
        if (plain
                && row.creates > 0
                && children(directory.value()).isEmpty()
                && LockDirectory.isTemporary(stat(directory.value()))) {
            remove(directory.value(), zxid.value());
            pruneLock(directory.parent(), zxid);
        }
    }

    /** @return whether the znode was still the same empty container */
    public boolean deleteContainer(String path, Zxid pzxid, Zxid zxid) {
        begin();
        Row row = rows.get(path);
        boolean left = row != null && isLeftContainer(path) && row.pzxid == pzxid.value();
        if (left) {
            remove(path, zxid.value());
        }
        return left;
    }

    /** @return whether the TTL had expired, at the time that the proposer had seen */
    public boolean deleteExpired(String path, long atMillis, Zxid zxid, long timeMillis) {
        begin();
        boolean over = Objects.equals(expiresAt(path), atMillis) && atMillis <= timeMillis;
        if (over) {
            remove(path, zxid.value());
        }
        return over;
    }

    /** Returns null if the znode has no TTL, has children or does not exist. */
    public @Nullable Long expiresAt(String path) {
        Row row = rows.get(path);
        return row == null || row.ttl == 0 || !children(path).isEmpty() ? null : row.mtime + row.ttl;
    }

    /** Whether the znode is a container that has had children and is now empty. */
    public boolean isLeftContainer(String path) {
        Row row = get(path);
        return row.container && row.creates > 0 && children(path).isEmpty();
    }

    public List<String> children(String path) {
        String prefix = path.equals("/") ? "/" : path + "/";
        List<String> names = new ArrayList<>();
        for (String each : rows.tailMap(prefix).keySet()) {
            if (!each.startsWith(prefix)) {
                break;
            }
            if (each.length() > prefix.length() && each.indexOf('/', prefix.length()) < 0) {
                names.add(each.substring(prefix.length()));
            }
        }
        return names;
    }

    public Stat stat(String path) {
        Row row = get(path);
        int children = children(path).size();
        return new Stat(
                new Zxid(row.czxid),
                new Zxid(row.mzxid),
                row.ctime,
                row.mtime,
                row.version,
                2 * row.creates - children,
                row.aversion,
                new SessionId(row.owner),
                row.data == null ? 0 : row.data.length,
                children,
                new Zxid(row.pzxid));
    }

    public Row get(String path) {
        Row row = rows.get(path);
        if (row == null) {
            throw new AssertionError("no " + path);
        }
        return row;
    }

    /** @param place the operation's index in its transaction */
    private @Nullable Refusal execute(
            Operation operation, int place, long zxid, long timeMillis, long session, int max) {
        if (operation instanceof Operation.Create create) {
            return create(create, place, zxid, timeMillis, session, max);
        } else if (operation instanceof RecipeOperation.Put put) {
            Operation plain = put.resolved(rows.containsKey(put.target()));
            if (putsInherit && plain instanceof Operation.Create create) {
                Set<CreateOption> options = Set.of(CreateOption.PARENTS, CreateOption.INHERIT_ACL);
                plain = new Operation.Create(create.path(), create.data(), create.mode(), null, null, options);
            }
            return execute(plain, place, zxid, timeMillis, session, max);
        } else if (operation instanceof RecipeOperation recipe) {
            recipePath = recipe.path();
            return new NaiveRecipes(this, new Zxid(zxid), timeMillis, session, max).execute(recipe);
        }
        String path = operation.target();
        if (operation instanceof Operation.Delete delete) {
            return delete(delete, zxid, session);
        } else if (operation instanceof Operation.DeleteSubtree subtree) {
            return deleteSubtree(subtree, zxid, session);
        }
        Row row = rows.get(path);
        if (row == null) {
            return refused(ErrorCode.NO_NODE, path);
        }
        if (isDenied(operation, path) || isDeniedInService(operation)) {
            return refused(ErrorCode.NO_AUTH, path);
        }
        Refusal ofPrevious = whyNotReturned(operation, row);
        if (ofPrevious != null) {
            return ofPrevious;
        }
        Previous previous = operation.returnsPrevious() ? new Previous(row.data, stat(path)) : null;
        if (operation instanceof Operation.SetData set
                && new NaiveQuotas(rows).refuse(path, 0, length(set.data()) - length(row.data))) {
            return refused(ErrorCode.QUOTA_EXCEEDED, path);
        }
        boolean ofAcl = operation instanceof Operation.SetAcl;
        Refusal other = whyNotVersion(path, ofAcl ? row.aversion : row.version, expected(operation));
        if (other != null) {
            return other;
        }
        if (operation instanceof Operation.SetData set) {
            row.data = set.data();
            row.version++;
            row.mzxid = zxid;
            row.mtime = timeMillis;
            results.add(new OperationResult.DataSet(stat(path), previous));
            happened(ChangeType.DATA_CHANGED, path, row);
        } else if (operation instanceof Operation.SetAcl set) {
            List<Acl> before = row.acl;
            row.acl = set.acl();
            row.aversion++;
            results.add(new OperationResult.AclSet(stat(path)));
            events.add(new Event(ChangeType.ACL_CHANGED, path, stat(path), row.data, row.acl, before));
        } else {
            results.add(new OperationResult.Checked());
        }
        return null;
    }

    private @Nullable Refusal delete(Operation.Delete delete, long zxid, long session) {
        String path = delete.path().value();
        if (List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config").contains(path)) {
            return refused(ErrorCode.BAD_ARGUMENTS, path);
        }
        if (!rows.containsKey(parentOf(path))) {
            return refused(ErrorCode.NO_NODE, path);
        }
        if (isDenied(delete, parentOf(path)) || isDeniedInService(delete)) {
            return refused(ErrorCode.NO_AUTH, path);
        }
        Row row = rows.get(path);
        if (row == null) {
            return refused(ErrorCode.NO_NODE, path);
        }
        if (isProtected(path, session)) {
            return refused(ErrorCode.NO_AUTH, path);
        }
        Refusal ofPrevious = whyNotReturned(delete, row);
        if (ofPrevious != null) {
            return ofPrevious;
        }
        Refusal other = whyNotVersion(path, row.version, delete.version());
        if (other != null) {
            return other;
        }
        if (!children(path).isEmpty()) {
            return refused(ErrorCode.NOT_EMPTY, path);
        }
        Previous previous = delete.returnsPrevious() ? new Previous(row.data, stat(path)) : null;
        remove(path, zxid);
        results.add(new OperationResult.Deleted(previous));
        return null;
    }

    private @Nullable Refusal whyNotReturned(Operation operation, Row row) {
        String path = operation.target();
        if (operation.returnsPrevious() && isDenied(new Operation.Check(ZnodePath.of(path), -1), path)) {
            return refused(ErrorCode.NO_AUTH, path);
        }
        return operation.returnsPrevious() && length(row.data) > 511 ? refused(ErrorCode.REPLY_TOO_LARGE, path) : null;
    }

    private @Nullable Refusal deleteSubtree(Operation.DeleteSubtree delete, long zxid, long session) {
        String top = delete.path().value();
        if (List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config").contains(top)) {
            return refused(ErrorCode.BAD_ARGUMENTS, top);
        }
        if (rows.containsKey(parentOf(top)) && isDenied(delete, parentOf(top))) {
            return refused(ErrorCode.NO_AUTH, top);
        }
        if (!rows.containsKey(top)) {
            return refused(ErrorCode.NO_NODE, top);
        }
        int known = 0;
        for (String path : rows.keySet()) {
            boolean listed = path.startsWith(top + "/") && access.may(get(parentOf(path)).acl, Acl.READ);
            known += listed || path.equals(top) ? 1 : 0;
        }
        if (!removeAll(delete, top, zxid, session)) {
            return refused(ErrorCode.NO_AUTH, top);
        }
        results.add(new OperationResult.SubtreeDeleted(known, false));
        return null;
    }

    /**
     * Deletes in reverse order.
     *
     * @return whether the writer may delete all these znodes
     */
    private boolean removeAll(Operation.DeleteSubtree delete, String top, long zxid, long session) {
        List<String> names = children(top);
        for (int i = names.size() - 1; i >= 0; i--) {
            if (!removeAll(delete, top + "/" + names.get(i), zxid, session)) {
                return false;
            }
        }
        boolean allowed = !isDenied(delete, parentOf(top)) && !isProtected(top, session);
        if (allowed) {
            remove(top, zxid);
        }
        return allowed;
    }

    /** Whether the znode's own ACL keeps the writer from deleting it. */
    private boolean isProtected(String path, long session) {
        Row row = get(path);
        boolean own = session != 0 && row.owner == session;
        return protectsChildren && !own && !access.isListed(row.acl, Acl.ADMIN) && isDenied(Acl.DELETE, path);
    }

    /** @param asked the znode whose ACL applies */
    private boolean isDenied(Operation operation, String asked) {
        int permission = permission(operation);
        if (access.isConfig(asked)) { // anyone may check it and no one may change it, regardless of its ACL
            return permission != Acl.READ && !access.who().contains(Identity.SUPER);
        }
        return isDenied(permission, asked);
    }

    /**
     * The rules that apply in {@code /zookeeper} in addition to ACLs. Of a quota's znodes, only the limits and their
     * parents are writable.
     */
    private boolean isDeniedInService(Operation operation) {
        String path = operation.target();
        boolean adds = operation instanceof Operation.Create || operation instanceof Operation.SetData;
        if (!path.matches("/zookeeper/quota/.+/zookeeper_limits")) {
            return adds && (path + "/").startsWith("/zookeeper/") && isDenied(Acl.CREATE, "/");
        }
        String limited = parentOf(path).substring("/zookeeper/quota".length());
        if (isDenied(Acl.ADMIN, closest(limited))) {
            return true;
        }
        boolean free = !adds || access.isListed(get("/").acl, Acl.CREATE);
        for (String at = parentOf(limited); !free && !at.equals("/"); at = parentOf(at)) {
            if (rows.containsKey("/zookeeper/quota" + at + "/zookeeper_limits") && isDenied(Acl.ADMIN, closest(at))) {
                return true;
            }
        }
        return false;
    }

    private String closest(String path) {
        return rows.containsKey(path) ? path : closest(parentOf(path));
    }

    boolean isDenied(int permission, String asked) {
        boolean listed = access.isListed(get(asked).acl, permission);
        if (!listed && !access.enforced() && lacked == null) {
            lacked = Acl.nameOf(permission) + " on " + asked;
        }
        return !listed && access.enforced();
    }

    private static int permission(Operation operation) {
        if (operation instanceof Operation.Create) {
            return Acl.CREATE;
        } else if (operation instanceof Operation.Delete || operation instanceof Operation.DeleteSubtree) {
            return Acl.DELETE;
        } else if (operation instanceof Operation.SetData) {
            return Acl.WRITE;
        }
        return operation instanceof Operation.SetAcl ? Acl.ADMIN : Acl.READ;
    }

    static Refusal refused(ErrorCode code, String path) {
        return new Refusal(code, path, 0, null, null);
    }

    private @Nullable Refusal whyNotVersion(String path, long actual, long expected) {
        if (expected == -1 || expected == actual) {
            return null;
        }
        boolean told = access.may(get(path).acl, Acl.READ);
        return new Refusal(ErrorCode.BAD_VERSION, path, 0, expected, told ? actual : null);
    }

    private @Nullable Refusal create(
            Operation.Create create, int place, long zxid, long timeMillis, long session, int max) {
        String parentPath = create.path().substring(0, Math.max(1, create.path().lastIndexOf('/')));
        String nearest = parentPath;
        while (create.has(CreateOption.PARENTS) && !rows.containsKey(nearest)) {
            nearest = parentOf(nearest);
        }
        if (!rows.containsKey(nearest)) {
            return refused(ErrorCode.NO_NODE, create.path());
        }
        if (isDenied(create, nearest) || isDeniedInService(create)) {
            return refused(ErrorCode.NO_AUTH, create.path());
        }
        Refusal ofParents = createParents(create, parentPath, zxid, timeMillis);
        if (ofParents != null) {
            return ofParents;
        }
        Row parent = get(parentPath);
        String number = create.has(CreateOption.LONG_SEQUENCE)
                ? String.format("%019d%04d", zxid, place)
                : String.format("%010d", parent.creates);
        String path = create.mode().isSequential() ? create.path() + number : create.path();
        if (rows.containsKey(path)) {
            if (!create.has(CreateOption.OR_GET) || isDenied(new Operation.Check(ZnodePath.of(path), -1), path)) {
                return refused(ErrorCode.NODE_EXISTS, path);
            }
            results.add(new OperationResult.Created(ZnodePath.of(path), stat(path)));
            return null;
        }
        if (parent.owner != 0) {
            return refused(ErrorCode.NO_CHILDREN_FOR_EPHEMERALS, path);
        }
        if (create.mode().isEphemeral()) {
            if (session == 0) {
                return refused(ErrorCode.BAD_ARGUMENTS, path);
            }
            if (rows.values().stream().filter(row -> row.owner == session).count() >= max) {
                return refused(ErrorCode.TOO_MANY_EPHEMERALS, path);
            }
        }
        if (new NaiveQuotas(rows).refuse(path, 1, length(create.data()))) {
            return refused(ErrorCode.QUOTA_EXCEEDED, path);
        }
        parent.creates++;
        parent.pzxid = zxid;
        rows.put(path, created(create, zxid, timeMillis, session));
        inherit(create, path);
        results.add(new OperationResult.Created(ZnodePath.of(path), stat(path)));
        happened(ChangeType.CREATED, path, get(path));
        return null;
    }

    /** Creates all missing parents, from the top down. */
    private @Nullable Refusal createParents(Operation.Create create, String last, long zxid, long timeMillis) {
        if (rows.containsKey(last)) {
            return null;
        }
        String parentPath = parentOf(last);
        Refusal refused = createParents(create, parentPath, zxid, timeMillis);
        if (refused != null) {
            return refused;
        }
        if (get(parentPath).owner != 0) {
            return refused(ErrorCode.NO_CHILDREN_FOR_EPHEMERALS, create.path());
        }
        if (new NaiveQuotas(rows).refuse(last, 1, 0)) {
            return refused(ErrorCode.QUOTA_EXCEEDED, last);
        }
        get(parentPath).creates++;
        get(parentPath).pzxid = zxid;
        Operation.Create plain = new Operation.Create(last, null, CreateMode.PERSISTENT, create.acl());
        rows.put(last, created(plain, zxid, timeMillis, 0));
        inherit(create, last);
        happened(ChangeType.CREATED, last, get(last));
        return null;
    }

    private void inherit(Operation.Create create, String path) {
        boolean top = create.has(CreateOption.CREATORS_ACL);
        if ((top || create.has(CreateOption.INHERIT_ACL)) && !path.startsWith("/zookeeper/")) {
            inherit(path, top);
        }
    }

    void inheritInRecipe(ZnodePath path) {
        if (inheritsAcls) {
            boolean directory =
                    get(path.value()).owner == 0 && parentOf(path.value()).equals(recipePath.value());
            inherit(
                    path.value(),
                    directory || path.value().length() <= recipePath.value().length());
        }
    }

    private void inherit(String path, boolean top) {
        Row row = get(path);
        List<Acl> above = get(parentOf(path)).acl;
        if (row.acl != null || above == null) {
            return;
        }
        List<Acl> acl = new ArrayList<>();
        for (Acl entry : above) {
            int had = entry.permissions();
            boolean creates = (had & Acl.CREATE) != 0;
            boolean writes = creates && (row.owner != 0 || (had & Acl.DELETE) != 0);
            if (creates && top && entry.identity().equals(Identity.ANYONE)) {
                return;
            }
            boolean hidesHash = above.stream()
                    .anyMatch(other -> other.identity().scheme().equals("digest")
                            && !other.identity().equals(entry.identity()));
            int most = hidesHash ? had | Acl.READ | Acl.WRITE | Acl.DELETE : Acl.ALL;
            acl.add(new Acl(creates && top ? most : writes ? had | Acl.WRITE : had, entry.identity()));
        }
        row.acl = acl.contains(Acl.OPEN) ? null : acl;
    }

    static Row created(Operation.Create create, long zxid, long timeMillis, long session) {
        Row row = new Row();
        row.data = create.data();
        row.czxid = zxid;
        row.mzxid = zxid;
        row.pzxid = zxid;
        row.ctime = timeMillis;
        row.mtime = timeMillis;
        row.owner = create.mode().isEphemeral() ? session : 0;
        row.container = create.mode() == CreateMode.CONTAINER;
        row.ttl = create.ttl() == null ? 0 : create.ttl();
        row.acl = create.acl();
        return row;
    }

    void remove(String path, long zxid) {
        Row removed = rows.remove(path);
        get(parentOf(path)).pzxid = zxid;
        happened(ChangeType.DELETED, path, removed);
    }

    void happened(ChangeType type, String path, Row row) {
        Stat stat = type == ChangeType.DELETED ? null : stat(path);
        byte[] data = stat == null ? null : row.data;
        events.add(new Event(type, path, stat, data, row.acl, path.equals("/") ? null : get(parentOf(path)).acl));
    }

    private static int length(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    private static int expected(Operation operation) {
        if (operation instanceof Operation.SetData set) {
            return set.version();
        } else if (operation instanceof Operation.Delete delete) {
            return delete.version();
        } else if (operation instanceof Operation.SetAcl set) {
            return set.version();
        }
        return ((Operation.Check) operation).version();
    }

    /** For failure messages. */
    @Override
    public String toString() {
        StringBuilder all = new StringBuilder();
        for (Map.Entry<String, Row> each : rows.entrySet()) {
            all.append(each.getKey()).append(' ').append(stat(each.getKey())).append('\n');
        }
        return all.toString();
    }
}
