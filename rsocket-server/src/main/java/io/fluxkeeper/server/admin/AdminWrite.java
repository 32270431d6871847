package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.front.Identities;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;

/**
 * An operator's write request.
 *
 * @param body the znode's new data
 * @param who the operator's identities
 */
record AdminWrite(HttpMethod method, AdminRequest query, byte[] body, List<Identity> who) {
    /** The same as ZooKeeper's default limit on znode data. */
    static final int BODY_BYTES_MAX = 1 << 20;

    /**
     * Reads the whole body. An oversized body is read to its end too, so that the client receives the error response.
     */
    static Mono<AdminWrite> read(HttpServerRequest request, AdminRequest query, Identities who) {
        return request.receive()
                .asByteArray()
                .collect(() -> new Body(AdminConnections.of(AdminListener.channelOf(request))), Body::add)
                .map(body -> new AdminWrite(request.method(), query, body.whole(), who.known()));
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
                client.holdBody(2 * part.length); // the buffer grows by doubling
            }
        }

        byte[] whole() {
            if (length > BODY_BYTES_MAX) {
                throw new AdminEndpoint.AdminRequestException(
                        HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                        "the request body must be at most " + BODY_BYTES_MAX + " bytes, not " + length);
            }
            return kept.toByteArray();
        }
    }
}
