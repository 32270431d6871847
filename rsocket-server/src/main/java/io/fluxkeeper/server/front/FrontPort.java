package io.fluxkeeper.server.front;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.host.ClientPort;
import io.fluxkeeper.core.watch.EventBatch;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The replica's output to clients of all protocols. Event loops register their connections and subscriptions here. The
 * methods of {@link ClientPort} run on the replica thread and collect the output for each event loop.
 */
public final class FrontPort implements ClientPort {
    private static final Logger LOG = LoggerFactory.getLogger(FrontPort.class);

    /** How long a client has to read the close reason before its connection is aborted. */
    public static final Duration CLOSE_GRACE = Duration.ofSeconds(2);

    /** The longest time that {@link #disperse} takes. Its steps grow if necessary. */
    public static final Duration DISPERSAL_MAX = Duration.ofMinutes(1);

    /** A stopping peer sends this many TLS clients to the other peers per interval, which one that has just started can absorb. */
    private static final int DISPERSAL_STEP = 5;

    private static final Duration DISPERSAL_INTERVAL = Duration.ofMillis(100);

    private final ConcurrentHashMap<Long, FrontConnection> connections = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, FrontStream> streams = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<EventLoop, Outbox> outboxes = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();

    /** The non-empty outboxes. Confined to the replica thread. */
    private final List<Outbox> filled = new ArrayList<>();

    @Override
    public void emit(long connection, long subscription, List<WatchItem> items) {
        FrontStream stream = streams.get(subscription);
        if (stream != null) {
            stream.emit(items);
            return;
        }
        FrontConnection owner = connections.get(connection); // the stream was cancelled in the meantime
        if (owner != null) {
            owner.outbox().add(() -> owner.dropped(items));
        }
    }

    @Override
    public void end(long subscription, ServerReply.Refused why) {
        FrontStream stream = streams.get(subscription);
        if (stream != null) {
            stream.end(why);
        }
    }

    @Override
    public void events(long connection, EventBatch.Selection events) {
        FrontConnection target = connections.get(connection);
        if (target != null) {
            target.outbox().add(() -> target.send(events));
        }
    }

    @Override
    public void close(long connection, String reason) {
        FrontConnection toClose = connections.get(connection);
        if (toClose != null) {
            toClose.outbox().add(() -> toClose.close(reason));
        }
    }

    @Override
    public void disconnectAll(String reason) {
        connections.keySet().forEach(connection -> close(connection, reason));
    }

    @Override
    public void endOfBatch() {
        filled.forEach(Outbox::submit);
        filled.clear();
    }

    public Outbox outboxOf(EventLoop loop) {
        return outboxes.computeIfAbsent(loop, any -> new Outbox(any, filled::add));
    }

    /** Allocates an id for a connection or subscription. Ids are never reused. */
    public long nextNumber() {
        return numbers.incrementAndGet();
    }

    public void add(FrontConnection connection) {
        FrontConnection before = connections.put(connection.number(), connection);
        Invariant.check(before == null, "two client connections have the same id %s", connection.number());
    }

    public void remove(FrontConnection connection) {
        connections.remove(connection.number());
    }

    public void add(FrontStream stream) {
        streams.put(stream.number(), stream);
    }

    /** Unregisters the stream, and returns whether it was registered. */
    public boolean remove(FrontStream stream) {
        return streams.remove(stream.number()) != null;
    }

    /** A copy of the set of open connections. */
    public Collection<FrontConnection> open() {
        return List.copyOf(connections.values());
    }

    /**
     * Lists the connections numbered above {@code after}, oldest first. Returns up to {@code limit + 1}, so that the
     * caller can tell whether there are more.
     */
    public List<FrontConnection> page(long after, int limit) {
        return connections.values().stream()
                .filter(connection -> connection.number() > after)
                .sorted(Comparator.comparingLong(FrontConnection::number))
                .limit(limit + 1L)
                .toList();
    }

    /** Open connections of all protocols. */
    public int connections() {
        return connections.size();
    }

    public int subscriptions() {
        return streams.size();
    }

    /**
     * Closes the TLS connections in steps. Their clients would otherwise all start a handshake at once, and time out at the other peers
     * while those work off the backlog. The last step is left to {@link #closeAll}, so a few clients do not delay a stop.
     *
     * <p>The listeners must stay open meanwhile. A client that finds no other peer then returns, and keeps its session.
     */
    public Mono<Void> disperse(String reason) {
        return Mono.defer(() -> {
            List<FrontConnection> encrypted = connections.values().stream()
                    .filter(connection -> connection.channel().pipeline().get(SslHandler.class) != null)
                    .toList();
            int stepsMax = Math.toIntExact(DISPERSAL_MAX.dividedBy(DISPERSAL_INTERVAL));
            int step = Math.max(DISPERSAL_STEP, Math.ceilDiv(encrypted.size(), stepsMax));
            if (encrypted.size() > step) {
                LOG.info("sending {} TLS clients to the other peers before the stop", encrypted.size());
            }
            return Flux.fromIterable(encrypted)
                    .skip(step)
                    .buffer(step)
                    .concatMap(some -> {
                        some.forEach(each -> each.outbox().loop().execute(() -> each.close(reason)));
                        return Mono.delay(DISPERSAL_INTERVAL);
                    })
                    .then();
        });
    }

    /**
     * Tells every client that the peer is stopping, and completes when all connections are closed. Connections whose
     * clients do not read the message are aborted.
     */
    public Mono<Void> closeAll(String reason) {
        return Flux.fromIterable(connections.values())
                .flatMap(
                        connection -> {
                            connection.outbox().loop().execute(() -> connection.close(reason));
                            Channel channel = connection.channel();
                            return whenClosed(channel).timeout(CLOSE_GRACE, Mono.fromRunnable(() -> abort(channel)));
                        },
                        Integer.MAX_VALUE)
                .then();
    }

    /** Aborts a closing channel if its client has not read the last message within the grace period. */
    public static void abortAfter(Channel channel, Duration grace) {
        Future<?> abortTask = channel.eventLoop().schedule(() -> abort(channel), grace.toNanos(), TimeUnit.NANOSECONDS);
        ChannelFuture _ = channel.closeFuture().addListener(closed -> abortTask.cancel(false));
    }

    private static void abort(Channel channel) {
        ChannelFuture _ = channel.close();
    }

    private static Mono<Void> whenClosed(Channel channel) {
        return Mono.create(sink -> channel.closeFuture().addListener(closed -> sink.success()));
    }
}
