package io.fluxkeeper.server.client;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * Distinguishes WebSocket upgrade requests from plain HTTP requests, such as browser visits and health probes. Reactor
 * Netty would treat those as failed upgrades, close them without a response, and log a stack trace.
 */
final class WebSocketUpgrade {
    /** The only standardized WebSocket version (RFC 6455, 4.2.1). */
    private static final String VERSION = "13";

    private WebSocketUpgrade() {}

    static boolean isRequested(HttpServerRequest request) {
        HttpHeaders headers = request.requestHeaders();
        return request.method().equals(HttpMethod.GET)
                && headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                && headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                && headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
                && headers.contains(HttpHeaderNames.SEC_WEBSOCKET_VERSION, VERSION, true);
    }

    /** Responds with 426 and an explanation of this port's protocol, and closes the connection. */
    static Publisher<Void> require(HttpServerResponse response) {
        return response.status(HttpResponseStatus.UPGRADE_REQUIRED)
                .header(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .header(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
                .header(HttpHeaderNames.SEC_WEBSOCKET_VERSION, VERSION)
                .header(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.TEXT_PLAIN)
                .sendString(Mono.just("This is a Fluxkeeper client port. It accepts only RSocket over WebSocket.\n"));
    }
}
