package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The deleted znodes of each path. They show whether an earlier start of a deletion would restore something else. */
final class Incarnations {
    /** A path keeps its latest deletes. */
    private static final int PER_PATH_MAX = 16;

    /** The missing paths and the existing ones each have this room, so that finished jobs cannot take it all. */
    private static final int DELETES_MAX = 32_768;

    private final Group missing = new Group();
    private final Group existing = new Group();

    /** For each transaction, the paths that it has deleted and that were created again; null until it is needed. */
    private @Nullable TreeMap<Long, List<Repeated>> repeated;

    /** @param differsNow whether a different znode is at the path now */
    private record Delete(long zxid, long fingerprint, boolean differsNow) {}

    private record Repeated(Delete delete, List<Delete> later) {
        boolean differsAfterRestoring(long firstZxid, long lastZxid) {
            return later.stream()
                    .filter(other -> other.zxid >= firstZxid && other.zxid <= lastZxid)
                    .findFirst()
                    .map(restored -> restored.fingerprint != delete.fingerprint)
                    .orElse(delete.differsNow);
        }

        boolean isReplacedUpTo(long lastZxid) {
            return later.stream().anyMatch(other -> other.zxid <= lastZxid && other.fingerprint != delete.fingerprint);
        }
    }

    private static final class Group {
        private final Map<Long, List<Delete>> byPath = new HashMap<>();
        private int size;
    }

    /** Is equal for znodes with the same data, ACL, kind, version and counter. */
    static long fingerprint(Znode znode) {
        BlobRef blob = znode.blobRef();
        byte[] data = blob == null ? znode.data() : null;
        CRC32C checksum = new CRC32C();
        if (data != null) {
            checksum.update(data);
        }
        List<Acl> acl = znode.acl();
        int rest = Objects.hash(
                znode.dataLength(),
                acl == null || acl.isEmpty() ? Set.of(Acl.OPEN) : Set.copyOf(acl),
                znode.isContainer(),
                znode.ttlMillis(),
                znode.version(),
                znode.creates());
        return (blob == null ? checksum.getValue() : blob.checksum()) ^ ((long) rest << Integer.SIZE);
    }

    /** Adds a delete, in any order. Returns false if there is no room for it. */
    boolean add(long pathHash, Span delete, long fingerprint, boolean differsNow) {
        Group group = delete.missing() > 0 ? missing : existing;
        if (group.size >= DELETES_MAX) {
            return false;
        }
        List<Delete> deletes = group.byPath.computeIfAbsent(pathHash, hash -> new ArrayList<>(1));
        int index = deletes.size();
        while (index > 0 && deletes.get(index - 1).zxid > delete.first().zxid()) {
            index--;
        }
        deletes.add(index, new Delete(delete.first().zxid(), fingerprint, differsNow));
        if (deletes.size() > PER_PATH_MAX) {
            deletes.remove(leastTelling(deletes));
        } else {
            group.size++;
        }
        return true;
    }

    /** Prefers a delete between two equal ones, so that a routine does not push out the znode that it has replaced. */
    private static int leastTelling(List<Delete> deletes) {
        for (int i = 1; i < deletes.size() - 1; i++) {
            long fingerprint = deletes.get(i).fingerprint;
            if (deletes.get(i - 1).fingerprint == fingerprint && deletes.get(i + 1).fingerprint == fingerprint) {
                return i;
            }
        }
        return 0;
    }

    /** Whether the earlier deletion removed a znode that differs from the one that its path has once a range is restored. Ends the input. */
    boolean differ(Span earlier, long firstZxid, long lastZxid) {
        return index().subMap(earlier.first().zxid(), Math.min(earlier.last().zxid() + 1, firstZxid)).values().stream()
                .flatMap(Collection::stream)
                .anyMatch(path -> path.differsAfterRestoring(firstZxid, lastZxid));
    }

    /** The last transaction of a range that deleted a znode whose different successor the range deleted too. Ends the input. */
    Optional<Long> lastReplaced(long firstZxid, long lastZxid) {
        return index().subMap(firstZxid, true, lastZxid, false).descendingMap().values().stream()
                .flatMap(Collection::stream)
                .filter(path -> path.isReplacedUpTo(lastZxid))
                .map(path -> path.delete.zxid)
                .findFirst();
    }

    private TreeMap<Long, List<Repeated>> index() {
        if (repeated != null) {
            return repeated;
        }
        TreeMap<Long, List<Repeated>> index = new TreeMap<>();
        for (Group group : List.of(missing, existing)) {
            for (List<Delete> deletes : group.byPath.values()) {
                int createdAgain = deletes.size() - (deletes.get(deletes.size() - 1).differsNow ? 0 : 1);
                for (int i = 0; i < createdAgain; i++) {
                    index.computeIfAbsent(deletes.get(i).zxid, zxid -> new ArrayList<>())
                            .add(new Repeated(deletes.get(i), deletes.subList(i + 1, deletes.size())));
                }
            }
        }
        repeated = index;
        return index;
    }
}
