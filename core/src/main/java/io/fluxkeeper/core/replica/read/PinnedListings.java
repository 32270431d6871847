package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Paginated child listings whose pages all reflect the same zxid. A <em>pin</em> is the state that this peer keeps for
 * one such listing. A pin copies nothing: it records the children created and deleted since the first page, and each
 * later page is the current listing with those changes undone. Creating a pin is therefore cheap for any number of
 * children, and its memory grows only with later changes.
 */
public final class PinnedListings {
    /** The maximum number of pinned listings per connection. Starting more fails with {@code LIMIT_REACHED}. */
    static final int PINS_MAX = 8;

    /** The maximum number of pinned listings on this peer. {@link FairShare} divides them among the connections. */
    static final int PEER_PINS_MAX = 128;

    /**
     * The heap budget for the child names recorded by all pinned listings. When the budget is exceeded, the listing
     * that uses the most memory is dropped.
     */
    static final int NAME_BYTES_MAX = (int) MemoryBudgets.PINNED_NAMES;

    /** The heap overhead of a string and its set entry, excluding the characters. */
    private static final int NAME_OVERHEAD_BYTES = 88;

    /** The lifetime of a pinned listing. Requesting a page after this time fails with {@code PIN_ENDED}. */
    static final int PIN_MILLIS_MAX = 60_000;

    /**
     * The maximum number of created and deleted children that one pinned listing records; a creation and a deletion of
     * the same name cancel out. Above this limit the listing is dropped, and its next page fails with {@code
     * PIN_ENDED}.
     */
    static final int PIN_CHANGES_MAX = 50_000;

    private static final class Pin {
        final long id;
        final long connection;
        final ZnodePath path;
        final Zxid zxid;
        final Stat stat;
        final long endTick;
        final Set<String> created = new HashSet<>();
        final TreeSet<String> deleted = new TreeSet<>();
        long nameBytes;

        Pin(long id, long connection, ZnodePath path, Zxid zxid, Stat stat, long endTick) {
            this.id = id;
            this.connection = connection;
            this.path = path;
            this.zxid = zxid;
            this.stat = stat;
            this.endTick = endTick;
        }
    }

    private final ReplicaContext context;
    private final Map<Long, Pin> byId = new LinkedHashMap<>();
    private final Map<ZnodePath, List<Pin>> byPath = new HashMap<>();
    private long pinsMade;
    private long nameBytes;

    PinnedListings(ReplicaContext context) {
        this.context = context;
    }

    int size() {
        return byId.size();
    }

    /** Returns the first page of a new pinned listing, or the next page of an existing listing. */
    ServerReply page(Caller from, ClientRequest.Children request, long wanted) {
        return wanted == ClientRequest.Children.NEW_PIN ? begin(from, request) : next(from, request, wanted);
    }

    /** Records an applied transaction's child creations and deletions in the affected pinned listings. */
    public void applied(List<Change> changes) {
        if (byId.isEmpty()) {
            return;
        }
        for (Change change : changes) {
            boolean changesChildren = change.type() == ChangeType.CREATED || change.type() == ChangeType.DELETED;
            ZnodePath parent = changesChildren ? change.path().parent() : null;
            List<Pin> affected = parent == null ? null : byPath.get(parent);
            if (affected != null) {
                String name = change.path().name();
                for (Pin pin : List.copyOf(affected)) {
                    changed(pin, name, change.type() == ChangeType.CREATED);
                }
                while (nameBytes > NAME_BYTES_MAX) {
                    end(Collections.max(byId.values(), Comparator.comparingLong(pin -> pin.nameBytes)));
                }
            }
        }
    }

    /**
     * Drops all pinned listings after a snapshot is installed. A pinned listing must see every creation and deletion of
     * a child, and installing a snapshot does not report the individual changes.
     */
    void stateReplaced() {
        byId.clear();
        byPath.clear();
        nameBytes = 0;
    }

    void connectionClosed(long connection) {
        endAll(pin -> pin.connection == connection);
    }

    void tick() {
        endAll(pin -> pin.endTick <= context.tick);
    }

    /** Releases a pinned listing whose client does not want the remaining pages. */
    void unpin(long connection, long id) {
        endAll(pin -> pin.id == id && pin.connection == connection);
    }

