package io.fluxkeeper.core.undo;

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
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Merges the current znodes with the records that a {@link PastScan} found, in path order, and applies the ACLs. */
record PastPage(ZnodeTree tree, ClientRequest.GetPast request, PastReader reader, Cut cut, PastRange range) {
    /** The most paths that one page visits, which bounds how long it occupies the replica. */
    private static final int VISITED_MAX = 4_096;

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
        long bytes = 0;
        for (int visited = 0; current != null || !found.isEmpty(); visited++) {
            boolean exists =
                    current != null && (found.isEmpty() || Labels.keyOf(current).compareTo(found.firstKey()) <= 0);
            String path = current != null && exists ? current : Labels.pathOf(found.firstKey());
            String key = Labels.keyOf(path);
            PathVersions versions = Objects.requireNonNullElseGet(found.remove(key), PathVersions::new);
            Znode now = exists ? tree.get(path) : null;
            long valueBytes = valueBytesOf(versions.first == null ? now : versions.first);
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
            PastEntry entry = system ? null : entryOf(new ZnodePath(path), versions, now, denied, bytesMax);
            if (entry != null) {
                entries.add(entry);
                bytes += Math.max(ServerReply.Past.bytesOf(entry), valueBytes);
            }
            boolean skips = system || denied;
            if (skips) {
                found.headMap(PastRange.endOf(path)).clear();
            }
            next = skips ? path + "/" : path;
            current = exists ? range.nextIn(tree, path, skips) : current;
        }
        return page(entries, end == null ? null : next, applied, reach);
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
        Znode survivor = now != null && lasting && !cut.isBeforeCreationOf(now) ? now : null;
        Znode then = versions.first == null ? survivor : versions.first;
        if (then == null && !(request.changed() && lasting)) {
            return null;
        }
        if (denied) {
            return PastEntry.unknown(path, PastEntry.Status.DENIED);
        }
        if (then != null && cut.isBeforeDataOf(then)) {
            return PastEntry.unknown(path, PastEntry.Status.NOT_KEPT);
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
            return PastEntry.unknown(path, PastEntry.Status.NOT_KEPT);
        }
        boolean admin = versions.admin && (now == null || reader.may(Acl.ADMIN, now));
        Znode latest = survivor == null ? versions.last : survivor;
        return new PastEntry(
                path,
                PastEntry.Status.KNOWN,
                then == null || latest == null ? null : describe(then, dataOf(then, bytesMax), latest.creates(), admin),
                now == null || !request.changed() ? null : describe(now, null, now.creates(), admin),
                sameData && request.changed(),
                admin,
                survivor != null || latest == null ? null : shown(latest.acl(), admin));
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
