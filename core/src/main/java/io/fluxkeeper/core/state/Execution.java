package io.fluxkeeper.core.state;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.ServerReply.WriteReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.LiveSession;
import io.fluxkeeper.core.session.Session;
import io.fluxkeeper.core.session.SessionTable;
import io.fluxkeeper.core.state.Transaction.AttachSession;
import io.fluxkeeper.core.state.Transaction.ChangeSettings;
import io.fluxkeeper.core.state.Transaction.CloseSession;
import io.fluxkeeper.core.state.Transaction.DeleteContainer;
import io.fluxkeeper.core.state.Transaction.DeleteExpired;
import io.fluxkeeper.core.state.Transaction.ExpireSession;
import io.fluxkeeper.core.state.Transaction.OpenSession;
import io.fluxkeeper.core.state.Transaction.RefusedWrite;
import io.fluxkeeper.core.state.Transaction.When;
import io.fluxkeeper.core.state.Transaction.Write;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ConditionEvaluator;
import io.fluxkeeper.core.tree.EffectiveIdentities;
import io.fluxkeeper.core.tree.EntryBlobs;
import io.fluxkeeper.core.tree.ReservedPaths;
import io.fluxkeeper.core.tree.TreePlan;
import io.fluxkeeper.core.tree.WriteAuthorizer;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.UndoLog;
import io.fluxkeeper.core.value.ChecksummedBytes;
import io.fluxkeeper.core.watch.ChangeLog;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Applies one transaction in two steps: computes its {@link Outcome} without side effects, then installs it. */
final class Execution implements Transaction.Handler<Execution.Outcome> {
    /**
     * The message of a {@code SYSTEM_ERROR} reply. The reply is part of the replicated state and must be identical on
     * all peers, so the message omits the exception's details, which can differ between peers.
     */
    private static final String DEFECT = "a defect of the server met this request; nothing was applied";

    /** An empty placeholder: only the peer that received the request knows the session's password. */
    private static final byte[] NO_PASSWORD = {};

    private final ZnodeTree tree;
    private final SessionTable sessions;
    private final ChangeLog log;
    private final UndoLog undo;
    private final StateRows rows;
    private final Zxid zxid;
    private final ChecksummedBytes entry;
    private final long timeMillis;

    /** Creates the blob references for this log entry; null if all of the entry's data is kept on the heap. */
    private @Nullable EntryBlobs values;

    /**
     * The computed effects of a transaction.
     *
     * @param plan the changes to install in the tree; null for none
     * @param recordUnder the session and cxid under which to record the reply; null if it is not recorded
     * @param session the opened or attached session; null for none
     * @param ends the session to end; null for none
     * @param settings the new ensemble settings; null if unchanged
     * @param defect the internal error that the computation hit; null for none
     */
    record Outcome(
            ServerReply reply,
            @Nullable TreePlan plan,
            @Nullable WriteStamp recordUnder,
            @Nullable Session session,
            @Nullable SessionId ends,
            @Nullable EnsembleSettings settings,
            @Nullable RuntimeException defect) {
        /** Returns an outcome that sends this reply and leaves the state unchanged. */
        static Outcome answer(ServerReply reply) {
            return new Outcome(reply, null, null, null, null, null, null);
        }
    }

    /** @param entry the payload of the log entry */
    Execution(
            ZnodeTree tree,
            SessionTable sessions,
            ChangeLog log,
            UndoLog undo,
            StateRows rows,
            Zxid zxid,
            ChecksummedBytes entry,
            long timeMillis) {
        this.tree = tree;
        this.sessions = sessions;
        this.log = log;
        this.undo = undo;
        this.rows = rows;
        this.zxid = zxid;
        this.entry = entry;
        this.timeMillis = timeMillis;
    }

    Applied run(Transaction transaction, @Nullable EntryBlobs entryBlobs) {
        values = entryBlobs;
        Outcome outcome;
        try {
            outcome = transaction.body().handledBy(this);
        } catch (RuntimeException e) {
            return refused(transaction, e);
        }
        return install(transaction, outcome);
    }

    /**
     * Returns the result of a log entry that hit an internal error before it consumed a cxid. Only the applied zxid
     * advances.
     */
    Applied refused(@Nullable Transaction transaction, RuntimeException defect) {
        return new Applied(transaction, systemError(), List.of(), null, null, defect, null);
    }

