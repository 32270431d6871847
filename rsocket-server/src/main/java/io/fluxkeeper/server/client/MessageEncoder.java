package io.fluxkeeper.server.client;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.core.protocol.MessageCodec;
import io.fluxkeeper.core.protocol.WatchItem;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.rsocket.Payload;
import io.rsocket.util.ByteBufPayload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes messages for the connections of one event loop, on that loop. When many connections watch the same change,
 * they receive the same item object in turn, and the item is encoded only once.
 */
final class MessageEncoder {
    /** The initial buffer size, which fits most responses and items. */
    private static final int BYTES_TYPICAL = 256;

    /**
     * The size of the largest watch item whose encoding is cached. A larger item consists mostly of znode data.
     * Encoding that data is just a copy, so caching would save little.
     */
    static final int CACHED_BYTES_MAX = 16 << 10;

    private @Nullable WatchItem last;
    private @Nullable ApiCodec lastCodec;
    private byte[] lastBytes = {};

    private final BinaryWriter compact = new BinaryWriter(BYTES_TYPICAL);
    private @Nullable WatchItem lastCompact;

    /**
     * Encodes an item for a batch. The result is valid until the next call.
     *
     * @return null for a large item, which would gain nothing and be copied once more
     */
    @SuppressWarnings("ReferenceEquality")
    @Nullable BinaryWriter encodeCompact(WatchItem item) {
        if (item != lastCompact) {
            if (ItemSize.of(List.of(item)) > CACHED_BYTES_MAX) {
                return null;
            }
            lastCompact = null;
            compact.clear();
            CompactCodec.writeItem(compact, item);
            lastCompact = item;
        }
        return compact;
    }

    /** Encodes a message. The caller must release the payload. */
    Payload encode(Object message, ApiCodec codec, ByteBufAllocator allocator) {
        return ByteBufPayload.create(bytes(message, codec, allocator));
    }

    /** Appends the message to the buffer. After a failure, the caller must discard the partial output. */
    void encodeTo(ByteBuf out, Object message, MessageCodec codec) {
        try {
            codec.write(message, new ByteBufOutputStream(out));
        } catch (IOException defect) {
            throw new UncheckedIOException(defect);
        }
    }

    /** Like {@link #encode}, but reuses the previous result if this encoder has just encoded the same item instance. */
    @SuppressWarnings("ReferenceEquality")
    Payload encodeShared(WatchItem item, ApiCodec codec, ByteBufAllocator allocator) {
        if (item == last && codec == lastCodec) {
            return ByteBufPayload.create(allocator.ioBuffer(lastBytes.length).writeBytes(lastBytes));
        }
        ByteBuf data = bytes(item, codec, allocator);
        cache(item, codec, data, data.readerIndex());
        return ByteBufPayload.create(data);
    }

    /**
     * Like {@link #encodeShared}, but appends to the buffer. After a failure, the caller must discard the partial
     * output.
     */
    @SuppressWarnings("ReferenceEquality")
    void encodeSharedTo(ByteBuf out, WatchItem item, ApiCodec codec) {
        if (item == last && codec == lastCodec) {
            out.writeBytes(lastBytes);
            return;
        }
        int start = out.writerIndex();
        encodeTo(out, item, codec);
        cache(item, codec, out, start);
    }

    private void cache(WatchItem item, ApiCodec codec, ByteBuf data, int from) {
        int length = data.writerIndex() - from;
        if (length <= CACHED_BYTES_MAX) {
            last = item;
            lastCodec = codec;
            lastBytes = new byte[length];
            data.getBytes(from, lastBytes);
        }
    }

    private ByteBuf bytes(Object message, ApiCodec codec, ByteBufAllocator allocator) {
        ByteBuf data = allocator.ioBuffer(BYTES_TYPICAL);
        try {
            encodeTo(data, message, codec);
            return data;
        } catch (RuntimeException defect) {
            data.release();
            throw defect;
        }
    }
}
