package io.fluxkeeper.server.client;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * The origins of the web pages that may connect by WebSocket. Browsers let any page connect to any host, including this
 * machine, and send the page's origin in the {@code Origin} header.
 *
 * <p>Other programs send no origin, or they send the server's own address as the origin, as Netty's client does. A
 * malicious page could send that same origin by using DNS rebinding. An unlisted origin that equals the server's
 * address is therefore accepted only if the client is not a browser.
 */
public final class AllowedOrigins {
    /** Allows no web pages. */
    public static final AllowedOrigins NONE = new AllowedOrigins(Set.of());

    private static final Logger LOG = LoggerFactory.getLogger(AllowedOrigins.class);

    /** The prefix of every browser's {@code User-Agent}. A page cannot change it. */
    private static final String BROWSER = "Mozilla/";

    private static final String EVERY_PAGE = "*";
    private static final String EVERY_PORT = ":*";
    private static final Pattern PORT = Pattern.compile(":\\d+$");

    /** The maximum number of distinct rejected origins that are logged, because a page could invent any number. */
    private static final int LOGGED_MAX = 16;

    private final Set<String> allowed;
    /** The rejected origins that have already been logged. All event loops share this set. */
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /**
     * Creates an allowlist.
     *
     * @param allowed origins in the form that browsers send; {@code *} alone allows every page, and {@code *} as the
     *     port allows every port
     */
    public AllowedOrigins(Set<String> allowed) {
        this.allowed = Set.copyOf(allowed);
    }

    boolean isForeign(HttpServerRequest request) {
        HttpHeaders headers = request.requestHeaders();
        return headers.getAll(HttpHeaderNames.ORIGIN).stream()
                .anyMatch(origin -> !isAllowed(origin) && !isFromNonBrowser(origin, headers));
    }

    private static boolean isFromNonBrowser(String origin, HttpHeaders headers) {
        String host = headers.get(HttpHeaderNames.HOST, "");
        boolean matchesHost = origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host);
        return matchesHost && !headers.get(HttpHeaderNames.USER_AGENT, "").startsWith(BROWSER);
    }

    private boolean isAllowed(String origin) {
        return allowed.contains(EVERY_PAGE)
                || allowed.contains(origin)
                || allowed.contains(PORT.matcher(origin).replaceFirst("") + EVERY_PORT);
    }

    /**
     * Rejects the request with instructions for allowing the origin. The instructions are also logged, because browsers
     * hide the response from the page.
     */
    Publisher<Void> refuse(HttpServerRequest request, HttpServerResponse response) {
        String origin = request.requestHeaders().get(HttpHeaderNames.ORIGIN);
        String advice = "start the peer with --websocket-origins=" + origin
                + " (or the key webSocketOrigins) to allow this origin";
        if (logged.size() < LOGGED_MAX && logged.add(origin)) {
            LOG.warn("refused a WebSocket connection from a web page at {}: {}", origin, advice);
        }
        return response.status(HttpResponseStatus.FORBIDDEN)
                .header(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .header(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.TEXT_PLAIN)
                .sendString(Mono.just("Web pages from " + origin + " may not use this service: " + advice + ".\n"));
    }
}
