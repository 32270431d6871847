package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.tree.NaiveAccess;
import io.fluxkeeper.core.tree.NaiveTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The reference model: computes the expected state after each transaction with a naive tree and naive sessions, and
 * keeps every version of every znode.
 */
public final class Model {
    /** The setting that the model tracks. */
    public static final String EPHEMERALS_MAX = "ephemeralsMax";

    /** A setting that cannot be changed. */
    public static final String FIXED = "windowWritesMax";

    /** A znode at some zxid. */
    public record Node(
            byte @Nullable [] data, Stat stat, @Nullable List<Acl> acl) {}

    /**
     * A change that is visible to watches.
     *
     * @param type null for an ACL change, which clients see only as gaining or losing access
     * @param alone whether this is the transaction's only change to the znode, so that {@code node} is its result
     * @param node the znode after the transaction; null if it does not exist then
     * @param change the change, with the ACLs at that time
     */
    public record Event(
            Zxid zxid,
            int ordinal,
            @Nullable EventType type,
            String path,
            boolean alone,
            @Nullable Node node,
            NaiveTree.Event change) {}

    /**
     * The outcome of a transaction.
     *
     * @param session the session that was opened, attached or ended, or that wrote; null for none
     * @param took whether the transaction was executed or finally rejected by the tree; false if it was void
     * @param refusal the error from the tree or the connection; null for none
     * @param opened whether the session was opened or attached
     * @param ended whether the session ended
     */
    public record Executed(
            ReplicatedEntry entry,
            Transaction transaction,
            @Nullable SessionId session,
            boolean took,
            @Nullable ErrorCode refusal,
            boolean opened,
            boolean ended,
            List<Event> events) {
        public Zxid zxid() {
            return entry.zxid();
        }
    }

    private final NaiveTree tree = new NaiveTree();
    private final ModelSessions sessions = new ModelSessions();
    /** The versions of each path by zxid; null where the znode did not exist. */
    private final TreeMap<String, TreeMap<Zxid, @Nullable Node>> nodes = new TreeMap<>();

    private final List<Event> events = new ArrayList<>();
    private final TreeMap<Zxid, Executed> executed = new TreeMap<>();
    /** The zxid of each executed write, by session and cxid. */
    private final Map<WriteStampKey, Zxid> places = new HashMap<>();

    private final Map<Zxid, List<OperationResult>> results = new HashMap<>();
    /** The kinds of operation that have succeeded. */
    private final Set<Class<?>> succeeded = new HashSet<>();

    private int ephemeralsMax = 10_000;
    private int containersDeleted;
    private int truncations;
    private int expired;
    private boolean enforced;
    private Zxid last = Zxid.ZERO;
    private long timeMillis;
    private long version;

    /** The last transaction that recorded no history hash in the change log; null until one records it. */
    private @Nullable Zxid lastWithoutHistory;

    private record WriteStampKey(SessionId session, long cxid) {}

    private @Nullable Zxid lastUnservable;
    private Zxid lastRaise = Zxid.ZERO;

    public Model() {
        this(1);
    }

    /** @param semanticsVersion the initial semantics version */
    public Model(int semanticsVersion) {
        this(semanticsVersion, false);
    }

    /** @param enforced whether ACLs are enforced from the start */
    public Model(int semanticsVersion, boolean enforced) {
        this.enforced = enforced;
        version = semanticsVersion;
        tree.inheritsAcls = version >= 8;
        tree.queueProgress = version >= 8;
        lastWithoutHistory = saysHistory() ? Zxid.ZERO : null;
        tree.rows.keySet().forEach(path -> remember(Zxid.ZERO, path));
    }

    /** The last transaction that any peer has executed. */
    public Zxid last() {
        return last;
    }

    public ModelSessions sessions() {
        return sessions;
    }

    /** The number of containers that the ensemble itself has deleted. */
    public int containersDeleted() {
        return containersDeleted;
    }

    /** The number of transactions that have given up a part of the change log or the undo log, other than purged records. */
    public int truncations() {
        return truncations;
    }

    /** The number of TTL znodes that have expired. */
    public int expired() {
        return expired;
    }

    /** Whether the log has reached a semantics version at which clients are served. */
    public boolean isServable() {
        return version >= 9;
    }

    /** The last transaction that was executed at a version at which no client is served; null if there is none. */
    public @Nullable Zxid lastUnservable() {
        return lastUnservable;
    }

    /** The last transaction that has raised the semantics version. */
    public Zxid lastRaise() {
        return lastRaise;
    }

    /** The current permissions of a client with these identities. */
    public NaiveAccess access(List<Identity> who) {
        return new NaiveAccess(who, enforced, version >= 4);
    }

    /** All changes so far, in order. */
    public List<Event> events() {
        return events;
    }

