package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.LogSanitizer;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.value.BlobSource;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Supplies znode data for responses, whether it is on the heap or a blob in the journal. A returned array may be filled
 * later: see {@link BlobSource}.
 */
public final class ZnodeDataSource {
    private static final int DESCRIBED_PATHS_MAX = 20;
    private static final int PATH_CHARACTERS_MAX = 200;

    /** Blobs that neither this peer nor any reachable peer can read. */
    private final Set<BlobRef> lost = new HashSet<>();

    private BlobSource source = BlobSource.NONE;

    public void setSource(BlobSource newSource) {
        source = newSource;
    }

    public void markLost(BlobRef ref) {
        lost.add(ref);
    }

    /** Marks the blob as readable again. */
    public void restore(BlobRef ref) {
        lost.remove(ref);
    }

    /** Replaces the set of lost blobs. */
    public void setLost(Set<BlobRef> refs) {
        lost.clear();
        lost.addAll(refs);
    }

    /** Lists the znodes that hold these blobs, for a message to the operator. Visits the whole tree. */
    public static String describe(ZnodeTree tree, Set<BlobRef> refs) {
        List<String> paths = new ArrayList<>();
        int count = 0;
        String root = ZnodePath.ROOT.value();
        for (String path = root; path != null; path = tree.next(root, path, Integer.MAX_VALUE)) {
            BlobRef ref = Objects.requireNonNull(tree.get(path)).blobRef();
            if (ref != null && refs.contains(ref) && ++count <= DESCRIBED_PATHS_MAX) {
                paths.add(LogSanitizer.sanitize(path, PATH_CHARACTERS_MAX));
            }
        }
        return paths.isEmpty()
                ? "earlier values of some znodes (only watches and lagging peers still need these values)"
                : "the data of " + String.join(", ", paths)
                        + (count > paths.size() ? " and " + (count - paths.size()) + " more znodes" : "");
    }

    public boolean isLost(Znode znode) {
        return znode.blobRef() != null && lost.contains(znode.blobRef());
    }

    /** Returns the znode's data; null if the data is null or lost. */
    public byte @Nullable [] of(Znode znode) {
        return of(znode, 0, znode.dataLength());
    }

    /** Returns a range of the znode's data; null if the data is null or lost. */
    public byte @Nullable [] of(Znode znode, int from, int to) {
        BlobRef ref = znode.blobRef();
        if (ref != null) {
            return of(ref, from, to);
        }
        byte[] data = znode.data();
        return data == null || to - from == data.length ? data : Arrays.copyOfRange(data, from, to);
    }

    /** Returns a range of the blob, or null if the blob is lost. */
    public byte @Nullable [] of(BlobRef ref, int from, int to) {
        return lost.contains(ref) ? null : source.partOf(ref, from, to);
    }

    /** Returns the blob's bytes, or null if the blob is lost. */
    public byte @Nullable [] of(BlobRef ref) {
        return lost.contains(ref) ? null : source.bytesOf(ref);
    }
}
