package io.fluxkeeper.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.server.admin.AdminEndpoint.AdminResponse;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.Identities;
import io.fluxkeeper.server.tls.PortTls;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.channel.AbortedException;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.resources.LoopResources;

/**
 * The admin port's HTTP server: routes each request to an {@link AdminEndpoint}, authorizes the request, and sends the
 * response.
 */
public final class AdminListener {
    private static final Logger LOG = LoggerFactory.getLogger(AdminListener.class);

    /** The error message for a plain HTTP request to a path that requires TLS. The backup command matches this text. */
    public static final String HTTPS_REQUIRED = "this path requires https";

    /** The timeout for a TLS handshake, and for an idle connection. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(60);

    /** The timeout for the replica's response. */
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, AdminEndpoint> pages = new TreeMap<>();
    private final AdminConnections connections = new AdminConnections();
    private final LoopResources loops;
    private final PortTls tls;

    /**
     * The endpoints that need the peer's data, and the authenticator that protects them; null until the peer has opened
     * its data directory.
     */
    private volatile @Nullable Opened opened;

    private record Opened(OperatorAuthenticator operators, Map<String, AdminEndpoint> pages) {}

    /**
     * @param loops a dedicated single event loop, so that this port responds even if the other event loops are stuck;
     *     the caller disposes of it
     * @param tls the TLS setup; probes and scrapers may use plain HTTP even if TLS is required
     */
    public AdminListener(HealthState healthState, PrometheusExporter metrics, LoopResources loops, PortTls tls) {
        this.loops = loops;
        this.tls = tls;
        pages.put("/livez", new ProbePage(healthState::live, () -> null));
        pages.put("/readyz", new ProbePage(healthState::ready, healthState::warning));
        pages.put("/metrics", new MetricsPage(metrics));
    }

    /**
     * Enables the endpoints that need the peer's state.
     *
     * @param front used to authenticate operators
     */
    public void open(FrontServices front, Map<String, AdminEndpoint> more) {
        opened = new Opened(new OperatorAuthenticator(front), Map.copyOf(more));
    }

    /**
     * Binds the port.
     *
     * @param address port 0 selects any free port
     */
    public Mono<DisposableServer> start(InetSocketAddress address) {
        return HttpServer.create()
                .bindAddress(() -> address)
                .runOn(loops)
                .idleTimeout(IDLE_MAX)
                .doOnChannelInit((observer, channel, remote) -> {
                    tls.begin(channel, IDLE_MAX);
                    connections.add(channel);
                })
                .handle((request, response) -> send(response, Mono.defer(() -> answer(request))))
                .bind()
                .cast(DisposableServer.class);
    }

    private Mono<AdminResponse> answer(HttpServerRequest request) {
        AdminRequest query;
        try {
            query = new AdminRequest(
                    request.uri(),
                    request.requestHeaders().get(HttpHeaderNames.ACCEPT),
                    OperatorAuthenticator.tokenIn(request));
        } catch (IllegalArgumentException noText) {
            return Mono.just(AdminResponse.error(HttpResponseStatus.BAD_REQUEST, "the URL is not valid UTF-8"));
        }
        if (request.method().equals(HttpMethod.HEAD) && query.path().equals(BackupPage.PATH)) {
            return Mono.just(AdminResponse.error(HttpResponseStatus.METHOD_NOT_ALLOWED, "/backup supports only GET"));
        }
        if (query.path().equals(ConsolePage.FILES)) {
            // The console's links are relative, so it works only without the slash. A proxy may have added a prefix.
            return Mono.just(AdminResponse.redirect("../console"));
        }
        AdminEndpoint page = page(query);
        if (page == null) {
            return Mono.just(
                    opened == null
                            ? AdminResponse.error(HttpResponseStatus.SERVICE_UNAVAILABLE, "the peer is starting")
                            : AdminResponse.error(
                                    HttpResponseStatus.NOT_FOUND, "unknown path; available paths: " + names()));
        }
        // HAProxy sends its health checks with OPTIONS.
        boolean isCheck = request.method().equals(HttpMethod.OPTIONS) && page instanceof ProbePage;
        if (!isCheck && !isRead(request.method()) && !page.canChange()) {
            return Mono.just(AdminResponse.error(HttpResponseStatus.METHOD_NOT_ALLOWED, "this path supports only GET"));
        }
        if (page.asksForCredentials() && PortTls.isMissing(channelOf(request))) {
            return Mono.just(AdminResponse.error(HttpResponseStatus.FORBIDDEN, HTTPS_REQUIRED));
        }
        if (page.isPublic(query)) {
            return answer(page, query);
        }
        OperatorAuthenticator operators = Objects.requireNonNull(opened).operators;
        Identities who = operators.identities(request);
        Runnable keepOpen = operators.closeOnRevocation(request, who);
        Mono<AdminResponse> answer = operators
                .refusal(request, who)
                .transform(Timeouts.after(RESPONSE_TIMEOUT))
                .onErrorResume(failed -> Mono.just(errorResponse(failed)))
                .switchIfEmpty(Mono.defer(() -> answerOperator(page, request, query, who, keepOpen)));
        return operators.audited(request, who, query, answer);
    }

