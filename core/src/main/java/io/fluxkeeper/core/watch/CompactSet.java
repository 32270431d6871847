package io.fluxkeeper.core.watch;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A hash set that takes a quarter of the memory of a {@code HashSet}, and shrinks when members leave. It uses linear
 * probing, and compares members by identity.
 */
@SuppressWarnings("ReferenceEquality")
final class CompactSet<E extends CompactSet.Member> {
    /** The heap of a set, excluding its members' slots. */
    static final int EMPTY_BYTES = 48;

    /** The most heap that a member takes in a set, which is always at least two fifths full. */
    static final int MEMBER_BYTES = 10;

    private static final int SLOTS_MIN = 4;

    interface Member {
        /** A constant that differs between most members, and that no client chooses. */
        int id();
    }

    private @Nullable Member[] slots = new @Nullable Member[SLOTS_MIN];
    private int size;

    int size() {
        return size;
    }

    boolean contains(E member) {
        return slots[slotOf(member)] != null;
    }

    /** Adds a member that is not in the set. */
    void add(E member) {
        slots[slotOf(member)] = member;
        size++;
        if (5L * size > 4L * slots.length) {
            resize();
        }
    }

    /** Removes a member that is in the set. */
    void remove(E member) {
        int gap = slotOf(member);
        for (int at = next(gap); ; at = next(at)) {
            Member later = slots[at];
            if (later == null) {
                break;
            }
            if (distance(home(later), at) >= distance(gap, at)) { // a search for it would end at the gap
                slots[gap] = later;
                gap = at;
            }
        }
        slots[gap] = null;
        size--;
        if (slots.length > SLOTS_MIN && 5L * size < 2L * slots.length) {
            resize();
        }
    }

    /** The action must not change this set. */
    @SuppressWarnings("unchecked")
    void forEach(Consumer<E> action) {
        for (Member member : slots) {
            if (member != null) {
                action.accept((E) member);
            }
        }
    }

    @SuppressWarnings("unchecked")
    Stream<E> stream() {
        return Arrays.stream(slots).filter(Objects::nonNull).map(member -> (E) member);
    }

    private void resize() {
        @Nullable Member[] before = slots;
        slots = new @Nullable Member[Math.max(SLOTS_MIN, (int) (5L * size / 3) + 1)];
        for (Member member : before) {
            if (member != null) {
                slots[slotOf(member)] = member;
            }
        }
    }

    /** Returns the member's slot, or the free slot that it would get. */
    private int slotOf(Member member) {
        int at = home(member);
        while (slots[at] != null && slots[at] != member) {
            at = next(at);
        }
        return at;
    }

    /** Depends on the capacity, so that members that are neighbours in one table do not pile up in a smaller one. */
    private int home(Member member) {
        long hash = ((long) slots.length << 32 ^ member.id()) * 0x9e3779b97f4a7c15L;
        hash = (hash ^ hash >>> 32) * 0x9e3779b97f4a7c15L;
        return (int) ((hash >>> 32) * slots.length >>> 32);
    }

    private int next(int slot) {
        return slot + 1 == slots.length ? 0 : slot + 1;
    }

    private int distance(int from, int to) {
        return to >= from ? to - from : to - from + slots.length;
    }
}
