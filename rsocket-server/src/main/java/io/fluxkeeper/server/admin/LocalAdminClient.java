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

/**
 * Changes users and quotas by connecting to this peer as an operator. It uses the Java client, which already knows how
 * users and quotas are stored in znodes.
 */
public final class LocalAdminClient {
    /**
     * The maximum number of concurrent calls. Each call opens a connection, and may occupy a CPU core while it hashes a
     * password.
     */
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
            // cache() keeps the call running, and its permit held, if the request is cancelled. This is needed because
            // password hashing cannot be interrupted.
            return Mono.usingWhen(
                            peers.connectAsOperator(token),
                            client -> action.apply(client.admin()),
                            FluxkeeperClient::close)
                    // The extra second lets the HTTP request time out first and report an unknown outcome.
                    .transform(Timeouts.after(TIMEOUT.plusSeconds(1)))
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
