package io.fluxkeeper.core.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.Avoidance;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans the operations on a queue. Claims, retries and consumers that have work need no room in a quota, because a queue that
 * has filled its quota could otherwise never be emptied.
 */
final class QueuePlan {
    /** The maximum number of delayed elements that one transaction makes ready. */
    private static final int PROMOTIONS_MAX = 100;

    /** How many elements a claim passes because their ACLs forbid it or their names are too long. */
    private static final int UNCLAIMABLE_MAX = 100;

    private final PlanSteps steps;

    /** The number of long sequence numbers that this transaction has used. */
    private int longNumbers;

    QueuePlan(PlanSteps steps) {
        this.steps = steps;
    }

    OperationResult enqueue(RecipeOperation.Enqueue put) {
        QueueLayout queue = steps.tree().queues().layoutOf(put.path());
        queue.required().forEach(steps::ensure);
        long failed = count(queue.failed());
        if (count(queue.ready()) + count(queue.delayed()) + failed >= put.capacity()) {
            String message = "the queue " + put.path() + " has reached its capacity of " + put.capacity() + " elements";
            throw new PlanSteps.Rejected(new Refused(
                    steps.zxid(),
                    ErrorCode.QUOTA_EXCEEDED,
                    put.target(),
                    message,
                    null,
                    (long) put.capacity(),
                    failed,
                    null));
        }
        String prefix = ElementName.prefix(put.priority());
        ZnodePath element = put.delayMillis() == 0
                ? numbered(queue.ready(), prefix)
                : numbered(queue.delayed(), ElementName.delayed(steps.timeMillis() + put.delayMillis(), prefix));
        return steps.create(element, steps.persistent(put.data(), null));
    }

    private long count(ZnodePath directory) {
        return steps.get(directory) == null
                ? 0
                : steps.require(Acl.READ, directory).numChildren();
    }

    /** Returns the path for a new element, which sorts after the earlier ones with that prefix. */
    private ZnodePath numbered(ZnodePath directory, String prefix) {
        Znode parent = steps.existing(directory);
        ZnodePath counted = directory.child(prefix + SequenceNumber.suffix(parent.creates()));
        if (parent.creates() >= 0 && !QueueLayout.needsLongNumbers(parent.stat()) && steps.get(counted) == null) {
            return counted;
        }
        if (parent.dataLength() == 0) {
            steps.plan()
                    .replace(
                            directory,
                            parent.withData(
                                    ZnodeData.text(QueueLayout.LONG_NUMBERS), steps.zxid(), steps.timeMillis()));
        }
        return directory.child(
                prefix + QueueLayout.LONG_NUMBER_PREFIX + SequenceNumber.suffix(steps.zxid(), longNumbers++));
    }

    OperationResult join(RecipeOperation.Join join) {
        QueueLayout queue = steps.tree().queues().layoutOf(join.path());
        queue.required().forEach(join.mustExist() ? steps::existing : steps::ensure);
        requireConsumerPermissions(queue);
        if (steps.get(queue.consumers()) == null) {
            // Older clients consume without this directory, and so without any permission on the queue's own znode.
            steps.insertUnchecked(
                    queue.consumers(),
                    steps.persistent(null, steps.existing(queue.claims()).acl()));
        }
        ZnodePath consumer = queue.consumers().child(QueueLayout.consumerName(steps.zxid()));
        Znode znode = steps.ephemeral(join.data());
        int consumers = steps.existing(queue.consumers()).numChildren();
        boolean exempt = (consumers == 0 || steps.plan().hasQueueProgress())
                && count(queue.ready()) + count(queue.delayed()) > consumers
                && znode.dataLength() < BlobRef.LENGTH_MIN;
        return exempt ? steps.insert(consumer, znode) : steps.create(consumer, znode);
    }

    /** Also requires the permission to finish, so that a consumer cannot start work that it would have to repeat. */
    private void requireConsumerPermissions(QueueLayout queue) {
        queue.required().forEach(directory -> steps.require(Acl.READ, directory));
        steps.require(Acl.DELETE, queue.ready());
        steps.require(Acl.CREATE, queue.claims());
    }

