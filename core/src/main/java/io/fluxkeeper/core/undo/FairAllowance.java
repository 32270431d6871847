package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import java.util.Arrays;

/**
 * One minute's allowance, shared by many users. None may hold more than is left, so a single heavy user gets half, and a light one still
 * finds room after any number of heavy ones that run side by side.
 */
final class FairAllowance extends SmallRow {
    static final int BYTES_PER_MINUTE = 4 << 20;

    /** Further users count as one. */
    static final int USERS_MAX = 1_024;

    private static final long FURTHER_USERS = Long.MIN_VALUE;

    private static final int SLOT_BITS = 12;
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    // In the order of their arrival, from index 1 on. Index 0 stands for a user who is not known, and has used nothing.
    private final long[] users = new long[USERS_MAX + 2];
    private final int[] used = new int[USERS_MAX + 2];
    private int count;

    /** A hash table of those indexes. Every write of a busy znode looks up users, so they are not boxed. */
    private final short[] slots = new short[1 << SLOT_BITS];

    private int left = BYTES_PER_MINUTE;

    /** No user has used less, including those who are yet to come. It refuses most writes of a busy minute without a lookup. */
    private int usedMin;

    FairAllowance(String key, UndoLog.Hash hashes) {
        super(key, hashes);
    }

    void startMinute() {
        if (count > 0) {
            Arrays.fill(slots, (short) 0);
            count = 0;
            usedMin = 0;
            left = BYTES_PER_MINUTE;
            changed();
        }
    }

    /** Returns true once a minute for each user that can be told from the others. */
    boolean register(long user) {
        if (count >= USERS_MAX || indexOf(user) != 0) {
            return false;
        }
        charge(user, 0);
        changed();
        return true;
    }

    /** Charges the weight to the user if it fits. */
    boolean admit(long user, long weight) {
        if (usedMin + weight > left - weight) {
            return false;
        }
        long key = count < USERS_MAX || indexOf(user) != 0 ? user : FURTHER_USERS;
        if (used[indexOf(key)] + weight > left - weight) {
            return false;
        }
        charge(key, (int) weight);
        changed();
        return true;
    }

    private int indexOf(long user) {
        return slots[slotOf(user)];
    }

    /** The user's slot, or the empty one that it would get. */
    private int slotOf(long user) {
        int slot = (int) (user * GOLDEN_RATIO >>> Long.SIZE - SLOT_BITS);
        while (slots[slot] != 0 && users[slots[slot]] != user) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private void charge(long user, int weight) {
        int slot = slotOf(user);
        if (slots[slot] == 0) {
            count++;
            slots[slot] = (short) count;
            users[count] = user;
            used[count] = 0;
        }
        int before = used[slots[slot]];
        used[slots[slot]] += weight;
        left -= weight;
        if (count > USERS_MAX && before == usedMin) {
            usedMin = leastUsed();
        }
    }

    private int leastUsed() {
        int least = used[1];
        for (int i = 2; i <= count && least > usedMin; i++) {
            least = Math.min(least, used[i]);
        }
        return least;
    }

    @Override
    void writeTo(BinaryWriter out) {
        for (int i = 1; i <= count; i++) {
            out.writeLong(users[i]).writeInt(used[i]);
        }
    }

    void restore(BinaryReader in) {
        while (in.remaining() > 0) {
            if (count > USERS_MAX) {
                throw new MalformedBytesException("an allowance of the undo log has too many users");
            }
            charge(in.readLong(), in.readInt());
        }
    }
}
