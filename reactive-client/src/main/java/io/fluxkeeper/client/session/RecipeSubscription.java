package io.fluxkeeper.client.session;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.ItemStream;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.StreamHandler;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.client.support.RecipeChannel;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WriteStamp;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * The client's end of a {@link RecipeChannel}. The first attempt of its write opens the stream. Any resend is an ordinary
 * multi with the same cxid, after which the stream is resumed by its token. A limit on streams can therefore never block
 * the session's later writes. State is confined to the client's event loop.
 */
final class RecipeSubscription implements RecipeChannel, StreamHandler<WatchItem> {
    private static final Logger LOG = LoggerFactory.getLogger(RecipeSubscription.class);

    /** A lock's stream has at most the items {@code queued}, {@code granted} and {@code lost}. */
    private static final int LOCK_ITEMS = 3;

    private final ClientSession host;
    private final Set<RecipeSubscription> open;
    private final SessionId session;
    private final Listener listener;

    private WritePipeline.@Nullable Write<ServerReply.MultiDone> write;
    private @Nullable ItemStream<WatchItem> stream;
    private @Nullable Zxid token;
    private @Nullable Backoff backoff;
    private @Nullable Disposable retry;

    /** Whether {@link #stream} carries the write and has not responded yet. */
    private boolean starting;

    private boolean consumes;
    private int credit;
    private volatile boolean closed;

    /** @param open the subscriptions that the session notifies of changes to its connection */
    RecipeSubscription(ClientSession host, Set<RecipeSubscription> open, SessionId session, Listener listener) {
        this.host = host;
        this.open = open;
        this.session = session;
        this.listener = listener;
    }

    @Override
    public Mono<Zxid> start() {
        return host.startStream(
                        this,
                        session,
                        stamp -> new ClientRequest.Multi(
                                listener.request(stamp, null, null).operations(), stamp))
                .map(ServerReply::zxid);
    }

    /** Returns whether the write is still wanted. */
    boolean accepted(WritePipeline.Write<ServerReply.MultiDone> pending) {
        write = pending;
        return !closed;
    }

    /** Sends the write's first attempt. Returns false if it must be sent as a multi. */
    boolean sendFirst(Link link, WriteStamp stamp) {
        starting = openStream(link, listener.request(stamp, null, null));
        return starting;
    }

    private boolean openStream(Link link, RecipeRequest request) {
        consumes = request instanceof RecipeRequest.Consume;
        stream = consumes
                ? link.recipeStream(Routes.CONSUME, request, credit + 1, this)
                : link.recipeStream(Routes.LOCK, request, LOCK_ITEMS, this);
        open.add(this);
        return stream != null;
    }

    /** Called when the write has been answered in any way. */
    void written(@Nullable Zxid created) {
        write = null;
        if (starting) {
            cancelStream();
        }
        token = token == null ? created : token;
        if (token == null && stream == null) {
            open.remove(this);
        } else {
            attached();
        }
    }

    @Override
    public void resume(Zxid found) {
        host.loop().execute(() -> {
            token = found;
            if (session.equals(host.liveSession())) {
                open.add(this);
                attached();
            } else {
                end(new SessionExpiredException(session));
            }
        });
    }

    /** Resumes the stream if it is wanted and not open. */
    void attached() {
        Link link = host.link();
        if (stream != null || token == null) {
            return;
        }
        if (closed) {
            end(null);
        } else if (link != null) {
            try {
                if (!openStream(link, listener.request(null, session, token))) {
                    resumeLater();
                }
            } catch (BadRequestException tooLarge) {
                end(tooLarge);
            }
        }
    }

    void detached() {
        cancelStream();
    }

    private void cancelStream() {
        if (stream != null) {
            stream.cancel();
        }
        stream = null;
        starting = false;
    }

    private void resumeLater() {
        backoff = backoff == null ? host.newBackoff() : backoff;
        if (retry == null) {
            retry = host.loop().after(backoff.next(), () -> {
                retry = null;
                attached();
            });
        }
    }

    @Override
    public void request(int claims) {
        onLoop(() -> {
            credit += claims;
            if (stream != null) {
                stream.request(claims);
            }
        });
    }

    @Override
    public void close() {
        closed = true;
        onLoop(() -> {
            if (write != null) {
                write.withdraw();
            } else if (consumes || stream == null) {
                end(null);
            }
            // Otherwise the unlock that follows completes the stream, which saves a frame.
        });
    }

    private void onLoop(Runnable task) {
        if (host.loop().inEventLoop()) {
            task.run();
        } else {
            host.loop().execute(task);
        }
    }

    @Override
    public void onItem(WatchItem received) {
        RecipeItem item = (RecipeItem) received;
        host.seen(item.zxid());
        backoff = null;
        if (starting && write != null) {
            starting = false;
            write.onReply(new ServerReply.MultiDone(item.token(), List.of()), 1);
        }
        credit -= item instanceof RecipeItem.Claimed ? 1 : 0;
        if (!closed) {
            signal(() -> listener.onItem(item));
        }
    }

    @Override
    public void onRefused(ServerReply.Refused refused) {
        stream = null;
        ErrorCode code = refused.code();
        if (starting && write != null) {
            starting = false;
            // A peer that rejects the stream may not have consumed the cxid, so the multi must decide.
            boolean undecided = code.next() == ErrorCode.Next.BAD_REQUEST && code != ErrorCode.UNKNOWN_SESSION
                    || code == ErrorCode.LIMIT_REACHED;
            if (undecided) {
                write.resendNow();
            } else {
                write.onRefused(refused, 1);
            }
        } else if (code.next() == ErrorCode.Next.RETRY_LATER) {
            if (backoff == null && code == ErrorCode.LIMIT_REACHED) {
                LOG.warn("a lock or consumer is waiting for room on its peer: {}", refused.message());
            }
            resumeLater();
        } else if (!host.handleSessionError(refused)) {
            end(ErrorResponses.exceptionOf(refused, 0));
        }
    }

    @Override
    public void onLost(Throwable cause) {
        stream = null;
        starting = false;
        host.failOver("the stream of a lock or consumer was lost");
    }

    @Override
    public void onComplete() {
        stream = null;
        if (starting && write != null) {
            starting = false;
            write.resendNow();
        } else {
            end(null);
        }
    }

    /** Ends the stream permanently. While the token is unknown, the failure of the write reports the end instead. */
    void end(@Nullable Throwable failure) {
        cancelStream();
        open.remove(this);
        if (retry != null) {
            retry.dispose();
        }
        if (!closed && token != null) {
            closed = true;
            signal(() -> listener.onEnd(failure));
        }
    }

    private static void signal(Runnable signal) {
        try {
            signal.run();
        } catch (RuntimeException | Error thrown) {
            LOG.error("a subscriber of a lock or queue threw an exception", thrown);
        }
    }
}
