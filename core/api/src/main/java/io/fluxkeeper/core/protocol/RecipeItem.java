package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An item of a {@code lock} or {@code consume} stream; see {@link RecipeRequest}. */
public sealed interface RecipeItem extends WatchItem {
    /** The token of the contender, consumer or claim. */
    Zxid token();

    /** The item's size as in {@link ItemSize}. */
    default long size() {
        return ItemSize.BASE_BYTES;
    }

    /** The contender must wait. A lock that is free is granted without this item. */
    record Queued(Zxid zxid, Zxid token) implements RecipeItem {}

    /**
     * The contender holds all its locks.
     *
     * @param nodes the contender's znodes, which a fenced write checks
     */
    record Granted(Zxid zxid, Zxid token, List<ZnodePath> nodes) implements RecipeItem {
        @Override
        public long size() {
            int characters = 0;
            for (ZnodePath node : nodes) {
                characters += node.value().length();
            }
            return ItemSize.of(characters, 0);
        }
    }

    /** A znode of the contender is gone, although its session did not unlock. The stream ends. */
    record Lost(Zxid zxid, Zxid token) implements RecipeItem {}

    /** The consumer is registered. */
    record Joined(Zxid zxid, Zxid token) implements RecipeItem {}

    /**
     * An element is claimed for the consumer.
     *
     * @param token the claim's token
     * @param failures the number of failed attempts
     * @param starts how often the element was claimed since it last failed, including this time
     * @param data null if the data is null, lost, or too large for an item
     */
    record Claimed(Zxid zxid, String element, Zxid token, int failures, int starts, byte @Nullable [] data)
            implements RecipeItem {
        @Override
        public long size() {
            return ItemSize.of(element.length(), data == null ? 0 : data.length);
        }
    }

    /** Tells the host to complete the stream. It is never sent, and needs no demand. */
    record End(Zxid zxid, Zxid token) implements RecipeItem {
        @Override
        public long size() {
            return 0;
        }
    }
}
