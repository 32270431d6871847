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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs a lock's holders and waiters from its ephemeral sequential znodes, in the order of their numbers. Only the front of
 * the queue is kept, because whether an entry holds the lock does not depend on later waiters.
 */
final class LockQueueView {
    /** Matches a name with a sequence number, which becomes negative after 2^31 - 1. */
    private static final Pattern NUMBERED = Pattern.compile("^(.*?)(?:(?<=-)-)?([0-9]{10})\\z");

    /**
     * The name suffixes that identify a shared lock in Fluxkeeper, Curator and Kazoo. The sequence number follows the
     * suffix.
     */
    private static final List<String> SHARED = List.of("-shared-lock-", "__READ__", "__rlock__");

    /** Matches the duplicate lock znodes that exist only for compatibility with Curator. */
    private static final Pattern TWIN = Pattern.compile("^in[0-9a-f]+-twin-");

    private static final String PERMIT = "-permit-";
    private static final String LATCH = "latch-";
    private static final String LEASE = "lease-";

    /** When Curator downgrades a write lock, it creates the read lock later than the waiters, but with the write lock's number. */
    private static final Comparator<LockZnode> ORDER = Comparator.comparingInt(LockZnode::position)
            .thenComparing(node -> node.stat.czxid())
            .thenComparing(LockZnode::name);

    /**
     * A lock znode.
     *
     * @param kind the part of the znode's name before the sequence number
     * @param position the sequence number relative to that of another znode, because the numbers wrap around
     */
    private record LockZnode(String name, String kind, int position, byte @Nullable [] data, Stat stat) {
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
            return new Participant(
                    holds ? Participant.State.HOLDS : Participant.State.WAITS,
                    stat,
                    holderName(data),
                    isShared() ? "shared" : "");
        }
    }

    private final TopN<LockZnode> first;

    /** Reaches further than {@link #first}, because a permit is only granted with the rest of its acquisition. */
    private final TopN<LockZnode> permits;

    private final int max;
    private long size;
    private int firstNumber;

    /** @param max how many entries to keep */
    LockQueueView(int max) {
        this.max = max;
        first = new TopN<>(max, Collections.reverseOrder(ORDER));
        permits = new TopN<>(max + RecipeOperation.Lock.NODES_MAX, Collections.reverseOrder(ORDER));
    }

    /**
     * Whether the child is ephemeral and sequential. A group member's name can also end in ten digits, such as a time or a
     * UUID, so a name of no known recipe must have a number that its parent's counter has reached.
     */
    static boolean isLockZnode(ListedChild child, Stat parent) {
        Matcher named = NUMBERED.matcher(child.name());
        return Listings.isEphemeral(child)
                && named.matches()
                && !isTwin(child.name())
                && (LockNodeName.of(child.name()) != null
                        || LockNodeName.isCurators(child.name())
                        || Long.parseLong(named.group(2)) <= Integer.toUnsignedLong(parent.cversion()));
    }

    static boolean isTwin(String name) {
        return TWIN.matcher(name).find();
    }

    /** Adds a child for which {@link #isLockZnode} holds. */
    void add(ListedChild child) {
        String kind = NUMBERED.matcher(child.name()).replaceFirst("$1");
        LockNodeName known = LockNodeName.of(child.name());
        int number = known != null
                ? known.number()
                : (int) Long.parseLong(child.name().substring(kind.length()));
        firstNumber = size == 0 ? number : firstNumber;
        LockZnode node = new LockZnode(child.name(), kind, number - firstNumber, child.data(), Listings.stat(child));
        size++;
        first.add(node);
        if (kind.endsWith(PERMIT)) {
            permits.add(node);
        }
    }

    /** Returns what the znodes' names say about the recipe. */
    Recipe.Kind kind() {
        if (anyEndsWith(PERMIT)) {
            return Recipe.Kind.SEMAPHORE;
        }
        return anyEndsWith(LATCH) ? Recipe.Kind.ELECTION : Recipe.Kind.LOCK;
    }

    /** Whether these znodes are the leases of a Curator semaphore. */
    boolean isLeases() {
        return anyEndsWith(LEASE);
    }

    private boolean anyEndsWith(String marker) {
        return first.sorted().stream().anyMatch(node -> node.kind.endsWith(marker));
    }

    /** Returns the total number of lock znodes, including those beyond this view's size limit. */
    long size() {
        return size;
    }

    /** Returns the first holders and waiters, in queue order. */
    List<Participant> participants() {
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
                    : i == 0 || nodeName.isShared() && (!exclusive || nodeName.position == nodeNames.get(0).position);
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
    LockReader.Contenders withWaiters(LockQueueView waiterQueue) {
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
        return new LockReader.Contenders(
                participants.subList(0, Math.min(max, participants.size())),
                size + waiterQueue.size - (isShown ? 1 : 0));
    }

    /** Returns the holder's name on one line; empty if the data is not text. */
    static String holderName(byte @Nullable [] data) {
        String text = data == null ? null : Text.of(data);
        return text == null
                ? ""
                : Contender.nameIn(data).replaceAll("\\s+", " ").strip();
    }
}