    /** Adds a result for each claim. */
    void claim(QueueLayout queue, Zxid token, int count) {
        String consumer = QueueLayout.consumerName(token);
        if (steps.owned(queue.consumers().child(consumer), token) == null) {
            return; // the consumer has left since its peer asked
        }
        requireConsumerPermissions(queue);
        List<String> next = choose(new QueueScan(steps.tree(), queue), consumer, count);
        List<OperationResult> claims = steps.plan().results();
        for (String name : next) {
            ZnodePath element = queue.ready().child(name);
            if (claims.size() == count || !claims.isEmpty() && !hasRoomForClaim(queue)) {
                break;
            }
            if (isClaimable(queue, name)) {
                // The element's version counts its starts, which exposes an element that crashes its consumers.
                steps.plan().replace(element, steps.touched(steps.require(Acl.READ, element)));
                claims.add(steps.insert(queue.claims().child(name), steps.ephemeral(ZnodeData.text(consumer))));
            }
        }
        if (claims.isEmpty() && !next.isEmpty()) {
            ZnodePath first = queue.ready().child(next.get(0));
            steps.require(Acl.READ, first);
            steps.requireDeletable(first);
            throw steps.reject(
                    ErrorCode.BAD_ARGUMENTS, first, Objects.requireNonNull(ElementName.violation(first.name())));
        }
    }

    /** Returns the elements to try, in order, after making the due ones ready. */
    private List<String> choose(QueueScan scan, String consumer, int count) {
        List<String> first = candidates(scan, consumer, count);
        boolean claimable = true;
        for (String name : first) {
            claimable &= isClaimable(scan.queue(), name);
        }
        if (claimable && steps.plan().hasQueueProgress() && scan.nextDelayed(null) == null) {
            return first;
        }
        TreeSet<String> candidates = new TreeSet<>(first);
        int limit = count + UNCLAIMABLE_MAX;
        if (!claimable) {
            candidates.addAll(candidates(scan, consumer, limit));
        }
        if (!promoteDue(scan, candidates)) {
            return List.of(); // a more urgent element may be among the rest, which the next transaction promotes
        }
        int avoidedMax = steps.plan().hasQueueProgress() ? QueueScan.AVOIDED_MAX : QueueScan.AVOIDED_MAX_V7;
        return scan.offer(candidates, avoidedMax, steps.timeMillis()).take(consumer, limit);
    }

    private List<String> candidates(QueueScan scan, String consumer, int count) {
        return steps.plan().hasQueueProgress()
                ? scan.offer(count, QueueScan.AVOIDED_MAX, steps.timeMillis()).take(consumer, count)
                : scan.unclaimed(count);
    }

    private boolean isClaimable(QueueLayout queue, String name) {
        return ElementName.violation(name) == null
                && (!steps.tree().hasAcls() || mayConsume(queue.ready().child(name)));
    }

    private boolean mayConsume(ZnodePath element) {
        Znode znode = steps.existing(element);
        return steps.plan().mayRead(znode) && steps.plan().checkDeletion(element.value(), znode) == null;
    }

    private boolean hasRoomForClaim(QueueLayout queue) {
        return steps.plan().checkEphemeral(queue.claims().value()) == null;
    }

    /** Makes due elements ready, and adds them to the candidates. Returns whether that covered all due elements. */
    private boolean promoteDue(QueueScan scan, Set<String> candidates) {
        QueueLayout queue = scan.queue();
        int promoted = 0;
        for (String due = scan.nextDelayed(null);
                due != null && ElementName.dueMillis(due) <= steps.timeMillis();
                due = scan.nextDelayed(due)) {
            if (promoted++ == PROMOTIONS_MAX) {
                return false;
            }
            String name = ElementName.undelayed(due);
            boolean keepsPosition =
                    ElementName.failures(name) > 0 && steps.get(queue.ready().child(name)) == null;
            ZnodePath ready = keepsPosition
                    ? queue.ready().child(name)
                    : numbered(queue.ready(), ElementName.prefix(ElementName.priority(name)));
            // The element keeps its ACL and follows its own schedule, so a closed one must not stop this consumer.
            steps.move(queue.delayed(), due, ready);
            if (steps.get(queue.claims().child(ready.name())) == null
                    && count(queue.claims()) + candidates.size() < RecipeOperation.CLAIMS_MAX) {
                candidates.add(ready.name());
            }
        }
        return true;
    }

