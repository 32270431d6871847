package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.PackedAcl;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Stores one reference-counted copy of each distinct ACL and assigns it an id. Packed znodes store only the id. */
final class SharedAcls {
    /** The id of the open ACL, which allows everything. Znodes represent this ACL as null. */
    static final int OPEN = 0;

    /**
     * The fixed heap cost of a shared ACL: the {@link Shared} object, its map node, its list slot and its key's string
     * object.
     */
    private static final int SHARED_BYTES = 120;

    private static final class Shared {
        private final int id;
        private final String encoded;
        private final List<Acl> acl;
        private int references;

        Shared(int id, String encoded, List<Acl> acl) {
            this.id = id;
            this.encoded = encoded;
            this.acl = acl;
        }
    }

    /**
     * The ACLs by their encoded form. The keys are strings because {@code HashMap} stays fast with comparable keys,
     * even if a client deliberately causes hash collisions.
     */
    private final Map<String, Shared> byEncoding = new HashMap<>();

    /** The shared ACLs. The ACL with id {@code n} is at index {@code n - 1}. */
    private final List<@Nullable Shared> byId = new ArrayList<>();

    private final ArrayDeque<Integer> freeIds = new ArrayDeque<>();
    private long heapBytes;
    private long releases;

    long heapBytes() {
        return heapBytes;
    }

    /** The heap that the shared copy of the ACL takes. It does not depend on how many znodes use the ACL. */
    static long heapBytes(@Nullable List<Acl> acl) {
        return acl == null ? 0 : SHARED_BYTES + PackedAcl.encodedBytes(acl) + PackedAcl.heapBytes(acl);
    }

    boolean contains(@Nullable List<Acl> acl) {
        return acl == null || byEncoding.containsKey(encode(acl));
    }

    /** Adds a reference to the ACL, and returns its id. */
    int acquire(@Nullable List<Acl> acl) {
        if (acl == null) {
            return OPEN;
        }
        String encoded = encode(acl);
        Shared shared = byEncoding.get(encoded);
        if (shared == null) {
            if (freeIds.isEmpty()) {
                byId.add(null);
                freeIds.push(byId.size());
            }
            shared = new Shared(freeIds.pop(), encoded, acl);
            byEncoding.put(encoded, shared);
            byId.set(shared.id - 1, shared);
            heapBytes += heapBytes(acl);
        }
        shared.references++;
        return shared.id;
    }

    long releases() {
        return releases;
    }

    void release(int id) {
        releases += id == OPEN ? 0 : 1;
        if (id != OPEN && --shared(id).references == 0) {
            Shared unused = shared(id);
            byEncoding.remove(unused.encoded);
            byId.set(id - 1, null);
            freeIds.push(id);
            heapBytes -= heapBytes(unused.acl);
        }
    }

    @Nullable List<Acl> get(int id) {
        return id == OPEN ? null : shared(id).acl;
    }

    Snapshot snapshot() {
        return new Snapshot(new ArrayList<>(byId), heapBytes);
    }

    /** A point-in-time copy of the mapping from ids to ACLs. */
    static final class Snapshot {
        private final List<@Nullable Shared> byId;
        private final long listBytes;

        /** The heap that this snapshot retains once the tree no longer uses any of these ACLs. */
        final long heapBytes;

        private Snapshot(List<@Nullable Shared> byId, long aclBytes) {
            this.byId = byId;
            this.listBytes = (long) Integer.BYTES * byId.size();
            this.heapBytes = listBytes + aclBytes;
        }

        /** Returns the ACL with this id, which must not be {@link SharedAcls#OPEN}. May be called from any thread. */
        List<Acl> get(int id) {
            return Objects.requireNonNull(byId.get(id - 1)).acl;
        }

        long retainedBytes() {
            long bytes = listBytes;
            for (Shared shared : byId) {
                bytes += shared != null && shared.references == 0 ? heapBytes(shared.acl) : 0;
            }
            return bytes;
        }
    }

    private static String encode(List<Acl> acl) {
        BinaryWriter out = new BinaryWriter(PackedAcl.encodedBytes(acl));
        AclCodec.writeAcl(out, acl);
        return new String(out.array(), 0, out.size(), StandardCharsets.ISO_8859_1);
    }

    private Shared shared(int id) {
        return Objects.requireNonNull(byId.get(id - 1), "a znode refers to an ACL that was released");
    }
}
