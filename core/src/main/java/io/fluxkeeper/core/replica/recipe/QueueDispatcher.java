package io.fluxkeeper.core.replica.recipe;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.context.InternalReplyHandle;
import io.fluxkeeper.core.replica.context.Refusals;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.replica.write.WriteProcessor;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.QueueOffer;
import io.fluxkeeper.core.tree.QueueScan;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns the demand of this peer's consumers into {@link Transaction.Claim}s. It asks only for elements that its tree
 * shows as available, so a new element costs at most one transaction per peer, however many consumers wait. The
 * transaction decides who gets the element.
 */
final class QueueDispatcher {
    /** The maximum number of elements of one queue that this peer's transactions ask for at a time. */
    private static final int CLAIMING_MAX = 1_000;

    /** The longest pause after claims that got nothing although the queue has not changed, as when clocks differ. */
    private static final int PAUSE_MILLIS_MAX = 1_000;

    private static final long NEVER = Long.MAX_VALUE;

    private static final class Queue {
        final QueueLayout layout;
        final Map<Zxid, ConsumerStream> consumers = new LinkedHashMap<>();

        /** The consumers with credit, the longest idle first. */
        final Set<ConsumerStream> idle = new LinkedHashSet<>();

        /** The consumers with claims in flight. */
        final Set<ConsumerStream> claiming = new LinkedHashSet<>();

        /** The consumer's token for each element that is claimed here. */
        final Map<String, Zxid> owners = new HashMap<>();

        int untilEmpty;
        long changes;

        /** When the passage of time may make an element available. */
        long wakeMillis = NEVER;

        long retryTick = NEVER;
        int pauseTicks;

        Queue(QueueLayout layout) {
            this.layout = layout;
        }
    }

    private final ReplicaContext context;
    private final RecipeStreams streams;
    private final Attachments attachments;
    private final WriteProcessor writes;
    private final Map<String, Queue> queues = new LinkedHashMap<>();
    private final Set<Queue> changed = new LinkedHashSet<>();

    QueueDispatcher(ReplicaContext context, RecipeStreams streams, Attachments attachments, WriteProcessor writes) {
        this.context = context;
        this.streams = streams;
        this.attachments = attachments;
        this.writes = writes;
    }

    RecipeStream newConsumer(ReplicaInput.Subscribed input, RecipeRequest.Consume request) {
        return new ConsumerStream(input, request, context, streams, this);
    }

    void add(ConsumerStream consumer) {
        Queue queue = queues.computeIfAbsent(consumer.queue.path().value(), first -> new Queue(consumer.queue));
        queue.consumers.put(consumer.token, consumer);
        consumer.undelivered.forEach(claim -> queue.owners.put(claim.element(), consumer.token));
        queue.untilEmpty += consumer.untilEmpty ? 1 : 0;
        changed.add(queue);
        creditChanged(consumer);
    }

    void remove(ConsumerStream consumer) {
        Queue queue = Objects.requireNonNull(queueOf(consumer));
        queue.consumers.remove(consumer.token);
        queue.idle.remove(consumer);
        queue.claiming.remove(consumer);
        queue.untilEmpty -= consumer.untilEmpty ? 1 : 0;
        if (queue.consumers.isEmpty()) {
            queues.remove(queue.layout.path().value());
            changed.remove(queue);
        } else {
            changed.add(queue);
        }
    }

    /** Returns null if the consumer has not started, or has stopped. */
    private @Nullable Queue queueOf(ConsumerStream consumer) {
        Queue queue = queues.get(consumer.queue.path().value());
        return queue != null && queue.consumers.get(consumer.token) == consumer ? queue : null;
    }

    void creditChanged(ConsumerStream consumer) {
        Queue queue = queueOf(consumer);
        if (queue != null && consumer.credit() > 0) {
            queue.idle.add(consumer);
            changed.add(queue);
        }
    }

    /** Notes a change of an element, claim or consumer, all of which are two levels below their queue. */
    void changed(Change change, Transaction.Body by) {
        String path = change.path().value();
        int end = queues.isEmpty() ? -1 : path.lastIndexOf('/', path.lastIndexOf('/') - 1);
        Queue queue = end < 0 ? null : queues.get(path.substring(0, Math.max(1, end)));
        if (queue != null) {
            queue.changes++;
            queue.pauseTicks = 0;
            changed.add(queue);
            if (change.type() == ChangeType.DELETED && queue.layout.claims().contains(change.path())) {
                claimDeleted(queue, change.path(), by);
            }
        }
    }

    /** Tells a consumer that another session has deleted its claim, since the element can now get a second consumer. */
    private void claimDeleted(Queue queue, ZnodePath claim, Transaction.Body by) {
        ConsumerStream owner = queue.consumers.get(queue.owners.remove(claim.name()));
        WriteStamp stamp = by.stamp();
        if (owner != null
                && !(by instanceof Transaction.ExpireSession)
                && (stamp == null || !stamp.session().equals(owner.session))) {
            streams.fail(
                    owner,
                    Refused.at(
                            context.state.applied(),
                            ErrorCode.NO_NODE,
                            claim.value(),
                            "another client has deleted the claim " + claim));
        }
    }

    /** Delivers the claims of an applied transaction, even if a leader change has cost this peer the reply. */
    void claimed(Transaction.Claim claim, ServerReply.MultiDone done) {
        Queue queue = queues.get(claim.queue().value());
        ConsumerStream consumer = queue == null ? null : queue.consumers.get(claim.consumer());
        if (queue != null && consumer != null && !done.results().isEmpty()) {
            for (OperationResult result : done.results()) {
                String element = ((OperationResult.Created) result).path().name();
                consumer.undelivered.add(new ClaimId(element, done.zxid()));
                queue.owners.put(element, consumer.token);
            }
            streams.wake(consumer);
        }
    }

