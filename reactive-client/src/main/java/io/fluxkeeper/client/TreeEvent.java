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
 * An event of a watch or an observation. Usually that is a {@link Changed}. If a stream has to show the current state,
 * at its beginning or because it was away for longer than changes are kept, it emits {@link Reset}, a {@link Present}
 * for each znode, and {@link Exact}.
 *
 * <p>In JSON, for example when a web service passes events on, the field {@code item} says which one it is, with the
 * names used by the API: {@code changed}, {@code reset}, {@code present}, {@code exact}.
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
    /** The transaction of a change; otherwise that of the state it was read from. */
    Zxid zxid();

    /**
     * Where a watch continues after this event without a gap; store it to resume after a restart. Null while a state is
     * being shown, since you must then start with the state again.
     */
    @Nullable ChangePosition position();

    /** The type of event in JSON. A regular field, because Jackson omits its own in lists. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    default String item() {
        return getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }

    /** An event about one znode. */
    sealed interface OfZnode extends TreeEvent, WithData {
        ZnodePath path();

        /** Null if not requested, or if the znode was deleted. */
        @Nullable Stat stat();

        /** Null if not requested, if the znode was deleted, or if the data is null. */
        @Override
        byte @Nullable [] data();
    }

    /**
     * A znode was created, changed or deleted.
     *
     * @param zxid its transaction
     * @param stat after the change; null if not requested, or if deleted
     * @param data after the change; null if not requested, if deleted, or if null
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
     * Everything emitted so far is void; the current state follows. If you keep a copy, delete from it whatever is not
     * shown now.
     */
    record Reset(Zxid zxid) implements TreeEvent {
        @Override
        public @Nullable ChangePosition position() {
            return null;
        }
    }

    /**
     * The current state of a znode. They arrive in the order of their paths, along with changes to those already shown.
     *
     * @param stat null if not requested
     * @param data null if not requested, or if null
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

    /** The whole state has been shown: a copy built from the events equals the tree at this zxid. */
    record Exact(
            Zxid zxid,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer history) implements TreeEvent {
        /** Without saying of which history. */
        public Exact(Zxid zxid) {
            this(zxid, null);
        }

        @Override
        public ChangePosition position() {
            return ChangePosition.after(zxid, history);
        }
    }
}