    /** The result of a no-op entry. */
    Applied noOp() {
        return new Applied(null, new ServerReply.Synced(zxid), List.of(), null, null, null, null);
    }

    /**
     * Applies the computed outcome to the state. If this throws, the state is partly modified and the peer must stop.
     */
    private Applied install(Transaction transaction, Outcome outcome) {
        List<Change> changes = List.of();
        if (outcome.plan != null) {
            WriteStamp stamp = transaction.body().stamp();
            undo.writtenBy(
                    stamp == null ? null : stamp.session(), transaction.body().identities());
            outcome.plan.reportReplaced(undo);
            tree.install(outcome.plan, rows);
            changes = outcome.plan.changes();
        }
        ZnodePath purged = outcome.plan == null ? null : outcome.plan.purged();
        if (purged != null) {
            undo.purge(purged);
            log.restart(zxid, entry, changes, rows::hashOfAppended, rows);
        } else if (!changes.isEmpty()) {
            boolean includeHistory = follows(Rule.HISTORY_IN_CHANGES);
            log.append(zxid, includeHistory ? entry : null, changes, rows::hashOfAppended, rows);
        }
        if (outcome.recordUnder != null && outcome.reply instanceof WriteReply reply) {
            sessions.record(outcome.recordUnder, reply, rows);
        }
        if (outcome.session != null) {
            sessions.put(outcome.session, rows);
        }
        if (outcome.ends != null) {
            sessions.end(zxid, outcome.ends, rows);
        }
        if (outcome.settings != null) {
            change(outcome.settings);
        }
        trimLogs(transaction.body());
        sessions.evictReplies(rows);
        SessionId attached = outcome.session == null ? null : outcome.session.id();
        String denied = outcome.plan == null ? null : outcome.plan.denied();
        return new Applied(transaction, outcome.reply, changes, attached, outcome.ends, outcome.defect, denied);
    }

    private void trimLogs(Transaction.Body body) {
        if (body instanceof Transaction.TruncateChangeLog) {
            log.truncate(rows);
        } else if (body instanceof Transaction.ShrinkUndoLog) {
            undo.shrink();
        } else if (body instanceof Transaction.ReplaceUndoBlock replace) {
            undo.replace(replace.key(), replace.kept());
        }
    }

    @Override
    public Outcome onWrite(Write given) {
        Write write = given.knownTo(sessions.settings().semanticsVersion());
        WriteStamp stamp = write.stamp();
        WriteReply earlyReply = stamp == null ? null : sessions.checkWrite(zxid, stamp, write.generation());
        if (earlyReply != null) {
            return Outcome.answer(earlyReply);
        }
        try {
            TreePlan plan = planFor(sessionOf(stamp), authorizerFor(write.identities()), write.parentDecides());
            Refused refused = plan.execute(write.operations(), write.multi());
            return refused != null
                    ? new Outcome(refused, null, stamp, null, null, null, null)
                    : new Outcome(replyOf(write, plan.results()), plan, stamp, null, null, null, null);
        } catch (RuntimeException e) {
            // The failed write must still consume its cxid, or the session's later writes would be blocked.
            return new Outcome(systemError(), null, stamp, null, null, null, e);
        }
    }

    @Override
    public Outcome onWhen(When choice) {
        WriteStamp stamp = choice.stamp();
        WriteReply earlyReply = stamp == null ? null : sessions.checkWrite(zxid, stamp, choice.generation());
        if (earlyReply != null) {
            return Outcome.answer(earlyReply);
        }
        try {
            WriteAuthorizer access = authorizerFor(choice.identities());
            ConditionEvaluator conditions = new ConditionEvaluator(tree, choice.when());
            Refused refused = conditions.checkReadAccess(access, zxid);
            boolean hold = refused == null && conditions.allTrue();
            TreePlan plan = planFor(sessionOf(stamp), access, false);
            refused = refused == null ? execute(plan, choice, hold) : refused;
            if (refused != null) {
                return new Outcome(refused, null, stamp, null, null, null, null);
            }
            return new Outcome(new ServerReply.Chosen(zxid, hold, plan.results()), plan, stamp, null, null, null, null);
        } catch (RuntimeException e) {
            // The failed write must still consume its cxid, or the session's later writes would be blocked.
            return new Outcome(systemError(), null, stamp, null, null, null, e);
        }
    }

