package io.fluxkeeper.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An event of a watch or an observation, usually a {@link Changed}. An observation starts with the full current state.
 * Both kinds of stream also emit the full state if they have missed changes that the service no longer retains. The
 * full state consists of {@link Reset}, a {@link Present} for each znode, and {@link Exact}.
 *
 * <p>In JSON, for example when a web service forwards events, the field {@code item} holds the event type as the API
 * names it: {@code changed}, {@code reset}, {@code present} or {@code exact}.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "item")
@JsonPropertyOrder("item")
@JsonSubTypes({
    @JsonSubTypes.Type(value = TreeEvent.Changed.class, name = "changed"),
    @JsonSubTypes.Type(value = TreeEvent.Reset.class, name = "reset"),
    @JsonSubTypes.Type(value = TreeEvent.Present.class, name = "present"),
    @JsonSubTypes.Type(value = TreeEvent.Exact.class, name = "exact")
})
public sealed interface TreeEvent {
    /** The zxid of the change or, for other events, the zxid at which the state was read. */
    Zxid zxid();

    /**
     * The position from which a watch resumes after this event without a gap; store it to resume after a restart. Null
     * while the full state is being sent, because an interrupted transfer must start over.
     */
    @Nullable ChangePosition position();

    /**
     * The event type, as written to the JSON field {@code item}. It is a regular property rather than only a Jackson
     * type id, because Jackson omits type ids when it serializes the elements of a generic list.
     */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    default String item() {
        return getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }

    /** An event about one znode. */
    sealed interface OfZnode extends TreeEvent, WithData {
        ZnodePath path();

        /** The znode's stat; null if stats were not requested or the znode was deleted. */
        @Nullable Stat stat();

        /** The znode's data; null if data was not requested, the znode was deleted, or the stored data is null. */
        @Override
        byte @Nullable [] data();

        /**
         * Decodes the data as UTF-8; empty for a deleted or empty znode.
         *
         * @throws IllegalStateException if the event does not carry the znode's data
         */
        @Override
        default String text() {
            Stat stat = stat();
            boolean deleted = this instanceof Changed changed && changed.type() == EventType.DELETED;
            if (data() == null && !deleted && (stat == null || stat.dataLength() > 0)) {
                throw new IllegalStateException(
                        "the event for " + path() + " has no data; add includingData() to the watch or observation");
            }
            return WithData.super.text();
        }
    }

    /**
     * A znode was created, changed or deleted.
     *
     * @param zxid the transaction that made the change
     * @param stat the stat after the change; null if not requested or the znode was deleted
     * @param data the data after the change; null if not requested, the znode was deleted, or the data is null
     */
    record Changed(
            Zxid zxid,
            @Nullable ChangePosition position,
            EventType type,
            ZnodePath path,
            @Nullable Stat stat,
            byte @Nullable [] data)
            implements OfZnode {
        @Override
        public String toString() {
            return "Changed[zxid=" + zxid + ", position=" + position + ", type=" + type + ", path=" + path + ", stat="
                    + stat + ", data=" + ZnodeData.describe(data) + "]";
        }
    }

    /**
     * Invalidates all earlier events; the full current state follows. If you keep a copy, remove every znode that does
     * not appear in that state.
     */
    record Reset(Zxid zxid) implements TreeEvent {
        @Override
        public @Nullable ChangePosition position() {
            return null;
        }
    }

    /**
     * The current state of one znode. These events arrive in path order, interleaved with changes to the paths that
     * the transfer has passed.
     *
     * @param stat null if not requested
     * @param data null if not requested or the data is null
     */
    record Present(Zxid zxid, ZnodePath path, @Nullable Stat stat, byte @Nullable [] data) implements OfZnode {
        @Override
        public @Nullable ChangePosition position() {
            return null;
        }

        @Override
        public String toString() {
            return "Present[zxid=" + zxid + ", path=" + path + ", stat=" + stat + ", data=" + ZnodeData.describe(data)
                    + "]";
        }
    }

    /** The full state has been sent: a copy built from the events equals the tree at this zxid. */
    record Exact(
            Zxid zxid,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer history) implements TreeEvent {
        /** Creates the event without a {@link ChangePosition#history} hash. */
        public Exact(Zxid zxid) {
            this(zxid, null);
        }

        @Override
        public ChangePosition position() {
            return ChangePosition.after(zxid, history);
        }
    }
}