    OperationResult finish(RecipeOperation.Finish finish) {
        QueueLayout queue = steps.tree().queues().layoutOf(finish.path());
        ZnodePath claimPath = queue.claims().child(finish.element());
        Znode claim = steps.owned(claimPath, finish.token());
        if (claim == null) {
            throw steps.reject(
                    ErrorCode.NO_NODE,
                    claimPath,
                    "this session does not hold " + claimPath + " with the token "
                            + finish.token().value());
        }
        steps.plan().delete(claimPath, claim);
        Znode element = steps.get(queue.ready().child(finish.element()));
        if (element != null && element.czxid <= claim.czxid) { // otherwise the element was deleted manually
            if (finish.outcome() != RecipeOperation.Disposition.RELEASE) {
                steps.requireDeletable(queue.ready().child(finish.element()));
            }
            switch (finish.outcome()) {
                case DONE -> steps.delete(queue.ready(), finish.element());
                case RETRY -> retry(queue, finish, claim);
                case FAIL -> setAside(queue, finish);
                case RELEASE -> {}
            }
        }
        return new OperationResult.Deleted();
    }

    private void retry(QueueLayout queue, RecipeOperation.Finish finish, Znode claim) {
        byte[] consumer = claim.blobRef() == null ? claim.data() : null;
        String name = ElementName.forRetry(
                finish,
                created(queue, finish),
                consumer == null ? "" : new String(consumer, UTF_8),
                steps.timeMillis());
        steps.ensure(queue.delayed());
        steps.move(queue.ready(), finish.element(), queue.delayed().child(name));
    }

    private void setAside(QueueLayout queue, RecipeOperation.Finish finish) {
        if (steps.get(queue.failed()) == null) {
            steps.insert(
                    queue.failed(),
                    steps.persistent(null, steps.existing(queue.ready()).acl()));
        }
        ZnodePath failed = queue.failed()
                .child(ElementName.afterFailure(finish.element(), created(queue, finish), Avoidance.NONE));
        steps.move(queue.ready(), finish.element(), failed);
        ZnodePath reason = QueueLayout.reason(failed);
        byte[] text = ZnodeData.text(Objects.requireNonNullElse(finish.reason(), ""));
        boolean fits = steps.plan().checkQuota(reason.value(), 0, text.length) == null;
        // The reason may quote the element, so it gets the same ACL. That ACL need not allow children.
        steps.insertUnchecked(
                reason,
                steps.persistent(fits ? text : null, steps.existing(failed).acl()));
    }

    private Zxid created(QueueLayout queue, RecipeOperation.Finish finish) {
        return new Zxid(steps.require(Acl.READ, queue.ready().child(finish.element())).czxid);
    }

    OperationResult leave(RecipeOperation.Leave leave) {
        QueueLayout queue = steps.tree().queues().layoutOf(leave.path());
        Set<ClaimId> kept = new HashSet<>(leave.keep());
        for (ClaimId claim : new QueueScan(steps.tree(), queue).claimsOf(steps.session(), leave.token())) {
            if (!kept.contains(claim)) {
                deleteIfOwned(queue.claims().child(claim.element()), claim.token());
            }
        }
        deleteIfOwned(queue.consumers().child(QueueLayout.consumerName(leave.token())), leave.token());
        return new OperationResult.Deleted();
    }

    private void deleteIfOwned(ZnodePath path, Zxid token) {
        Znode znode = steps.owned(path, token);
        if (znode != null) {
            steps.plan().delete(path, znode);
        }
    }
}