    private @Nullable Refused execute(TreePlan plan, When choice, boolean hold) {
        Refused refused = plan.execute(hold ? choice.then() : choice.otherwise(), true);
        return refused == null
                ? null
                : new Refused(
                        refused.zxid(),
                        refused.code(),
                        refused.path(),
                        (hold ? "then[" : "otherwise[") + refused.failedOperation() + "]: " + refused.message(),
                        refused.failedOperation(),
                        refused.expected(),
                        refused.actual(),
                        null);
    }

    @Override
    public Outcome onClaim(Transaction.Claim claim) {
        LiveSession live = sessions.get(claim.session());
        if (live == null || live.session().generation() != claim.generation()) {
            return Outcome.answer(new ServerReply.MultiDone(zxid, List.of()));
        }
        TreePlan plan = planFor(claim.session(), authorizerFor(claim.identities()), false);
        Refused refused = plan.claim(claim.queue(), claim.consumer(), claim.count());
        return refused != null
                ? Outcome.answer(refused)
                : new Outcome(new ServerReply.MultiDone(zxid, plan.results()), plan, null, null, null, null, null);
    }

    private boolean follows(Rule rule) {
        return rule.holdsAt(sessions.settings().semanticsVersion());
    }

    private static SessionId sessionOf(@Nullable WriteStamp stamp) {
        return stamp == null ? SessionId.NONE : stamp.session();
    }

    /** @param parentDecides see {@link Write#parentDecides} */
    private TreePlan planFor(SessionId session, WriteAuthorizer writer, boolean parentDecides) {
        TreePlan plan = tree.plan(zxid, timeMillis, session, sessions.settings().ephemeralsMax())
                .withAuthorizer(writer)
                .withInheritingPuts(follows(Rule.INHERITING_PUTS))
                .withSeparateSemaphores(follows(Rule.SEPARATE_SEMAPHORES))
                .withBlobs(values)
                .withQueueProgress(follows(Rule.QUEUE_PROGRESS))
                .boundingDeletedData(undo.isEnabled())
                .pruningLocks(follows(Rule.RECIPES))
                .inheritingAcls(follows(Rule.INHERITED_ACLS));
        if (follows(Rule.PROTECTED_CHILDREN) && !parentDecides) {
            plan.protectingChildrenFrom(writer);
        }
        return follows(Rule.QUOTAS) ? plan.withinQuotas() : plan;
    }

    private WriteAuthorizer authorizerFor(List<Identity> writer) {
        return new WriteAuthorizer(
                tree.hasAcls() ? EffectiveIdentities.of(writer, tree) : writer,
                sessions.enforcesAcls(),
                follows(Rule.ACCESS_CONTROL));
    }

    private WriteReply replyOf(Write write, List<OperationResult> results) {
        if (write.multi() || results.size() != 1) {
            return new ServerReply.MultiDone(zxid, results);
        }
        OperationResult result = results.get(0);
        if (result instanceof OperationResult.DataSet set) {
            return new ServerReply.DataSet(zxid, set.stat(), set.previous());
        } else if (result instanceof OperationResult.Created created) {
            return new ServerReply.Created(zxid, created.path(), created.stat());
        } else if (result instanceof OperationResult.Deleted deleted) {
            return new ServerReply.Deleted(zxid, deleted.previous());
        } else if (result instanceof OperationResult.AclSet set) {
            return new ServerReply.AclSet(zxid, set.stat());
        } else if (result instanceof OperationResult.SubtreeDeleted deleted) {
            return new ServerReply.SubtreeDeleted(zxid, deleted.deleted(), deleted.more());
        }
        return new ServerReply.MultiDone(zxid, results); // a single check has no dedicated reply type
    }

    @Override
    public Outcome onRefusedWrite(RefusedWrite write) {
        WriteReply earlyReply = sessions.checkWrite(zxid, write.stamp(), write.generation());
        if (earlyReply != null) {
            return Outcome.answer(earlyReply);
        }
        String path = write.path().isEmpty() ? null : write.path();
        Refused refused = new Refused(zxid, write.code(), path, write.message(), null, null, null, null);
        return new Outcome(refused, null, write.stamp(), null, null, null, null);
    }

    @Override
    public Outcome onOpenSession(OpenSession open) {
        Refused refused = sessions.checkOpen(zxid);
        return refused != null
                ? Outcome.answer(refused)
                : opened(sessions.opened(zxid, open.timeoutMillis(), open.passwordHash()));
    }

