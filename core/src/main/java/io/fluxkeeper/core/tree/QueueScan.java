package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.Avoidance;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a queue from the tree. Both the transaction that claims elements and the peer that asks for it use these rules.
 */
public record QueueScan(ZnodeTree tree, QueueLayout queue) {
    /** How many manually created znodes a scan of the delayed elements passes before it gives up. */
    private static final int FOREIGN_MAX = 100;

    /** A consumer gets no more elements while this many that it has failed are waiting for other consumers. */
    public static final int AVOIDED_MAX = 10_000;

    /** The same in semantics version 7. */
    public static final int AVOIDED_MAX_V7 = 100;

    /** Returns the candidates of semantics version 7, in order: {@code limit} that every consumer may take, and the others among them. */
    List<String> unclaimed(int limit) {
        int room = roomForClaims();
        List<String> found = new ArrayList<>();
        Iterator<QueueIndex.Unclaimed> elements = tree.queues().unclaimed(queue);
        int avoided = 0;
        while (found.size() < Math.min(room, limit + Math.min(avoided, AVOIDED_MAX_V7)) && elements.hasNext()) {
            QueueIndex.Unclaimed element = elements.next();
            found.add(element.name());
            avoided += element.avoidance().consumers().isEmpty() ? 0 : 1;
        }
        return found;
    }

    /** Offers up to {@code limit} unclaimed elements. The result is valid until the tree changes or the queue is scanned again. */
    public QueueOffer offer(int limit, int avoidedMax, long nowMillis) {
        return new QueueOffer(
                this, tree.queues().unclaimed(queue), Math.min(limit, roomForClaims()), avoidedMax, nowMillis);
    }

    private int roomForClaims() {
        return RecipeOperation.CLAIMS_MAX - count(queue.claims());
    }

    /** Offers the given elements. */
    QueueOffer offer(Collection<String> names, int avoidedMax, long nowMillis) {
        List<QueueIndex.Unclaimed> elements = new ArrayList<>(names.size());
        names.forEach(name -> elements.add(new QueueIndex.Unclaimed(name, Avoidance.in(name))));
        return new QueueOffer(this, elements.iterator(), names.size(), avoidedMax, nowMillis);
    }

    /** Returns the delayed element that is due next after the given one, or null. */
    public @Nullable String nextDelayed(@Nullable String after) {
        String name = after;
        for (int passed = 0; passed <= FOREIGN_MAX && count(queue.delayed()) > 0; passed++) {
            Iterator<String> names = tree.scans().childNames(queue.delayed().value(), name);
            if (!names.hasNext()) {
                break;
            }
            name = names.next();
            if (ElementName.isDelayed(name) && count(queue.delayed().child(name)) == 0) {
                return name;
            }
        }
        return null;
    }

    /** Returns the consumer's claims, in the order of their elements. */
    public List<ClaimId> claimsOf(SessionId session, Zxid consumer) {
        byte[] name = ZnodeData.text(QueueLayout.consumerName(consumer));
        List<ClaimId> claims = new ArrayList<>();
        for (ZnodePath path : tree.ephemeralsOf(session).tailSet(queue.claims())) {
            if (!queue.claims().contains(path)) {
                break;
            }
            Znode claim = tree.get(path.value());
            if (claim != null && claim.dataLength() == name.length && Arrays.equals(claim.data(), name)) {
                claims.add(new ClaimId(path.name(), new Zxid(claim.czxid)));
            }
        }
        return claims;
    }

    /** Whether no element is waiting, delayed or claimed. */
    public boolean isEmpty() {
        return count(queue.ready()) == 0 && count(queue.delayed()) == 0;
    }

    private int count(ZnodePath directory) {
        Znode znode = tree.get(directory.value());
        return znode == null ? 0 : znode.numChildren();
    }

    /** Enough of the consumers' names for {@link Avoidance#excludes}. */
    List<String> someConsumers() {
        return count(queue.consumers()) == 0
                ? List.of()
                : tree.children(queue.consumers().value(), null, Avoidance.CONSUMERS_MAX + 1, Integer.MAX_VALUE)
                        .names();
    }
}
