package io.fluxkeeper.samples.liveconfig;

import io.fluxkeeper.client.ZnodeCache.Cached;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a page shows. Its size is bounded, regardless of the size of the tree.
 *
 * @param entries the stored configuration
 * @param more the number of entries omitted from {@code entries}
 * @param applied the last valid configuration, or null if there has been none
 * @param failure why the stored configuration is not applied, or null if it is applied
 * @param connected whether the application is connected to a peer and has a live session
 */
record State(
        List<Entry> entries,
        int more,
        @Nullable Settings applied,
        @Nullable String failure,
        List<Member> members,
        List<Peer> peers,
        boolean connected) {
    static final State EMPTY = new State(List.of(), 0, null, null, List.of(), List.of(), true);

    /**
     * The maximum number of characters shown for a value. A longer value is truncated, and cannot be edited on the
     * page.
     */
    static final int VALUE_MAX = 2_000;

    private static final int ENTRIES_MAX = 50;
    private static final int MEMBERS_MAX = 50;
    private static final int ABOUT_MAX = 200;

    /**
     * A configuration znode as the page shows it.
     *
     * @param changed the zxid of the last change
     * @param whole whether {@code value} holds the znode's complete data as text
     */
    record Entry(String path, String value, int version, long changed, boolean whole) {
        /**
         * Creates the entry for a znode.
         *
         * @param data the znode's data, or null if it has none
         */
        static Entry of(ZnodePath znode, Stat stat, byte @Nullable [] data) {
            String path = znode.value().substring(Settings.PATH.length() + 1);
            long changed = stat.mzxid().value();
            byte[] bytes = data == null ? new byte[0] : data;
            try {
                String value = StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(bytes))
                        .toString();
                return new Entry(path, cut(value, VALUE_MAX), stat.version(), changed, value.length() <= VALUE_MAX);
            } catch (CharacterCodingException noText) {
                return new Entry(path, bytes.length + " bytes of binary data", stat.version(), changed, false);
            }
        }
    }

    record Member(String name, String about) {}

    /**
     * A peer as the page shows it.
     *
     * @param number the peer's number, starting at 1
     * @param ours whether the peer is embedded in this process, and so can be killed and restarted
     */
    record Peer(int number, String address, boolean up, String role, boolean ours) {}

    State withEntries(List<Cached> znodes) {
        List<Entry> shown = new ArrayList<>();
        int all = 0;
        for (Cached znode : znodes) {
            if (isEntry(znode) && ++all <= ENTRIES_MAX) {
                shown.add(Entry.of(znode.path(), znode.stat(), znode.data()));
            }
        }
        return new State(shown, all - shown.size(), applied, failure, members, peers, connected);
    }

    /**
     * Returns a copy of this state that records the result of applying the stored configuration.
     *
     * @param good the new valid configuration, or null to keep the previous one
     * @param why the reason that the stored configuration is invalid, or null if it is valid
     */
    State withApplied(@Nullable Settings good, @Nullable String why) {
        Settings used = good == null ? applied : good;
        return new State(entries, more, used, why == null ? null : cut(why, VALUE_MAX), members, peers, connected);
    }

    State withMembers(List<io.fluxkeeper.client.recipe.member.Member> present) {
        List<Member> shown = present.stream()
                .limit(MEMBERS_MAX)
                .map(member -> new Member(member.name(), cut(text(member.data()), ABOUT_MAX)))
                .toList();
        return new State(entries, more, applied, failure, shown, peers, connected);
    }

    State withPeers(List<Peer> asked) {
        return new State(entries, more, applied, failure, members, asked, connected);
    }

    State withConnected(boolean now) {
        return new State(entries, more, applied, failure, members, peers, now);
    }

    /** Whether the page lists this znode. The configuration's root and parent znodes without data are omitted. */
    private static boolean isEntry(Cached znode) {
        return !znode.path().value().equals(Settings.PATH)
                && (znode.data() != null || znode.stat().numChildren() == 0);
    }

    private static String text(byte @Nullable [] data) {
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    private static String cut(String text, int max) {
        return text.length() <= max ? text : text.substring(0, max) + "…";
    }
}
