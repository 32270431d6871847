package io.fluxkeeper.core.past;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Ancestry;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.Labels;
import io.fluxkeeper.core.undo.UndoLog;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Merges the current znodes with the records that a {@link PastScan} found, in path order, and applies the ACLs.
 *
 * @param ancestors the records of the visited path's ancestors, by the length of their paths; updated as the page is built
 */
record PastPage(
        ZnodeTree tree,
        ClientRequest.GetPast request,
        PastReader reader,
        Cut cut,
        Cut created,
        PastRange range,
        Gaps gaps,
        Map<Integer, PathVersions> ancestors) {
    /** The most paths that one page visits, which bounds how long it occupies the replica. */
    private static final int VISITED_MAX = 4_096;

    private static final int NUMBER_BYTES_MAX = 20;
    private static final Pattern DECIMAL = Pattern.compile("-?[0-9]+");

    /**
     * Builds the reply.
     *
     * @param found the versions of each path, by key; consumed by this call
     * @param end the first key that {@code found} does not cover; null if it covers all
     */
    ServerReply build(
            TreeMap<String, PathVersions> found, @Nullable String end, Zxid applied, PastReach reach, int bytesMax) {
        List<PastEntry> entries = new ArrayList<>();
        String current = range.firstIn(tree);
        String next = null;
        ZnodePath previous = range.deepestAboveStart();
        long bytes = 0;
        for (int visited = 0; current != null || !found.isEmpty(); visited++) {
            boolean exists =
                    current != null && (found.isEmpty() || Labels.keyOf(current).compareTo(found.firstKey()) <= 0);
            String path = current != null && exists ? current : Labels.pathOf(found.firstKey());
            path = exists || gaps.isEmpty() ? path : firstUnvisited(path, previous);
            String key = Labels.keyOf(path);
            PathVersions versions = Objects.requireNonNullElseGet(found.remove(key), PathVersions::new);
            ancestors.put(path.length(), versions);
            Znode now = exists ? tree.get(path) : null;
            long valueBytes = valueBytesOf(versions.first == null ? now : recorded(versions));
            if (visited > 0
                    && (visited == VISITED_MAX
                            || bytes + valueBytes > bytesMax
                            || end != null && key.compareTo(end) >= 0)) {
                return page(entries, next, applied, reach);
            }
            boolean system = UndoLog.isSystem(path);
            boolean denied = !versions.readable || now != null && !reader.may(Acl.READ, now);
            if (denied && path.equals(request.path().value())) {
                return Objects.requireNonNull(PastEntry.unknown(request.path(), PastEntry.Status.DENIED)
                        .failure(applied));
            }
            previous = new ZnodePath(path);
            PastEntry entry = system ? null : entryOf(previous, versions, now, denied, bytesMax);
            if (entry != null) {
                entries.add(entry);
                bytes += Math.max(ServerReply.Past.bytesOf(entry), valueBytes);
            }
            boolean skips = system || denied || hidesDescendants(path, versions, now);
            if (skips) {
                found.headMap(PastRange.endOf(path)).clear();
            }
            next = skips ? path + "/" : path;
            current = exists ? range.nextIn(tree, path, skips) : current;
        }
        return page(entries, end == null ? null : next, applied, reach);
    }

    /** Returns the path, or its highest ancestor that has left no record. That ancestor's ACL is unknown. */
    private String firstUnvisited(String path, @Nullable ZnodePath previous) {
        if (previous == null) {
            return request.path().value();
        }
        int end = path.indexOf('/', Math.max(1, Labels.commonLength(path, previous.value() + "/")));
        return end < 0 ? path : path.substring(0, end);
    }

    /** Whether no ancestor of the page's start hides its descendants. The client may have made up that start. */
    boolean mayContinueBelow() {
        ZnodePath deepest = range.deepestAboveStart();
        if (deepest == null || gaps.isEmpty() || !request.path().contains(deepest)) {
            return true;
        }
        String start = deepest.value() + "/";
        for (int end = request.path().value().length(); end > 0; end = start.indexOf('/', end + 1)) {
            String path = start.substring(0, end);
            Znode now = tree.get(path);
            if (hidesDescendants(path, ancestors.getOrDefault(end, new PathVersions()), now)) {
                return false;
            }
            if (now == null && !ancestors.containsKey(end)) {
                break;
            }
        }
        return true;
    }

    private boolean hidesDescendants(String path, PathVersions versions, @Nullable Znode now) {
        return !isCertain(path, versions, now) && !(reader.isUnrestricted() && now != null);
    }

    /** Whether the znode's existence and ACLs are known, although records of its path may be missing. */
    private boolean isCertain(String path, PathVersions versions, @Nullable Znode now) {
        long lost = gaps.lostUpTo(path);
        if (lost == 0) {
            return true;
        }
        boolean deleted = versions.last != null && !versions.last.isSameZnodeAs(now);
        Znode latest = deleted ? versions.last : survivor(now);
        if (latest == null || deleted && !versions.lastIsDelete && versions.lastZxid <= lost) {
            return false;
        }
        if (cut.isBeforeCreationOf(latest)) {
            return false; // it may have replaced the znode that existed when the deletion began
        }
        // Undeleting needs only the last ACL, unless an earlier one has hidden children.
        return latest.aversion() == 0
                || request.deletedUpTo() != null && (reader.isUnrestricted() || latest.creates() == 0);
    }

    private @Nullable Znode survivor(@Nullable Znode now) {
        return now == null || now.isEphemeral() || created.isBeforeCreationOf(now) ? null : now;
    }

    private @Nullable Znode recorded(PathVersions versions) {
        return request.deletedUpTo() == null ? versions.first : versions.last;
    }

    private PastEntry notKept(ZnodePath path, @Nullable Znode now) {
        return new PastEntry(
                path,
                PastEntry.Status.NOT_KEPT,
                null,
                now == null || !request.changed() ? null : describe(now, null, now.creates(), false),
                false,
                false,
                null);
    }

    /** The size of a value that the reply would have to hold or load. A blob is loaded whole even if a part is requested. */
    private long valueBytesOf(@Nullable Znode znode) {
        return znode == null || Objects.equals(request.length(), 0) ? 0 : znode.dataLength();
    }

    private ServerReply page(List<PastEntry> entries, @Nullable String next, Zxid applied, PastReach reach) {
        ZnodePath parent = request.path().parent();
        boolean orphan = request.changed() && parent != null && tree.get(parent.value()) == null;
        ZnodePath missing = orphan
                ? new ZnodePath(Ancestry.firstMissing(tree, request.path().value()))
                : null;
        return new ServerReply.Past(applied, cut.point(), entries, next, reach, missing);
    }

    /** Returns null if the path does not belong in the reply. */
    private @Nullable PastEntry entryOf(
            ZnodePath path, PathVersions versions, @Nullable Znode now, boolean denied, int bytesMax) {
        boolean lasting = now != null && !now.isEphemeral();
        Zxid deletedUpTo = request.deletedUpTo();
        Znode survivor = deletedUpTo == null ? survivor(now) : null;
        Znode then = versions.first == null ? survivor : recorded(versions);
        boolean certain = isCertain(path.value(), versions, now);
        boolean wanted = deletedUpTo == null
                ? then != null || request.changed() && lasting
                : then != null && (versions.lastZxid <= deletedUpTo.value() || then.creates() != 0)
                        || denied && now != null && now.creates() != 0;
        if (!wanted && (certain || now != null && now.creates() == 0)) {
            return null;
        }
        if (denied) {
            return PastEntry.unknown(path, PastEntry.Status.DENIED);
        }
        if (!certain || then != null && deletedUpTo == null && cut.isBeforeDataOf(then)) {
            return notKept(path, now);
        }
        boolean sameData = then != null && now != null && haveSameData(then, now);
        if (request.changed()
                && then != null
                && survivor != null
                && sameData
                && Objects.equals(then.acl(), survivor.acl())) {
            return null;
        }
        if (then != null && tree.values().isLost(then)) {
            return notKept(path, now);
        }
        Znode guard = now == null && request.changed() ? closingAncestor(path.value(), versions) : null;
        boolean admin = versions.admin
                && (now == null || reader.may(Acl.ADMIN, now))
                && (guard == null || reader.may(Acl.ADMIN, guard));
        Znode latest = survivor == null ? versions.last : survivor;
        // Undeleting also restores the children that a successor of the directory has named.
        int sequence =
                latest == null ? 0 : Math.max(latest.creates(), deletedUpTo == null ? 0 : versions.highestCreates);
        return new PastEntry(
                path,
                PastEntry.Status.KNOWN,
                then == null || latest == null ? null : describe(then, dataOf(then, bytesMax), sequence, admin),
                now == null || !request.changed() ? null : describe(now, null, now.creates(), admin),
                sameData && request.changed(),
                admin,
                survivor != null || latest == null ? null : shown(lastAcl(then, latest, guard), admin),
                then == null || !request.changed()
                        ? null
                        : new PastEntry.Since(
                                versions.versionFor(then, now),
                                Math.max(then.aversion(), versions.highestAversion),
                                survivor == null ? new Zxid(versions.lastZxid) : null,
                                now != null && hasIncreased(then, now),
                                survivor == null && versions.lastIsExpiry,
                                Objects.equals(versions.commonAcl, then.acl())
                                        ? null
                                        : shown(versions.commonAcl, admin)));
    }

    /** The planner sees only the old ACL and this one, so an ancestor's must not hide what the znode revoked before its delete. */
    private static @Nullable List<Acl> lastAcl(@Nullable Znode then, Znode latest, @Nullable Znode guard) {
        List<Acl> own = latest.acl();
        List<Acl> above = guard == null ? null : guard.acl();
        if (above == null) {
            return own;
        } else if (then == null || Objects.equals(then.acl(), own)) {
            return above;
        }
        List<Acl> common = above.stream()
                .map(entry ->
                        new Acl(entry.permissions() & FormerAcls.granted(own, entry.identity()), entry.identity()))
                .toList();
        List<Acl> granting =
                common.stream().filter(entry -> entry.permissions() != 0).toList();
        return granting.isEmpty() ? common : granting; // an empty ACL would be open to all
    }

    /** Returns the nearest existing ancestor, if it has revoked one of the znode's permissions since the znode was deleted. */
    private @Nullable Znode closingAncestor(String path, PathVersions versions) {
        if (versions.last == null) {
            return null;
        }
        String nearest = ZnodeTree.parentOf(Ancestry.firstMissing(tree, path));
        PathVersions earlier = ancestors.get(nearest.length());
        FormerAcls former = earlier == null ? null : earlier.acls;
        Znode ancestor = tree.get(nearest);
        return former != null
                        && ancestor != null
                        && former.revokedAt(versions.last.acl(), ancestor.acl()) >= versions.lastZxid
                ? ancestor
                : null;
    }

    private static boolean hasIncreased(Znode then, Znode now) {
        BigInteger old = numberIn(then);
        BigInteger current = numberIn(now);
        return old != null && current != null && old.compareTo(current) < 0;
    }

    /** Reads a decimal counter, or a binary one as Curator writes it. Returns null for other data. */
    private static @Nullable BigInteger numberIn(Znode znode) {
        byte[] data = znode.dataLength() > NUMBER_BYTES_MAX ? null : znode.data();
        if (data == null) {
            return null;
        }
        if ((data.length == Integer.BYTES || data.length == Long.BYTES) && data[0] == 0) {
            return new BigInteger(data);
        }
        String text = new String(data, StandardCharsets.US_ASCII).strip();
        return DECIMAL.matcher(text).matches() ? new BigInteger(text) : null;
    }

    /** Blobs are compared by their 64-bit checksums, so that the comparison reads no file. */
    private static boolean haveSameData(Znode first, Znode second) {
        BlobRef blob = first.blobRef();
        BlobRef other = second.blobRef();
        if (blob == null) {
            return other == null ? Arrays.equals(first.data(), second.data()) : haveSameData(second, first);
        }
        if (other != null) {
            return blob.length() == other.length() && blob.checksum() == other.checksum();
        }
        byte[] data = second.data();
        return data != null && blob.matches(data);
    }

    private byte @Nullable [] dataOf(Znode znode, int bytesMax) {
        int wanted = Math.min(Objects.requireNonNullElse(request.length(), bytesMax), bytesMax);
        int from = Math.min(request.offset(), znode.dataLength());
        return wanted == 0 ? null : tree.values().of(znode, from, from + Math.min(wanted, znode.dataLength() - from));
    }

    private static PastZnode describe(Znode znode, byte @Nullable [] data, int sequence, boolean admin) {
        return new PastZnode(
                znode.stat(),
                NullableBytes.of(data),
                shown(znode.acl(), admin),
                znode.isContainer(),
                znode.ttlMillis(),
                sequence);
    }

    private static @Nullable List<Acl> shown(@Nullable List<Acl> acl, boolean admin) {
        return acl == null || admin ? acl : acl.stream().map(Acl::withoutSecret).toList();
    }
}
