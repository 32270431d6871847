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

/** Reads a queue from the tree. Both the transaction that claims elements and the peer that asks for it use these rules. */
public record QueueScan(ZnodeTree tree, QueueLayout queue) {
    /** How many manually created znodes a scan of the delayed elements passes before it gives up. */
    private static final int FOREIGN_MAX = 100;

    /** How many elements with an {@link Avoidance} a scan returns beyond its limit. */
    private static final int AVOIDED_MAX = Avoidance.SKIPPED_MAX;

    /** Returns the first unclaimed ready elements, in order: {@code limit} that every consumer may take, and the others among them. */
    public List<String> unclaimed(int limit) {
        int room = RecipeOperation.CLAIMS_MAX - count(queue.claims());
        List<String> found = new ArrayList<>();
        // Both scans read only keys, so neither invalidates the other.
        Iterator<String> ready = tree.scans().childNames(queue.ready().value(), null);
        Iterator<String> claims = tree.scans().childNames(queue.claims().value(), null);
        String claim = "";
        int avoided = 0;
        while (found.size() < Math.min(room, limit + Math.min(avoided, AVOIDED_MAX)) && ready.hasNext()) {
            String name = ready.next();
            while (claim.compareTo(name) < 0 && claims.hasNext()) {
                claim = claims.next();
            }
            if (!claim.equals(name)) {
                found.add(name);
                avoided += Avoidance.in(name).consumers().isEmpty() ? 0 : 1;
            }
        }
        return found;
    }

    /** Removes and returns the first candidates that the consumer may take. */
    public List<String> take(Collection<String> candidates, String consumer, int count, long nowMillis) {
        List<String> taken = new ArrayList<>();
        List<String> registered = List.of();
        int skipped = 0;
        Iterator<String> names = candidates.iterator();
        while (taken.size() < count && skipped < Avoidance.SKIPPED_MAX && names.hasNext()) {
            String name = names.next();
            Avoidance avoidance = Avoidance.in(name);
            if (registered.isEmpty() && !avoidance.consumers().isEmpty()) {
                registered = first(queue.consumers(), Avoidance.CONSUMERS_MAX + 1);
            }
            if (avoidance.excludes(consumer, registered, nowMillis)) {
                skipped++;
            } else {
                names.remove();
                taken.add(name);
            }
        }
        return taken;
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

    private List<String> first(ZnodePath directory, int limit) {
        return count(directory) == 0
                ? List.of()
                : tree.children(directory.value(), null, limit, Integer.MAX_VALUE)
                        .names();
    }
}
