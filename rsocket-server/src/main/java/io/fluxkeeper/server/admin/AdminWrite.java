package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.front.Identities;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;

/**
 * An operator's write request.
 *
 * @param who the operator's identities
 */
record AdminWrite(HttpMethod method, AdminRequest query, byte[] body, List<Identity> who, Channel channel) {
    /** The maximum size of a request body. It matches ZooKeeper's default limit on znode data. */
    static final int BODY_BYTES_MAX = 1 << 20;

    /**
     * Reads the whole body. An oversized body is read to its end too, so that the client receives the error response.
     */
    static Mono<AdminWrite> read(HttpServerRequest request, AdminRequest query, Identities who) {
        return request.receive()
                .asByteArray()
                .collect(() -> new Body(AdminConnections.of(AdminListener.channelOf(request))), Body::add)
                .map(body -> new AdminWrite(
                        request.method(), query, body.whole(), who.known(), AdminListener.channelOf(request)));
    }

    String text(int bytesMax) {
        requireLength(body.length, bytesMax);
        String text = PeerJson.text(body);
        if (text == null) {
            throw new AdminEndpoint.AdminRequestException("the request body must be UTF-8");
        }
        return text;
    }

    /** Returns the error for a method that is not among the {@code supported} ones. */
    AdminEndpoint.AdminRequestException wrongMethod(String supported) {
        return new AdminEndpoint.AdminRequestException(
                HttpResponseStatus.METHOD_NOT_ALLOWED, query.path() + " supports only " + supported);
    }

    private static void requireLength(long length, int max) {
        if (length > max) {
            throw new AdminEndpoint.AdminRequestException(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    "the request body must be at most " + max + " bytes, not " + length);
        }
    }

    private static final class Body {
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private final AdminConnections.Client client;
        private long length;

        Body(AdminConnections.Client client) {
            this.client = client;
        }

        void add(byte[] part) {
            length += part.length;
            if (length <= BODY_BYTES_MAX) {
                kept.writeBytes(part);
                // Count twice the size, because the buffer grows by doubling.
                client.holdBody(2 * part.length);
            }
        }

        byte[] whole() {
            requireLength(length, BODY_BYTES_MAX);
            return kept.toByteArray();
        }
    }
}
