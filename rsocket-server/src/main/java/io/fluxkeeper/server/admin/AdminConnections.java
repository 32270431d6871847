package io.fluxkeeper.server.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.netty.NettyPipeline;

/**
 * Limits the number of connections to the admin port, and their memory use. A new connection may be a health probe, so
 * it is never refused. When a limit is reached, an existing connection is closed instead. Confined to the port's single
 * event loop.
 */
final class AdminConnections {
    private static final Logger LOG = LoggerFactory.getLogger(AdminConnections.class);

    static final int CONNECTIONS_MAX = 100;

    /**
     * The limit on operator requests in progress, including streams. It is below {@link #CONNECTIONS_MAX} to leave room
     * for probes.
     */
    static final int OPERATOR_REQUESTS_MAX = 64;

    /** The memory budget for the request bodies and unsent responses of all operators. */
    static final long OPERATOR_BYTES_MAX = 16 << 20;

    /** The memory budget for the unsent responses of all clients that are not operators. */
    static final long PUBLIC_BYTES_MAX = 4 << 20;

    /** The limit on the estimated heap use of one connection's unanswered requests, excluding bodies. */
    static final int PIPELINED_BYTES_MAX = 64 << 10;

    /**
     * How long a client may take to send a request's body after its headers. Reactor Netty's {@code requestTimeout} is
     * not used: if a request is answered immediately, that timer is not cancelled, and keeps the request in memory
     * until it fires.
     */
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    private static final int REQUEST_OVERHEAD_BYTES = 512;
    private static final int HEADER_OVERHEAD_BYTES = 128;
    private static final AttributeKey<Client> KEY = AttributeKey.valueOf(AdminConnections.class, "client");

    /** The open connections, least recently used first. A connection counts as used when a request starts on it. */
    private final Set<Client> clients = new LinkedHashSet<>();

    /** Starts tracking a new connection. Call this once per channel, after the HTTP codec was added to its pipeline. */
    void add(Channel channel) {
        if (clients.size() >= CONNECTIONS_MAX) {
            evictOne();
        }
        Client client = new Client(channel);
        clients.add(client);
        channel.attr(KEY).set(client);
        channel.pipeline().addAfter(NettyPipeline.HttpCodec, "fluxkeeper.admin", client);
        ChannelFuture _ = channel.closeFuture().addListener(closed -> {
            clients.remove(client);
            client.cancelDeadline();
        });
    }

    static Client of(Channel channel) {
        return channel.attr(KEY).get();
    }

    /**
     * Closes one connection to make room. Finds the client address that has the most connections, and closes that
     * address's least recently used connection. Connections with an operator request in progress are neither counted
     * nor closed.
     */
    private void evictOne() {
        List<Client> candidates =
                clients.stream().filter(client -> !client.operator).toList();
        Map<InetAddress, Integer> counts = new HashMap<>();
        candidates.forEach(client -> counts.merge(client.address, 1, Integer::sum));
        candidates.stream()
                .min(Comparator.comparingInt(client -> -counts.getOrDefault(client.address, 0)))
                .ifPresent(client ->
                        client.close("the admin port has reached its limit of " + CONNECTIONS_MAX + " connections"));
    }

    /**
     * Closes the connections that use the most memory, until the total is within the budget. Operators have a separate
     * budget, so unauthenticated clients cannot cause an operator's connection to be closed.
     */
    private void enforceBudget(Client growing) {
        long budget = growing.operator ? OPERATOR_BYTES_MAX : PUBLIC_BYTES_MAX;
        while (true) {
            long total = 0;
            Client largest = growing;
            long largestBytes = 0;
            for (Client client : clients) {
                long bytes = client.operator == growing.operator ? client.unsentBytes + client.bodyBytes : 0;
                total += bytes;
                if (client != growing && bytes > largestBytes) {
                    largest = client;
                    largestBytes = bytes;
                }
            }
            if (total <= budget || largest == growing) {
                return;
            }
            largest.close("admin connections use more than " + budget + " bytes of memory,"
                    + " and this connection uses the most");
        }
    }

    /** Tracks one connection. This handler directly follows the HTTP codec in the pipeline. */
    final class Client extends ChannelDuplexHandler {
        private final Channel channel;
        private final InetAddress address;

        /** The estimated sizes of the requests that have no complete response yet, oldest first. */
        private final ArrayDeque<Integer> requests = new ArrayDeque<>();

        private int requestBytes;
        private long unsentBytes;
        private long bodyBytes;

        /** Whether an operator's request is in progress. */
        private boolean operator;

        /**
         * The timer that closes the connection if a request does not arrive completely in time; null while no request
         * is being received.
         */
        private @Nullable Future<?> deadline;

        private Client(Channel channel) {
            this.channel = channel;
            this.address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        }

        /**
         * Marks the current request as an operator request until its response is sent.
         *
         * @return false if too many operator requests are in progress
         */
        boolean beginOperatorRequest() {
            operator = clients.stream().filter(client -> client.operator).count() < OPERATOR_REQUESTS_MAX;
            return operator;
        }

        /** Counts bytes of the current request's body against the memory budget until the response has been sent. */
        void holdBody(int bytes) {
            bodyBytes += bytes;
            enforceBudget(this);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest request && clients.remove(this)) {
                clients.add(this);
                startDeadline();
                int bytes = estimate(request);
                requests.add(bytes);
                requestBytes += bytes;
                if (requestBytes > PIPELINED_BYTES_MAX) {
                    close("the client sent too many requests or headers without waiting for a response");
                }
            }
            if (message instanceof LastHttpContent) {
                cancelDeadline();
            }
            if (clients.contains(this)) {
                context.fireChannelRead(message);
            } else {
                ReferenceCountUtil.release(message); // the codec keeps emitting buffered messages after the close
            }
        }

        private void startDeadline() {
            cancelDeadline();
            deadline = channel.eventLoop()
                    .schedule(
                            () -> close("the client did not finish its request in time"),
                            REQUEST_TIMEOUT.toNanos(),
                            TimeUnit.NANOSECONDS);
        }

        private void cancelDeadline() {
            if (deadline != null) {
                deadline.cancel(false);
                deadline = null;
            }
        }

        private static int estimate(HttpRequest request) {
            int bytes = REQUEST_OVERHEAD_BYTES + request.uri().length();
            for (Map.Entry<String, String> header : request.headers()) {
                bytes += HEADER_OVERHEAD_BYTES
                        + header.getKey().length()
                        + header.getValue().length();
            }
            return bytes;
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            int bytes = message instanceof ByteBufHolder content
                    ? content.content().readableBytes()
                    : message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
            boolean last = message instanceof LastHttpContent
                    && !(message instanceof HttpResponse response
                            && response.status().codeClass() == HttpStatusClass.INFORMATIONAL);
            unsentBytes += bytes;
            enforceBudget(this);
            ChannelPromise sent = context.newPromise();
            // Update the counts before the caller's listeners run, since those may start the next request.
            ChannelFuture _ = context.write(message, sent).addListener(done -> {
                unsentBytes -= bytes;
                if (last) {
                    responseSent();
                }
                if (done.isSuccess()) {
                    promise.trySuccess();
                } else {
                    promise.tryFailure(done.cause());
                }
            });
        }

        private void responseSent() {
            Integer bytes = requests.poll();
            requestBytes -= bytes == null ? 0 : bytes;
            bodyBytes = 0;
            operator = false;
        }

        void close(String reason) {
            LOG.debug("closing the admin connection of {}: {}", address, reason);
            clients.remove(this);
            ChannelFuture _ = channel.close();
        }
    }
}
