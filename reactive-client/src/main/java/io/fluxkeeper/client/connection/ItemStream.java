package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;

/**
 * An open response stream and its handler, on a dedicated RSocket stream or on the pipeline. Confined to the client's
 * event loop.
 */
public abstract class ItemStream<R> {
    private final Link link;
    private final Routes.Route<?, R> route;
    private final StreamHandler<? super R> handler;
    private boolean ended;

    ItemStream(Link link, Routes.Route<?, R> route, StreamHandler<? super R> handler) {
        this.link = link;
        this.route = route;
        this.handler = handler;
    }

    /** Grants the peer credit for more items. */
    public abstract void request(int items);

    /** Cancels the stream; no more items are delivered. */
    public abstract void cancel();

    final Link link() {
        return link;
    }

    final Routes.Route<?, R> route() {
        return route;
    }

    /** Whether the stream has ended or was cancelled, after which the handler is no longer called. */
    final boolean isOver() {
        return ended;
    }

    /**
     * Stops signalling the handler.
     *
     * @return false if the stream had already ended
     */
    boolean end() {
        boolean ends = !ended;
        ended = true;
        return ends;
    }

    /** Decodes and delivers a payload, which holds one item or a batch. The bytes may be overwritten after this call. */
    final void arrived(byte[] bytes, int offset, int length) {
        BinaryReader batch =
                length > 0 && CompactCodec.beginsBatch(bytes[offset]) ? new BinaryReader(bytes, offset, length) : null;
        do {
            R item;
            try {
                item = batch == null
                        ? Link.CODEC.readReply(route.reply(), bytes, offset, length)
                        : route.reply().cast(CompactCodec.readItem(batch));
            } catch (RuntimeException notAnItem) {
                link.violated(notAnItem);
                link.loop().execute(() -> lost(notAnItem));
                return;
            }
            handler.onItem(item);
        } while (batch != null && batch.remaining() > 0 && !ended);
    }

    final void refused(ServerReply.Refused refused) {
        if (end()) {
            handler.onRefused(refused);
        }
    }

    /** Notifies the handler that the connection was lost or the stream ended without an API error. */
    final void lost(Throwable cause) {
        if (end()) {
            handler.onLost(cause);
        }
    }

    final void completed() {
        if (end()) {
            handler.onComplete();
        }
    }
}