    /** Whether the change log has a history hash for that transaction. */
    public boolean saysHistory(Zxid zxid) {
        return lastWithoutHistory != null && zxid.isAfter(lastWithoutHistory);
    }

    private boolean saysHistory() {
        return version >= 4;
    }

    /** Returns null if no such transaction was executed. */
    public @Nullable Executed at(Zxid zxid) {
        return executed.get(zxid);
    }

    /** The results of the successful write at that zxid. */
    List<OperationResult> resultsAt(Zxid zxid) {
        return results.get(zxid);
    }

    public Set<Class<?>> succeededOperations() {
        return succeeded;
    }

    /** The zxid at which that write was executed; null if it was not. */
    public @Nullable Zxid placeOf(SessionId session, long cxid) {
        return places.get(new WriteStampKey(session, cxid));
    }

    /** Returns null if the znode did not exist at that zxid. */
    public @Nullable Node node(String path, Zxid zxid) {
        TreeMap<Zxid, @Nullable Node> versions = nodes.get(path);
        Map.Entry<Zxid, @Nullable Node> found = versions == null ? null : versions.floorEntry(zxid);
        return found == null ? null : found.getValue();
    }

    /** Every path that has ever existed. */
    public Iterable<String> paths() {
        return nodes.keySet();
    }

    public List<String> children(String path, Zxid zxid) {
        String prefix = path.equals("/") ? "/" : path + "/";
        List<String> names = new ArrayList<>();
        for (String each : nodes.tailMap(prefix, false).keySet()) {
            if (!each.startsWith(prefix)) {
                break;
            }
            if (each.indexOf('/', prefix.length()) < 0 && node(each, zxid) != null) {
                names.add(each.substring(prefix.length()));
            }
        }
        return names;
    }

    /** Executes the next transaction. */
    public Executed execute(ReplicatedEntry entry) {
        Zxid zxid = entry.zxid();
        last = zxid;
        lastUnservable = isServable() ? lastUnservable : zxid;
        Transaction transaction = TransactionCodec.decode(entry.payload());
        boolean clockWasAhead = version >= 4 && timeMillis - transaction.timeMillis() > 60_000;
        timeMillis = clockWasAhead ? transaction.timeMillis() : Math.max(timeMillis, transaction.timeMillis());
        tree.events = new ArrayList<>();
        Executed outcome = outcome(entry, transaction, transaction.body());
        executed.put(zxid, outcome);
        WriteStamp stamp = transaction.body().stamp();
        if (stamp != null && outcome.took()) {
            places.put(new WriteStampKey(stamp.session(), stamp.cxid()), zxid);
        }
        return outcome;
    }

    /** Records a Multi-Paxos no-op entry. */
    public void noOp(Zxid zxid) {
        last = zxid;
    }

    private Executed outcome(ReplicatedEntry entry, Transaction transaction, Transaction.Body body) {
        Zxid zxid = entry.zxid();
        if (body instanceof Transaction.OpenSession open) {
            SessionId id = sessions.open(zxid, open.passwordHash());
            return new Executed(entry, transaction, id, true, null, true, false, List.of());
        } else if (body instanceof Transaction.AttachSession attach) {
            boolean took = sessions.attach(zxid, attach.session(), attach.passwordHash());
            ErrorCode refusal = took ? null : ErrorCode.SESSION_EXPIRED;
            return new Executed(entry, transaction, attach.session(), took, refusal, took, false, List.of());
        } else if (body instanceof Transaction.ExpireSession expire) {
            boolean took = sessions.isIn(expire.session(), expire.generation());
            return ended(entry, transaction, expire.session(), took);
        } else if (body instanceof Transaction.CloseSession close) {
            boolean took = sessions.take(close.stamp(), close.generation());
            return ended(entry, transaction, close.stamp().session(), took);
        } else if (body instanceof Transaction.RefusedWrite refused) {
            boolean took = sessions.take(refused.stamp(), refused.generation());
            SessionId session = refused.stamp().session();
            return new Executed(entry, transaction, session, took, refused.code(), false, false, List.of());
        } else if (body instanceof Transaction.ChangeSettings change) {
            boolean took = change(change.changes());
            return new Executed(entry, transaction, null, took, null, false, false, List.of());
        } else if (body instanceof Transaction.DeleteContainer delete) {
            boolean took = tree.deleteContainer(delete.path().value(), delete.pzxid(), zxid);
            containersDeleted += took ? 1 : 0;
            return new Executed(entry, transaction, null, took, null, false, false, takeEvents(zxid));
        } else if (body instanceof Transaction.DeleteExpired delete) {
            boolean took = tree.deleteExpired(delete.path().value(), delete.atMillis(), zxid, timeMillis);
            expired += took ? 1 : 0;
            return new Executed(entry, transaction, null, took, null, false, false, takeEvents(zxid));
        }
        if (body instanceof Transaction.TruncateChangeLog
                || body instanceof Transaction.ShrinkUndoLog
                || body instanceof Transaction.ReplaceUndoBlock) {
            boolean erasesPurged = body instanceof Transaction.ReplaceUndoBlock replace && replace.kept() != null;
            truncations += erasesPurged ? 0 : 1;
            return new Executed(entry, transaction, null, true, null, false, false, List.of());
        }
        if (body instanceof Transaction.Claim claim) {
            boolean took = sessions.isIn(claim.session(), claim.generation());
            ErrorCode refusal = took ? tree.claim(claim, zxid, timeMillis, ephemeralsMax) : null;
            return new Executed(entry, transaction, claim.session(), took, refusal, false, false, takeEvents(zxid));
        }
        if (body instanceof Transaction.When choice) {
            List<Operation> chosen = tree.hold(choice.when()) ? choice.then() : choice.otherwise();
            return written(entry, transaction, choice, chosen);
        }
        return written(entry, transaction, body, body.operations());
    }

