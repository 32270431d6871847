package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/** An item of a stream. Each item consumes one unit of the subscriber's demand. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "item")
@JsonSubTypes({
    @JsonSubTypes.Type(value = WatchItem.Started.class, name = "started"),
    @JsonSubTypes.Type(value = WatchItem.Changed.class, name = "changed"),
    @JsonSubTypes.Type(value = WatchItem.Bookmark.class, name = "bookmark"),
    @JsonSubTypes.Type(value = WatchItem.Reset.class, name = "reset"),
    @JsonSubTypes.Type(value = WatchItem.Present.class, name = "present"),
    @JsonSubTypes.Type(value = WatchItem.Exact.class, name = "exact"),
    @JsonSubTypes.Type(value = RecipeItem.Queued.class, name = "queued"),
    @JsonSubTypes.Type(value = RecipeItem.Granted.class, name = "granted"),
    @JsonSubTypes.Type(value = RecipeItem.Lost.class, name = "lost"),
    @JsonSubTypes.Type(value = RecipeItem.Joined.class, name = "joined"),
    @JsonSubTypes.Type(value = RecipeItem.Claimed.class, name = "claimed")
})
public sealed interface WatchItem
        permits WatchItem.Started,
                WatchItem.Changed,
                WatchItem.Bookmark,
                WatchItem.Reset,
                WatchItem.Present,
                WatchItem.Exact,
                RecipeItem {
    Zxid zxid();

    /**
     * The history hash ({@link ChangePosition#history}) that a client passes to resume after this item; null if
     * unknown.
     */
    default @Nullable Integer history() {
        return null;
    }

    /**
     * Marks the start of a stream that sends only changes, without sending the current state first. Every matching
     * change after this zxid follows.
     */
    record Started(Zxid zxid, @Nullable Integer history) implements WatchItem {
        public Started(Zxid zxid) {
            this(zxid, null);
        }
    }

    /**
     * One change.
     *
     * @param zxid the transaction that made the change
     * @param ordinal the index among all changes of that transaction, from 0, including those not sent
     * @param last whether this is the stream's last change from that transaction
     * @param path the changed znode
     * @param stat the stat after the change; null if it was not requested or the znode was deleted
     * @param data the data after the change; null if it was not requested, the znode was deleted, or the znode's data
     *     is null
     */
    record Changed(
            Zxid zxid,
            int ordinal,
            boolean last,
            EventType type,
            ZnodePath path,
            @Nullable Stat stat,
            byte @Nullable [] data,
            @Nullable Integer history)
            implements WatchItem {
        public Changed(
                Zxid zxid,
                int ordinal,
                boolean last,
                EventType type,
                ZnodePath path,
                @Nullable Stat stat,
                byte @Nullable [] data) {
            this(zxid, ordinal, last, type, path, stat, data, null);
        }
    }

    /**
     * Reports progress on an idle stream. The stream has no further matching change up to this zxid, so the client can
     * later resume from this zxid.
     */
    record Bookmark(Zxid zxid, @Nullable Integer history) implements WatchItem {
        public Bookmark(Zxid zxid) {
            this(zxid, null);
        }
    }

    /**
     * Tells the client to discard its cached state. The stream then sends the current state, followed by changes. An
     * {@code observe} stream starts with this item. A {@code watch} stream sends this item if the change log no longer
     * has the changes that the client missed.
     */
    record Reset(Zxid zxid) implements WatchItem {}

    /**
     * One znode of the current state, sent after {@link Reset}. Znodes arrive in path order, interleaved with changes
     * to the znodes already sent. A change always arrives before any znode that was read at a later zxid.
     *
     * @param zxid the state that the znode was read from
     * @param stat null if not requested
     * @param data null if not requested, or if the data is null
     */
    record Present(
            Zxid zxid,
            ZnodePath path,
            @Nullable Stat stat,
            byte @Nullable [] data,
            @Nullable Integer history) implements WatchItem {
        public Present(Zxid zxid, ZnodePath path, @Nullable Stat stat, byte @Nullable [] data) {
            this(zxid, path, stat, data, null);
        }
    }

    /** The state is complete: the client's copy now matches the tree at this zxid. Only changes follow. */
    record Exact(Zxid zxid, @Nullable Integer history) implements WatchItem {
        public Exact(Zxid zxid) {
            this(zxid, null);
        }
    }
}
