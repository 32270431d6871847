package io.fluxkeeper.core.state;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the identities in a transaction, with a cache. The same clients write repeatedly, and decoding and validating
 * their identities would take longer than the rest of a small transaction.
 */
final class IdentityCache {
    /** The number of cache slots; a power of two. Each slot keeps the last identity list that hashed to it. */
    private static final int SLOT_COUNT = 1 << 8;

    /** Identity lists longer than this many bytes are not cached. */
    private static final int BYTES_MAX = 256;

    private record Seen(byte[] bytes, List<Identity> identities) {}

    /** Shared between threads without locking. Entries are immutable, and a lost update is only a cache miss. */
    private final @Nullable Seen[] slots = new Seen[SLOT_COUNT];

    /** Decodes a list of identities. The list must extend to the end of the reader's input. */
    List<Identity> read(BinaryReader in) {
        int length = in.remaining();
        if (length > BYTES_MAX) {
            return decode(in);
        }
        int hash = in.hashOfRemaining();
        int slot = (hash ^ hash >>> 16) & SLOT_COUNT - 1;
        Seen seen = slots[slot];
        if (seen != null && in.remainingEquals(seen.bytes)) {
            in.skip(length);
            return seen.identities;
        }
        byte[] bytes = in.readRaw(length);
        BinaryReader copy = new BinaryReader(bytes);
        List<Identity> decoded = decode(copy);
        copy.requireEnd();
        slots[slot] = new Seen(bytes, decoded);
        return decoded;
    }

    private static List<Identity> decode(BinaryReader in) {
        int count = in.readCount(1);
        List<Identity> identities = new ArrayList<>(Math.min(count, 64)); // do not trust count for the allocation
        for (int i = 0; i < count; i++) {
            identities.add(AclCodec.readIdentity(in));
        }
        return List.copyOf(identities);
    }
}