    /** Applies all the settings changes or none. */
    private boolean change(Map<String, Long> changes) {
        long wanted = changes.getOrDefault(EPHEMERALS_MAX, (long) ephemeralsMax);
        boolean allowed = wanted >= 0 && !changes.containsKey(FIXED);
        ephemeralsMax = allowed ? (int) wanted : ephemeralsMax;
        enforced = allowed ? changes.getOrDefault("enforceAcls", enforced ? 1L : 0L) == 1 : enforced;
        lastRaise = allowed && changes.getOrDefault("semanticsVersion", version) > version ? last : lastRaise;
        version = allowed ? changes.getOrDefault("semanticsVersion", version) : version;
        tree.inheritsAcls = version >= 8;
        tree.queueProgress = version >= 8;
        lastWithoutHistory = lastWithoutHistory == null && saysHistory() ? last : lastWithoutHistory;
        return allowed;
    }

    private Executed ended(ReplicatedEntry entry, Transaction transaction, SessionId session, boolean took) {
        List<Event> changes = List.of();
        if (took) {
            tree.endOf(session, entry.zxid());
            sessions.end(entry.zxid(), session);
            changes = takeEvents(entry.zxid());
        }
        return new Executed(entry, transaction, session, took, null, false, took, changes);
    }

    private Executed written(
            ReplicatedEntry entry, Transaction transaction, Transaction.Body write, List<Operation> operations) {
        WriteStamp stamp = write.stamp();
        SessionId session = stamp == null ? SessionId.NONE : stamp.session();
        boolean took = stamp == null || sessions.take(stamp, write.generation());
        ErrorCode refusal = null;
        List<Event> changes = List.of();
        if (took) {
            tree.putsInherit = version >= 10;
            tree.protectsChildren =
                    version >= 10 && !(write instanceof Transaction.Write plain && plain.parentDecides());
            refusal = tree.execute(
                    operations, entry.zxid(), timeMillis, session, ephemeralsMax, access(write.identities()));
            changes = takeEvents(entry.zxid());
        }
        if (took && refusal == null) {
            results.put(entry.zxid(), tree.results);
            for (Operation operation : operations) {
                succeeded.add(operation.getClass());
                if (operation instanceof RecipeOperation.Sequence) {
                    remember(entry.zxid(), operation.target()); // its stat changes without an event
                }
            }
        }
        return new Executed(entry, transaction, stamp == null ? null : session, took, refusal, false, false, changes);
    }

    /** Collects this transaction's events and records every znode that it changed. */
    private List<Event> takeEvents(Zxid zxid) {
        TreeSet<String> touched = new TreeSet<>();
        Map<String, Integer> times = new HashMap<>();
        for (NaiveTree.Event event : tree.events) {
            String path = event.path();
            times.merge(path, 1, Integer::sum);
            touched.add(path);
            touched.add(path.substring(0, Math.max(1, path.lastIndexOf('/'))));
        }
        touched.forEach(path -> remember(zxid, path));
        List<Event> taken = new ArrayList<>();
        for (NaiveTree.Event event : tree.events) {
            String path = event.path();
            EventType type = event.type().event();
            boolean alone = times.get(path) == 1;
            taken.add(new Event(zxid, taken.size(), type, path, alone, node(path, zxid), event));
        }
        events.addAll(taken);
        return taken;
    }

    private void remember(Zxid zxid, String path) {
        NaiveTree.Row row = tree.rows.get(path);
        Node node = row == null ? null : new Node(row.data, tree.stat(path), row.acl);
        nodes.computeIfAbsent(path, p -> new TreeMap<>()).put(zxid, node);
    }

    /** The operations of a transaction; empty for one that has none. */
    public static List<Operation> operationsOf(Executed executed) {
        return executed.transaction().body().operations();
    }
}
