package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.front.Identities;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;

/** What an operator wants changed. @param body what a znode is to hold @param who wants it */
record Change(HttpMethod method, Query query, byte[] body, List<Identity> who) {
    /** As much as a znode of ZooKeeper holds. */
    static final int BODY_BYTES_MAX = 1 << 20;

    /** Once its body has come whole. What is too long is read to its end, so that whoever sends it hears the refusal. */
    static Mono<Change> read(HttpServerRequest request, Query query, Identities who) {
        return request.receive()
                .asByteArray()
                .collect(() -> new Body(AdminConnections.of(AdminListener.channelOf(request))), Body::add)
                .map(body -> new Change(request.method(), query, body.whole(), who.known()));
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
                throw new Page.BadQuery(
                        HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                        "a value sent to this port has at most " + BODY_BYTES_MAX + " bytes, not " + length);
            }
            return kept.toByteArray();
        }
    }
}
