package io.fluxkeeper.client.inspect;

import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Stat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs a lock's holders and waiters from its ephemeral sequential znodes, in creation order. Only the front of
 * the queue is kept, because whether an entry holds the lock does not depend on later waiters. This class is public
 * only because the server's console uses it; it is not meant for applications.
 */
public final class LockQueueView {
    /** The child under which Curator's semaphore keeps one znode per granted permit. */
    public static final String LEASES = "leases";

    /** The child under which Curator's semaphore queues its waiters. */
    public static final String LOCKS = "locks";

    /** Matches a name with a sequence number, which becomes negative after 2^31 - 1. */
    private static final Pattern NUMBERED = Pattern.compile("(.*?)(?:(?<=-)-)?[0-9]{10}");

    /**
     * The name suffixes that identify a shared lock in Fluxkeeper, Curator and Kazoo. The sequence number follows the
     * suffix.
     */
    private static final List<String> SHARED = List.of("-shared-lock-", "__READ__", "__rlock__");

    /** Matches the duplicate lock znodes that exist only for compatibility with Curator. */
    private static final Pattern TWIN = Pattern.compile("^in[0-9a-f]+-twin-");

    private static final String PERMIT = "-permit-";
    private static final Comparator<LockZnode> ORDER = Comparator.comparing(
                    (LockZnode nodeName) -> nodeName.stat.czxid())
            .thenComparing(nodeName -> nodeName.name);

    /**
     * A holder or a waiter.
     *
     * @param since when its znode was created, in milliseconds since 1970
     * @param name the name that the client gave; empty if it gave none
     */
    public record Participant(boolean holds, long since, String name, SessionId owner) {}

    /**
     * A lock znode.
     *
     * @param kind the part of the znode's name before the sequence number
     */
    private record LockZnode(String name, String kind, byte @Nullable [] data, Stat stat) {
        boolean isShared() {
            return SHARED.stream().anyMatch(kind::endsWith);
        }

        /**
         * Whether both permits belong to the same acquisition. One acquisition creates all its permits in one
         * transaction and with the same data.
         */
        boolean isSameAcquisition(LockZnode other) {
            return stat.czxid().equals(other.stat.czxid()) && Arrays.equals(data, other.data);
        }

        Participant place(boolean holds) {
            return new Participant(holds, stat.ctime(), holderName(data), stat.ephemeralOwner());
        }
    }

    private final TopN<LockZnode> first;

    /** Reaches further than {@link #first}, because a permit is only granted with the rest of its acquisition. */
    private final TopN<LockZnode> permits;

    private long size;

    /** @param max how many entries to keep */
    public LockQueueView(int max) {
        first = new TopN<>(max, Collections.reverseOrder(ORDER));
        permits = new TopN<>(max + RecipeOperation.Lock.NODES_MAX, Collections.reverseOrder(ORDER));
    }

    /** Adds a child if it is a lock znode, and ignores it otherwise. */
    public void add(ListedChild child) {
        Stat stat = child.stat();
        var named = NUMBERED.matcher(child.name());
        if (stat != null
                && !stat.ephemeralOwner().equals(SessionId.NONE)
                && named.matches()
                && !TWIN.matcher(child.name()).find()) {
            size++;
            LockZnode node = new LockZnode(child.name(), named.group(1), child.data(), stat);
            first.add(node);
            if (node.kind.endsWith(PERMIT)) {
                permits.add(node);
            }
        }
    }

    /** Returns the total number of lock znodes, including those beyond this view's size limit. */
    public long size() {
        return size;
    }

    /** Returns the first holders and waiters, in queue order. */
    public List<Participant> participants() {
        List<LockZnode> nodeNames = first.sorted();
        List<Participant> participants = new ArrayList<>();
        List<LockZnode> permitNodes = permits.sorted();
        boolean exclusive = false;
        int permitLimit = Integer.MAX_VALUE;
        for (int i = 0; i < nodeNames.size(); i++) {
            LockZnode nodeName = nodeNames.get(i);
            LockNodeName parsed = LockNodeName.of(nodeName.name);
            permitLimit = parsed == null ? permitLimit : Math.min(permitLimit, parsed.permitLimit());
            boolean holds = nodeName.kind.endsWith(PERMIT)
                    ? isGranted(nodeName, permitLimit - i, permitNodes)
                    : i == 0 || nodeName.isShared() && !exclusive;
            exclusive |= !nodeName.isShared();
            participants.add(nodeName.place(holds));
        }
        return participants;
    }

    /**
     * Whether a permit has been granted, which it is if the rest of its acquisition fits. An older client records no total,
     * but updates its last permit znode, so a version above 0 marks its grant.
     *
     * @param free the number of permits that the znode's predecessors leave
     */
    private static boolean isGranted(LockZnode node, int free, List<LockZnode> permitNodes) {
        List<LockZnode> rest = permitNodes.stream()
                .filter(other -> other.isSameAcquisition(node) && ORDER.compare(node, other) <= 0)
                .toList();
        return LockNodeName.permitsMaxOf(node.name) > 0
                ? rest.size() <= free
                : rest.stream().anyMatch(other -> other.stat.version() > 0);
    }

    /**
     * Interprets these znodes as the leases of a Curator semaphore. In Curator, the first waiter creates its lease
     * znode before a permit is free, and then waits until the number of leases is within the limit. The first waiter's
     * lease is therefore reported as waiting, not as held.
     *
     * @param waiterQueue the semaphore's queue of waiters
     */
    public List<Participant> leases(LockQueueView waiterQueue) {
        List<LockZnode> leases = first.sorted();
        List<LockZnode> waiters = waiterQueue.first.sorted();
        SessionId next =
                waiters.isEmpty() ? SessionId.NONE : waiters.get(0).stat.ephemeralOwner();
        Zxid since = waiters.isEmpty() ? Zxid.ZERO : waiters.get(0).stat.czxid();
        List<Participant> participants = new ArrayList<>();
        boolean isShown = false;
        for (LockZnode lease : leases) {
            boolean waits = lease.stat.ephemeralOwner().equals(next)
                    && lease.stat.czxid().isAfter(since);
            isShown |= waits;
            participants.add(lease.place(!waits));
        }
        waiters.subList(isShown ? 1 : 0, waiters.size()).forEach(nodeName -> participants.add(nodeName.place(false)));
        return participants;
    }

    /** Returns the holder's name on one line; empty if the data is not text. */
    public static String holderName(byte @Nullable [] data) {
        String text = data == null ? null : Text.of(data);
        return text == null
                ? ""
                : Contender.nameIn(data).replaceAll("\\s+", " ").strip();
    }
}