    private ServerReply begin(Caller from, ClientRequest.Children request) {
        ServerReply first = context.state.read(withLimit(request), replyBytesMax(), from.identities());
        if (!(first instanceof ServerReply.ChildNames names) || !names.more()) {
            return first; // the listing fits in one page or was rejected, so it need not be pinned
        }
        long held = byId.values().stream()
                .filter(pin -> pin.connection == from.connection())
                .count();
        if (held >= PINS_MAX || !FairShare.admits(PEER_PINS_MAX, byId.size(), held, 1)) {
            return refused(
                    ErrorCode.LIMIT_REACHED,
                    request.path(),
                    "too many paginated listings are holding a snapshot (at most " + PINS_MAX + " per connection and "
                            + PEER_PINS_MAX + " per peer); try again later, or list without a snapshot");
        }
        Pin pin = new Pin(
                // The peer id makes the listing's id unique across peers.
                ++pinsMade << 8 | context.config.ensemble().self().value(),
                from.connection(),
                request.path(),
                names.zxid(),
                names.stat(),
                context.tick + Math.max(1, PIN_MILLIS_MAX / context.config.tickMillis()));
        byId.put(pin.id, pin);
        byPath.computeIfAbsent(pin.path, path -> new ArrayList<>()).add(pin);
        return new ServerReply.ChildNames(names.zxid(), names.names(), true, names.stat(), pin.id);
    }

    private ServerReply next(Caller from, ClientRequest.Children request, long wanted) {
        Pin pin = byId.get(wanted);
        if (pin == null || pin.connection != from.connection() || !pin.path.equals(request.path())) {
            return ended(request);
        }
        ServerReply denied = context.state.checkRead(pin.path, Acl.READ, from.identities()); // the ACL may have changed
        if (denied != null) {
            end(pin);
            return denied;
        }
        Integer limit = request.limit();
        ZnodeTree.Listing page = context.state.childrenBefore(
                pin.path,
                request.after(),
                limit == null ? ClientRequest.CHILDREN_LIMIT_MAX : limit,
                replyBytesMax(),
                pin.created,
                pin.deleted);
        if (!page.more()) {
            end(pin);
        }
        return new ServerReply.ChildNames(pin.zxid, page.names(), page.more(), pin.stat, page.more() ? pin.id : null);
    }

    private void changed(Pin pin, String name, boolean created) {
        // A creation and a deletion of the same name cancel each other out.
        boolean undone = (created ? pin.deleted : pin.created).remove(name);
        if (!undone) {
            (created ? pin.created : pin.deleted).add(name);
        }
        long bytes = (undone ? -1L : 1L) * (NAME_OVERHEAD_BYTES + 2L * name.length());
        pin.nameBytes += bytes;
        nameBytes += bytes;
        if (pin.created.size() + pin.deleted.size() > PIN_CHANGES_MAX) {
            end(pin);
        }
    }

    private void endAll(Predicate<Pin> which) {
        if (!byId.isEmpty()) {
            List.copyOf(byId.values()).stream().filter(which).forEach(this::end);
        }
    }

    private void end(Pin pin) {
        byId.remove(pin.id);
        nameBytes -= pin.nameBytes;
        List<Pin> pinsAtPath = byPath.get(pin.path);
        if (pinsAtPath != null && pinsAtPath.remove(pin) && pinsAtPath.isEmpty()) {
            byPath.remove(pin.path);
        }
    }

    private Refused ended(ClientRequest.Children request) {
        String after = request.after();
        return refused(
                ErrorCode.PIN_ENDED,
                request.path(),
                "the snapshot for this paginated listing has expired. A snapshot is kept for at most "
                        + PIN_MILLIS_MAX / 1_000 + " s or " + PIN_CHANGES_MAX
                        + " child changes, and only for the connection that started the listing. Start a new listing "
                        + (after == null ? "from the first child" : "after child '" + after + "'"));
    }

    private Refused refused(ErrorCode code, ZnodePath path, String message) {
        return Refused.at(context.state.applied(), code, path.value(), message);
    }

    private int replyBytesMax() {
        return context.config.bounds().replyBytesMax();
    }

    /** Adds a default limit, so that a page is truncated rather than rejected as too large. */
    private static ClientRequest.Children withLimit(ClientRequest.Children request) {
        return request.limit() != null
                ? request
                : new ClientRequest.Children(
                        request.path(), request.after(), ClientRequest.CHILDREN_LIMIT_MAX, request.stamp());
    }
}
