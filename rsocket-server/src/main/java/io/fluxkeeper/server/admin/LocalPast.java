package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.past.PastPages;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminRequestException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Reads the past from this peer's replica as an operator, and admits one job at a time that reads a whole subtree. */
public final class LocalPast {
    /** The longest wait for a page of the past, a plan, or a search. Each may have to read much of the undo log from disk. */
    static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private static final ReadStamp LINEARIZABLE = new ReadStamp(null, 0, null, true);

    private final Semaphore job = new Semaphore(1);
    private final AdminQuery adminQuery;

    public LocalPast(AdminQuery adminQuery) {
        this.adminQuery = adminQuery;
    }

    /** Signals the replica's rejection as a {@link RefusedException}, as the code shared with the Java client expects. */
    Mono<ServerReply> submit(ClientRequest request, List<Identity> who) {
        return adminQuery
                .replyTo(request, who)
                .flatMap(reply -> reply instanceof ServerReply.Refused refused
                        ? Mono.error(new RefusedException(refused))
                        : Mono.just(reply));
    }

    /** The pages fail with a {@link RefusedException} if the replica rejects a read. */
    PastPages pages(ZnodePath path) {
        return new PastPages(
                (linearizable, request) -> submit(
                                request.apply(linearizable ? LINEARIZABLE : ReadStamp.NONE), AdminQuery.OPERATOR)
                        .cast(ServerReply.Past.class),
                path);
    }

    /**
     * Runs a job unless another is running, because the heap has room for only one plan. The job must have a timeout: it goes on if
     * the HTTP connection closes, so that closing a browser does not leave a subtree half reverted.
     */
    <T> Mono<T> exclusively(Supplier<Mono<T>> work) {
        return Mono.defer(() -> {
            if (!job.tryAcquire()) {
                throw new AdminRequestException(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        "this peer is already planning or applying a revert; try again");
            }
            return Mono.defer(work).doOnTerminate(job::release).cache();
        });
    }

    /** Limits a read to {@link #READ_TIMEOUT}, and turns its failures into HTTP errors. */
    static <T> Mono<T> bounded(Mono<T> read) {
        return read.transform(
                        Timeouts.after(
                                READ_TIMEOUT,
                                Mono.error(
                                        () -> new AdminRequestException(
                                                HttpResponseStatus.SERVICE_UNAVAILABLE,
                                                "reading the past took more than " + READ_TIMEOUT.toSeconds()
                                                        + " s, and nothing was changed; choose a smaller subtree, or use the command line"))))
                .onErrorMap(RefusedException.class, rejected -> AdminQuery.errorOf(rejected.refused()));
    }
}
