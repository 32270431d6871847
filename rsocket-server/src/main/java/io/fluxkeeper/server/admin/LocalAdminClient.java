package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperAdmin;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminRequestException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Changes users and quotas through the Java client, which knows their znodes, as an operator of this peer. */
public final class LocalAdminClient {
    /** Each call takes a connection, and may keep a core busy with hashing a password. */
    private static final int CALLS_MAX = 2;

    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Semaphore calls = new Semaphore(CALLS_MAX);
    private final PeersByClient peers;
    private final String token;

    /** @param token this peer's operator token */
    public LocalAdminClient(PeersByClient peers, String token) {
        this.peers = peers;
        this.token = token;
    }

    <T> Mono<T> call(Function<FluxkeeperAdmin, Mono<T>> action) {
        return Mono.defer(() -> {
            if (!calls.tryAcquire()) {
                throw new AdminRequestException(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        CALLS_MAX + " changes to users or quotas are already in progress; try again");
            }
            // Hashing cannot be interrupted, so cache() keeps a cancelled request from releasing its permit early.
            return Mono.usingWhen(
                            peers.connectAsOperator(token),
                            client -> action.apply(client.admin()),
                            FluxkeeperClient::close)
                    .timeout(TIMEOUT.plusSeconds(1)) // after the request has reported an unknown outcome
                    .onErrorMap(
                            FluxkeeperException.class,
                            failed -> new AdminRequestException(statusOf(failed), String.valueOf(failed.getMessage())))
                    .doOnTerminate(calls::release)
                    .cache();
        });
    }

    private static HttpResponseStatus statusOf(FluxkeeperException failed) {
        if (failed instanceof RefusedException refused) {
            return AdminQuery.statusOf(refused.code());
        }
        if (failed instanceof BadRequestException wrong) {
            return AdminQuery.statusOf(wrong.code());
        }
        return failed instanceof OutcomeUnknownException
                ? HttpResponseStatus.GATEWAY_TIMEOUT
                : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }
}
