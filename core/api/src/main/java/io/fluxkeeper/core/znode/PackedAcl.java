package io.fluxkeeper.core.znode;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list that stores a long ACL as encoded bytes. The bytes take a sixth of the heap that the same ACL would
 * take as {@link Acl} objects.
 */
public final class PackedAcl extends AbstractList<Acl> {
    /** ACLs with up to this many entries are not packed, because objects are faster to check. */
    private static final int UNPACKED_ENTRIES_MAX = 8;

    /** The heap used by the list object and its array. */
    private static final int LIST_BYTES = 48;

    /** The heap used by an {@link Acl}, its {@link Identity} and two strings, excluding the characters. */
    private static final int ENTRY_BYTES = 140;

    private record Unpacked(byte[] encoded, List<Acl> acl) {}

    /**
     * Caches the most recently decoded ACL. One entry is enough, because a request reads the same ACL several times,
     * and neighbouring znodes usually have equal ACLs.
     */
    private static volatile @Nullable Unpacked lastUnpacked;

    private final byte[] encoded;
    private final int size;

    private PackedAcl(List<Acl> acl) {
        BinaryWriter out = new BinaryWriter();
        AclCodec.writeAcl(out, acl);
        this.encoded = out.toByteArray();
        this.size = acl.size();
    }

    /** Returns an equal list in the form that the tree stores, which is packed if the list is long. */
    public static @Nullable List<Acl> forStorage(@Nullable List<Acl> acl) {
        return acl == null || acl.size() <= UNPACKED_ENTRIES_MAX || acl instanceof PackedAcl ? acl : new PackedAcl(acl);
    }

    /** Estimates the heap that the ACL uses once {@link #forStorage} has converted it. */
    public static int heapBytes(@Nullable List<Acl> acl) {
        if (acl == null) {
            return 0;
        }
        return LIST_BYTES + encodedBytes(acl) + (acl.size() > UNPACKED_ENTRIES_MAX ? 0 : acl.size() * ENTRY_BYTES);
    }

    /** The number of bytes that {@link AclCodec#writeAcl} writes. */
    public static int encodedBytes(@Nullable List<Acl> acl) {
        if (acl == null) {
            return 1;
        }
        if (acl instanceof PackedAcl packed) {
            return packed.encoded.length;
        }
        int bytes = 1 + Integer.BYTES;
        for (Acl entry : acl) {
            Identity who = entry.identity();
            bytes += Integer.BYTES + 1;
            if (!who.equals(Identity.ANYONE)) {
                bytes += 2 * Integer.BYTES + BinaryWriter.utf8Length(who.scheme()) + BinaryWriter.utf8Length(who.id());
            }
        }
        return bytes;
    }

    void writeTo(BinaryWriter out) {
        out.writeRaw(encoded, 0, encoded.length);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Acl get(int index) {
        return unpacked().get(index);
    }

    @Override
    public Iterator<Acl> iterator() {
        return unpacked().iterator();
    }

    @Override
    public ListIterator<Acl> listIterator(int index) {
        return unpacked().listIterator(index);
    }

    private List<Acl> unpacked() {
        Unpacked last = lastUnpacked;
        if (last == null || !Arrays.equals(last.encoded, encoded)) {
            List<Acl> acl = AclCodec.readAcl(new BinaryReader(encoded));
            last = new Unpacked(encoded, acl == null ? List.of() : List.copyOf(acl));
            lastUnpacked = last;
        }
        return last.acl;
    }
}
