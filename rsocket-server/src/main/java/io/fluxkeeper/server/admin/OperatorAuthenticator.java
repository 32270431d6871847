package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminResponse;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.Identities;
import io.fluxkeeper.server.front.Operators;
import io.fluxkeeper.server.front.Outbox;
import io.fluxkeeper.server.tls.PortTls;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.http.server.HttpServerRequest;

/**
 * Authenticates operators. It accepts an operator token, or the client certificate or user token of an
 * identity listed in {@code access.super}.
 */
final class OperatorAuthenticator {
    private static final String BEARER = "Bearer ";

    private static final String AUTH_REQUIRED =
            "authentication required: send the header \"Authorization: Bearer TOKEN\"."
                    + " TOKEN is the output of `fluxkeeper secret --operator-token FILE`, or without a secret the contents of "
                    + Operators.TOKEN_FILE + " in the data directory, or the NAME:TOKEN"
                    + " credential of a user listed in access.super";

    /**
     * While the audit log has a backlog, each response is delayed by this long, so that clients do not produce audit
     * lines faster than the log can write them.
     */
    private static final Duration BACKLOG_PAUSE = Duration.ofMillis(200);

    private final FrontServices front;

    OperatorAuthenticator(FrontServices front) {
        this.front = front;
    }

    /** Returns the identities that come from the connection: its address and its client certificate. */
    Identities identities(HttpServerRequest request) {
        Channel channel = AdminListener.channelOf(request);
        Identities who = new Identities(((InetSocketAddress) channel.remoteAddress()).getAddress(), front.operators());
        if (!isCrossSite(request)) {
            who.addCertificateSubject(PortTls.subject(channel));
        }
        return who;
    }

    private static boolean isCrossSite(HttpServerRequest request) {
        Channel channel = AdminListener.channelOf(request);
        return CrossSiteRequests.isCrossSite(request.requestHeaders(), host -> PortTls.isCertifiedFor(channel, host));
    }

    /** Closes the connection if the caller's user account or token is removed before the response is complete. Returns an action that cancels this. */
    Runnable closeOnRevocation(HttpServerRequest request, Identities who) {
        Runnable stop = front.users().closeOnRevocation(caller(request, who));
        ((Connection) request)
                .onTerminate()
                .doFinally(ended -> stop.run())
                .onErrorComplete()
                .subscribe();
        return stop;
    }

    private Caller caller(HttpServerRequest request, Identities who) {
        Channel channel = AdminListener.channelOf(request);
        return new Caller(front.port().nextNumber(), channel, who, front.port().outboxOf(channel.eventLoop()));
    }

    /**
     * Records the request and its result in the audit log.
     *
     * @param who the caller's identities; read only once the response is ready, so that identities authenticated during
     *     the request are included
     */
    Mono<AdminResponse> audited(
            HttpServerRequest request, Identities who, AdminRequest query, Mono<AdminResponse> answer) {
        InetSocketAddress address =
                (InetSocketAddress) ((Connection) request).channel().remoteAddress();
        AuditTrail trail = front.requestObservers().audit().trail("http", address, who::known);
        if (trail == null) {
            return answer;
        }
        AtomicBoolean recorded = new AtomicBoolean();
        Consumer<String> recordResult = result -> {
            if (recorded.compareAndSet(false, true)) {
                trail.done("admin", describeRequest(request, query), result);
            }
        };
        return answer.doOnNext(response -> recordResult.accept(result(response)))
                .delayUntil(response ->
                        front.requestObservers().audit().hasBacklog() ? Mono.delay(BACKLOG_PAUSE) : Mono.empty())
                .doOnCancel(
                        // The outcome is unknown, because a cancelled write may still be applied.
                        () -> recordResult.accept(ErrorCode.OUTCOME_UNKNOWN.name()));
    }

    /** Describes the request for the audit log. Writes are prefixed with their HTTP method. */
    private static String describeRequest(HttpServerRequest request, AdminRequest query) {
        HttpMethod method = request.method();
        return AdminListener.isRead(method) ? query.forAudit() : method + " " + query.forAudit();
    }

    private static String result(AdminResponse response) {
        return response.status().equals(HttpResponseStatus.OK)
                ? "OK"
                : response.status().codeAsText().toString();
    }

    /**
     * Returns the error response, or empty if the caller is an operator. Call it on the request's event loop.
     *
     * @param who the caller's identities; this method adds any identity that it authenticates
     */
    Mono<AdminResponse> refusal(HttpServerRequest request, Identities who) {
        Channel channel = AdminListener.channelOf(request);
        if (PortTls.isMissing(channel)) {
            return Mono.just(AdminResponse.error(HttpResponseStatus.FORBIDDEN, AdminListener.HTTPS_REQUIRED));
        }
        String text = tokenIn(request);
        if (text == null && PortTls.subject(channel) != null && isCrossSite(request)) {
            return Mono.just(AdminResponse.error(
                    HttpResponseStatus.FORBIDDEN,
                    "the client certificate was ignored because this is a cross-site request; " + AUTH_REQUIRED));
        }
        byte[] token = text == null ? null : text.getBytes(StandardCharsets.UTF_8);
        if (AccessRules.isSuper(who.known()) || token != null && who.authenticate("super", token)) {
            return Mono.empty();
        }
        if (text == null || token == null || text.indexOf(':') < 0) {
            return Mono.just(AdminResponse.error(HttpResponseStatus.UNAUTHORIZED, AUTH_REQUIRED));
        }
        return checkUserToken(caller(request, who), token);
    }

    static @Nullable String tokenIn(HttpServerRequest request) {
        String credentials = request.requestHeaders().get(HttpHeaderNames.AUTHORIZATION);
        return credentials != null && credentials.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? credentials.substring(BEARER.length()).strip()
                : null;
    }

    /**
     * Checks a user's token, and returns the error response, or empty if the user is an operator. The account is read
     * linearizably, so a removed token stops working immediately.
     */
    private Mono<AdminResponse> checkUserToken(Caller caller, byte[] credentials) {
        return Mono.create(sink -> front.users().authenticateToken(caller, credentials, why -> {
            if (why != null) {
                boolean wrong = why.code() == ErrorCode.NO_AUTH;
                sink.success(AdminResponse.error(
                        wrong ? HttpResponseStatus.UNAUTHORIZED : HttpResponseStatus.SERVICE_UNAVAILABLE,
                        why.message()));
            } else if (AccessRules.isSuper(caller.identityList())) {
                sink.success();
            } else {
                sink.success(AdminResponse.error(
                        HttpResponseStatus.FORBIDDEN,
                        "this user is not an operator; operators are listed in access.super"));
            }
        }));
    }

    /**
     * Adapts one HTTP request to {@link FrontConnection}, so that the authentication code for client connections can
     * handle the request.
     */
    private record Caller(long number, Channel channel, Identities identities, Outbox outbox)
            implements FrontConnection {
        @Override
        public String protocol() {
            return "http";
        }

        @Override
        public long sinceMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public void close(String reason) {
            AdminConnections.of(channel).close(reason);
        }
    }
}
