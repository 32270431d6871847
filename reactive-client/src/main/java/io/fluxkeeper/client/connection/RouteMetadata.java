package io.fluxkeeper.client.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.TraceParent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The composite metadata of each route, encoded once, as it is the same for every request. */
final class RouteMetadata {
    private static final Map<String, ByteBuf> BY_ROUTE = encodeAll();

    private RouteMetadata() {}

    /**
     * Returns the route's metadata as a view of a shared buffer. The view has separate reader and writer indexes, and
     * releasing it has no effect.
     */
    static ByteBuf of(String route) {
        ByteBuf encoded = BY_ROUTE.get(route);
        if (encoded == null) {
            throw new IllegalArgumentException("no such route: " + route);
        }
        return encoded.duplicate();
    }

    /** Returns the route's metadata followed by the trace context. */
    static ByteBuf of(String route, String traceParent) {
        return with(of(route), TraceParent.NAME, ByteBufUtil.writeAscii(ByteBufAllocator.DEFAULT, traceParent));
    }

    /** Returns a copy of the metadata entries with one more entry appended. Releases {@code content}. */
    static ByteBuf with(ByteBuf entries, String name, ByteBuf content) {
        ByteBuf metadata = ByteBufAllocator.DEFAULT.buffer();
        metadata.writeBytes(entries, entries.readerIndex(), entries.readableBytes());
        metadata.writeByte(name.length() - 1);
        metadata.writeCharSequence(name, US_ASCII);
        metadata.writeMedium(content.readableBytes()).writeBytes(content);
        content.release();
        return metadata;
    }

    /** Encodes a route name as a tag, the field that identifies a request's route in the pipeline. */
    static byte[] tag(String route) {
        byte[] name = route.getBytes(US_ASCII);
        byte[] tag = new byte[1 + name.length];
        tag[0] = (byte) name.length;
        System.arraycopy(name, 0, tag, 1, name.length);
        return tag;
    }

    private static Map<String, ByteBuf> encodeAll() {
        Map<String, ByteBuf> encoded = new HashMap<>();
        for (Routes.Route<?, ?> route : Routes.ALL) {
            encoded.put(route.name(), encode(route.name()));
        }
        encoded.put(PipelineFormat.COMPACT_ROUTE, encode(PipelineFormat.COMPACT_ROUTE));
        return Map.copyOf(encoded);
    }

    private static ByteBuf encode(String route) {
        CompositeByteBuf composite = ByteBufAllocator.DEFAULT.compositeBuffer();
        CompositeMetadataCodec.encodeAndAddMetadata(
                composite,
                ByteBufAllocator.DEFAULT,
                WellKnownMimeType.MESSAGE_RSOCKET_ROUTING,
                TaggingMetadataCodec.createTaggingContent(ByteBufAllocator.DEFAULT, List.of(route)));
        if (route.equals(Routes.WATCH.name()) || route.equals(Routes.OBSERVE.name())) {
            CompositeMetadataCodec.encodeAndAddMetadata(
                    composite, ByteBufAllocator.DEFAULT, PipelineFormat.ITEM_BATCHES, Unpooled.EMPTY_BUFFER);
        }
        ByteBuf flat = Unpooled.directBuffer(composite.readableBytes()).writeBytes(composite);
        composite.release();
        return Unpooled.unreleasableBuffer(flat);
    }
}