    private static Mono<AdminResponse> answerOperator(
            AdminEndpoint page, HttpServerRequest request, AdminRequest query, Identities who, Runnable keepOpen) {
        if (!AdminConnections.of(channelOf(request)).beginOperatorRequest()) {
            return Mono.just(AdminResponse.error(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "the admin port already has " + AdminConnections.OPERATOR_REQUESTS_MAX
                            + " operator requests and streams in progress; try again later"));
        }
        return isRead(request.method()) ? answer(page, query) : change(page, request, query, who, keepOpen);
    }

    static boolean isRead(HttpMethod method) {
        return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
    }

    private @Nullable AdminEndpoint page(AdminRequest query) {
        AdminEndpoint open = pages.get(query.path().replaceFirst("/$", ""));
        Opened known = opened;
        if (open != null || known == null) {
            return open;
        }
        AdminEndpoint page = known.pages.get(query.path());
        return page == null ? known.pages.get(parentOf(query.path())) : page;
    }

    /** Handles a write request. Its timeout starts once the whole body has been received. */
    private static Mono<AdminResponse> change(
            AdminEndpoint page, HttpServerRequest request, AdminRequest query, Identities who, Runnable keepOpen) {
        return AdminWrite.read(request, query, who)
                // The change may revoke the caller's own token, and its response then has the only copy of the new one.
                .doOnNext(change -> keepOpen.run())
                .flatMap(change -> page.change(change)
                        .transform(Timeouts.after(
                                page.timeout(),
                                Mono.just(AdminResponse.error(
                                        HttpResponseStatus.GATEWAY_TIMEOUT,
                                        "no answer within " + page.timeout().toSeconds()
                                                + " s: the change may or may not have been applied")))))
                .onErrorResume(failed -> Mono.just(errorResponse(failed)));
    }

    private static Mono<AdminResponse> answer(AdminEndpoint page, AdminRequest query) {
        return Mono.defer(() -> page.answer(query))
                .transform(Timeouts.after(page.timeout(), Mono.fromSupplier(() -> timeoutResponse(page.timeout()))))
                .onErrorResume(failed -> Mono.just(errorResponse(failed)));
    }

    private static AdminResponse timeoutResponse(Duration waited) {
        return AdminResponse.error(
                HttpResponseStatus.SERVICE_UNAVAILABLE,
                "the replica did not answer within " + waited.toSeconds() + " s");
    }

    private static AdminResponse errorResponse(Throwable failed) {
        if (failed instanceof AdminEndpoint.AdminRequestException wrong) {
            return AdminResponse.error(wrong.status(), String.valueOf(wrong.getMessage()));
        }
        if (failed instanceof java.util.concurrent.TimeoutException) {
            return timeoutResponse(RESPONSE_TIMEOUT);
        }
        if (failed instanceof AbortedException) {
            return AdminResponse.error(
                    HttpResponseStatus.BAD_REQUEST, "the connection was closed before the request was complete");
        }
        LOG.error("an admin request failed", failed);
        return AdminResponse.error(HttpResponseStatus.INTERNAL_SERVER_ERROR, "internal error; see the peer's log");
    }

    /** Returns the URL path up to and including its last slash: {@code /commands/} for {@code /commands/ruok}. */
    private static String parentOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')) + 1);
    }

    private String names() {
        Map<String, AdminEndpoint> all = new TreeMap<>(pages);
        Opened known = opened;
        if (known != null) {
            all.putAll(known.pages);
        }
        return all.keySet().stream()
                .filter(name -> !name.startsWith(ConsolePage.FILES))
                .collect(Collectors.joining(", "));
    }

    static Channel channelOf(HttpServerRequest request) {
        return ((Connection) request).channel();
    }

    private static Mono<Void> send(HttpServerResponse response, Mono<AdminResponse> answer) {
        return answer.flatMap(ready -> {
            response.status(ready.status())
                    .header(HttpHeaderNames.CONTENT_TYPE, ready.contentType())
                    .header(HttpHeaderNames.CACHE_CONTROL, "no-store")
                    .header("X-Content-Type-Options", "nosniff")
                    .header("Content-Security-Policy", ConsolePage.POLICY);
            if (ready.status().equals(HttpResponseStatus.UNAUTHORIZED)) {
                response.header(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
            } else if (ready.status().equals(HttpResponseStatus.FOUND)) {
                response.header(HttpHeaderNames.LOCATION, new String(ready.body(), UTF_8));
            }
            ready.headers().forEach(response::header);
            Flux<byte[]> parts = ready.parts();
            return parts == null
                    ? response.sendObject(Unpooled.wrappedBuffer(ready.body())).then()
                    : sendOneByOne(response, parts.startWith(ready.body()));
        });
    }

    /**
     * Sends the chunks of a response body one at a time. Otherwise Reactor Netty would prefetch 128 chunks of any size,
     * even for a client that does not read.
     */
    private static Mono<Void> sendOneByOne(HttpServerResponse response, Flux<byte[]> parts) {
        // Without this header, nginx holds back events until its buffer is full, and spools backups to its disk.
        return response.header("X-Accel-Buffering", "no")
                .sendHeaders()
                .then()
                .thenMany(parts.concatMap(
                        part -> response.sendObject(new DefaultHttpContent(Unpooled.wrappedBuffer(part)))
                                .then(),
                        1))
                .then();
    }
}
