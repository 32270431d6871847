package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.protocol.MessageCodec;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;

/**
 * An in-flight request. Confined to the client's event loop. The peer answers a pipelined request even after
 * cancellation, and the client ignores that response.
 */
public class Exchange<R> {
    /**
     * Replaces the handler of a cancelled request, so that the handler can be garbage-collected before the response
     * arrives.
     */
    private static final ReplyHandler<Object> DISCARD = new ReplyHandler<>() {
        @Override
        public void onReply(Object reply, int attempt) {
            // Ignored, because the request was cancelled.
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int attempt) {
            // Ignored, because the request was cancelled.
        }

        @Override
        public void onLost(Throwable cause, int attempt) {
            // Ignored, because the request was cancelled.
        }
    };

    private final Link link;
    private final Routes.Route<?, R> route;
    private final int attempt;
    private ReplyHandler<? super R> handler;
    private boolean finished;

    Exchange(Link link, Routes.Route<?, R> route, int attempt, ReplyHandler<? super R> handler) {
        this.link = link;
        this.route = route;
        this.attempt = attempt;
        this.handler = handler;
    }

    /** Cancels the request; its response will be ignored. */
    public void cancel() {
        finished = true;
        handler = DISCARD;
    }

    final boolean isOver() {
        return finished;
    }

    final Link link() {
        return link;
    }

    final Routes.Route<?, R> route() {
        return route;
    }

    /** Decodes and delivers the response. The bytes may be overwritten after this call. */
    final void replied(MessageCodec form, byte[] bytes, int offset, int length) {
        if (finished) {
            return;
        }
        R reply;
        try {
            reply = form.readReply(route.reply(), bytes, offset, length);
        } catch (RuntimeException notAReply) {
            link.violated(notAReply);
            link.loop().execute(() -> lost(notAReply));
            return;
        } catch (LinkageError linkageError) {
            link.loop().reportLinkageError(linkageError);
            return;
        }
        finished = true;
        handler.onReply(reply, attempt);
    }

    final void refused(ServerReply.Refused refused) {
        if (!finished) {
            finished = true;
            handler.onRefused(refused, attempt);
        }
    }

    /** Notifies the handler that no response will arrive. */
    final void lost(Throwable cause) {
        if (!finished) {
            finished = true;
            handler.onLost(cause, attempt);
        }
    }
}