    @Override
    public Outcome onAttachSession(AttachSession attach) {
        Refused refused = sessions.checkAttach(zxid, attach.session(), attach.passwordHash());
        return refused != null ? Outcome.answer(refused) : opened(sessions.attached(zxid, attach.session()));
    }

    private Outcome opened(Session session) {
        LiveSession before = sessions.get(session.id());
        ServerReply reply = new ServerReply.SessionOpened(
                zxid,
                session.id(),
                NO_PASSWORD,
                session.timeoutMillis(),
                before == null ? 0 : before.lastCxid(),
                session.windowMax());
        return new Outcome(reply, null, null, session, null, null, null);
    }

    @Override
    public Outcome onCloseSession(CloseSession close) {
        WriteReply earlyReply = sessions.checkWrite(zxid, close.stamp(), close.generation());
        return earlyReply != null
                ? Outcome.answer(earlyReply)
                : ended(close.stamp().session(), close.stamp());
    }

    @Override
    public Outcome onExpireSession(ExpireSession expire) {
        Refused refused = sessions.checkExpire(zxid, expire.session(), expire.generation());
        return refused != null ? Outcome.answer(refused) : ended(expire.session(), null);
    }

    private Outcome ended(SessionId session, @Nullable WriteStamp recordUnder) {
        TreePlan plan = tree.plan(zxid, timeMillis, session, 0)
                .pruningLocks(follows(Rule.RECIPES))
                .inheritingAcls(follows(Rule.INHERITED_ACLS));
        plan.deleteEphemerals();
        return new Outcome(new ServerReply.SessionClosed(zxid), plan, recordUnder, null, session, null, null);
    }

    @Override
    public Outcome onDeleteContainer(DeleteContainer delete) {
        TreePlan plan = tree.plan(zxid, timeMillis, SessionId.NONE, 0);
        Refused refused = plan.deleteContainer(delete.path(), delete.pzxid());
        return refused != null
                ? Outcome.answer(refused)
                : new Outcome(new ServerReply.Deleted(zxid), plan, null, null, null, null, null);
    }

    @Override
    public Outcome onDeleteExpired(DeleteExpired delete) {
        TreePlan plan = tree.plan(zxid, timeMillis, SessionId.NONE, 0);
        Refused refused = plan.deleteExpired(
                new ZnodeTree.Expiry(delete.atMillis(), delete.path().value()));
        return refused != null
                ? Outcome.answer(refused)
                : new Outcome(new ServerReply.Deleted(zxid), plan, null, null, null, null, null);
    }

    @Override
    public Outcome onTruncateChangeLog(Transaction.TruncateChangeLog truncate) {
        return Outcome.answer(new ServerReply.Synced(zxid));
    }

    @Override
    public Outcome onShrinkUndoLog(Transaction.ShrinkUndoLog shrink) {
        return Outcome.answer(new ServerReply.Synced(zxid));
    }

    @Override
    public Outcome onReplaceUndoBlock(Transaction.ReplaceUndoBlock replace) {
        return Outcome.answer(new ServerReply.Synced(zxid));
    }

    @Override
    public Outcome onChangeSettings(ChangeSettings change) {
        EnsembleSettings next;
        try {
            next = sessions.settings().with(change.changes());
        } catch (IllegalArgumentException notAllowed) {
            return Outcome.answer(Refused.of(zxid, ErrorCode.BAD_ARGUMENTS, String.valueOf(notAllowed.getMessage())));
        }
        String conflictingPath =
                ReservedPaths.findConflict(tree, sessions.settings().semanticsVersion(), next.semanticsVersion());
        if (conflictingPath != null) {
            return Outcome.answer(Refused.at(
                    zxid, ErrorCode.BAD_ARGUMENTS, conflictingPath, ReservedPaths.conflictMessage(conflictingPath)));
        }
        return new Outcome(new ServerReply.SettingsChanged(zxid), null, null, null, null, next, null);
    }

    private void change(EnsembleSettings next) {
        SortedMap<String, Long> before = sessions.settings().byName();
        next.byName().forEach((name, value) -> {
            Long old = before.get(name);
            if (!value.equals(old)) {
                rows.settingChanged(name, old, value);
            }
        });
        sessions.change(next);
        undo.reconfigure(next.semanticsVersion(), next.undoMillis(), next.undoBytesMax());
    }

    private Refused systemError() {
        return Refused.of(zxid, ErrorCode.SYSTEM_ERROR, DEFECT);
    }
}