    void tick() {
        for (Queue queue : queues.values()) {
            if (queue.wakeMillis <= nowMillis() || queue.retryTick <= context.tick) {
                changed.add(queue);
            }
        }
    }

    /** An estimate of the leader's clock, which decides what is due. */
    private long nowMillis() {
        return Math.max(context.nowMillis, context.state.lastTimeMillis());
    }

    boolean hasMoreToDo() {
        return !changed.isEmpty() && context.status.serving() && !context.shuttingDown;
    }

    void dispatch() {
        if (hasMoreToDo()) {
            List<Queue> due = List.copyOf(changed);
            changed.clear();
            due.forEach(this::dispatch);
        }
    }

    private void dispatch(Queue queue) {
        queue.wakeMillis = NEVER;
        queue.retryTick = NEVER;
        QueueScan scan = new QueueScan(context.state.tree(), queue.layout);
        if (!scan.isEmpty()) {
            assign(queue, scan).forEach((consumer, count) -> submit(queue, consumer, count));
        } else if (queue.untilEmpty > 0) {
            queue.consumers.values().stream()
                    .filter(consumer -> consumer.untilEmpty)
                    .toList()
                    .forEach(streams::complete);
        }
    }

    /** Decides how many elements to ask for on behalf of each idle consumer. */
    private Map<ConsumerStream, Integer> assign(Queue queue, QueueScan scan) {
        Map<ConsumerStream, Integer> counts = new LinkedHashMap<>();
        if (queue.idle.isEmpty()) {
            return counts;
        }
        long now = nowMillis();
        QueueOffer available = scan.offer(CLAIMING_MAX, QueueScan.AVOIDED_MAX, now);
        queue.claiming.forEach(consumer -> available.take(consumer.name(), consumer.claiming));
        for (Iterator<ConsumerStream> idle = queue.idle.iterator(); idle.hasNext() && available.hasMore(); ) {
            ConsumerStream consumer = idle.next();
            int count = available.take(consumer.name(), consumer.credit()).size();
            if (count > 0) {
                counts.put(consumer, count);
            }
        }
        wakeAt(queue, available.avoidedUntilMillis());
        String delayed = scan.nextDelayed(null);
        long due = delayed == null ? NEVER : ElementName.dueMillis(delayed);
        wakeAt(queue, due);
        if (due <= now && counts.isEmpty() && queue.claiming.isEmpty()) {
            // Any claim first makes the due elements ready.
            queue.idle.stream()
                    .filter(consumer -> consumer.credit() > 0)
                    .findFirst()
                    .ifPresent(consumer -> counts.put(consumer, 1));
        }
        return counts;
    }

    private void wakeAt(Queue queue, long millis) {
        if (millis > nowMillis()) {
            queue.wakeMillis = Math.min(queue.wakeMillis, millis);
        }
    }

    private void submit(Queue queue, ConsumerStream consumer, int count) {
        Attachments.Attachment attachment = attachments.findOn(consumer.session, consumer.connection);
        if (attachment == null) {
            streams.fail(consumer, Refusals.notAttached(context, consumer.session));
            return;
        }
        consumer.claiming += count;
        queue.claiming.add(consumer);
        queue.idle.remove(consumer);
        if (consumer.credit() > 0) {
            queue.idle.add(consumer);
        }
        writes.claim(
                new PendingClaim(queue, consumer, count),
                new Transaction.Claim(
                        consumer.session,
                        attachment.generation,
                        queue.layout.path(),
                        consumer.token,
                        count,
                        consumer.identities));
    }

    private final class PendingClaim extends InternalReplyHandle implements Caller {
        private final Queue queue;
        private final ConsumerStream consumer;
        private final int count;
        private final long changesBefore;

        PendingClaim(Queue queue, ConsumerStream consumer, int count) {
            this.queue = queue;
            this.consumer = consumer;
            this.count = count;
            this.changesBefore = queue.changes;
        }

        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            if (queueOf(consumer) == null) {
                return;
            }
            boolean treeFull = reply instanceof Refused refused && refused.code() == ErrorCode.TREE_FULL && count > 1;
            if (reply instanceof Refused refused
                    && !treeFull
                    && !refused.code().passes()
                    && refused.code() != ErrorCode.OUTCOME_UNKNOWN) {
                streams.fail(consumer, refused);
                return;
            }
            consumer.batchMax = treeFull ? 1 : Math.min(Transaction.Claim.COUNT_MAX, consumer.batchMax + 1);
            consumer.claiming -= count;
            if (consumer.claiming == 0) {
                queue.claiming.remove(consumer);
            }
            if (consumer.credit() > 0) {
                queue.idle.add(consumer);
            }
            if (queue.changes != changesBefore) {
                changed.add(queue);
            } else {
                queue.pauseTicks = Math.min(context.ticksOf(PAUSE_MILLIS_MAX), queue.pauseTicks + 1);
                queue.retryTick = Math.min(queue.retryTick, context.tick + queue.pauseTicks);
            }
        }

        @Override
        public long connection() {
            return consumer.connection;
        }

        @Override
        public ReplyHandle handle() {
            return this;
        }

        @Override
        public List<Identity> identities() {
            return consumer.identities;
        }
    }
}
