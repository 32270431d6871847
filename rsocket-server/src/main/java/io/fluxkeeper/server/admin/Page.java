package io.fluxkeeper.server.admin;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What one path of the admin port shows, and what it lets operators change. */
public interface Page {
    /** Answers one request, on the port's event loop: never blocks. An error is answered as {@link BadQuery} or logged. */
    Mono<Answer> answer(Query query);

    /** How long it may take to begin its answer. */
    default Duration patience() {
        return AdminListener.ANSWER_MAX;
    }

    /** Whether it is shown to everybody. Probes and scrapers have no credentials. */
    default boolean isOpen(Query query) {
        return false;
    }

    /** Whether it takes {@link Change}s. */
    default boolean canChange() {
        return false;
    }

    /** Makes a change, as {@link #answer} answers. */
    default Mono<Answer> change(Change change) {
        throw new IllegalStateException("this page is only read");
    }

    /**
     * @param body sent as it is
     * @param parts sent behind it, as fast as they are taken; null for none
     */
    record Answer(
            HttpResponseStatus status,
            String contentType,
            byte[] body,
            @Nullable Flux<byte[]> parts) {
        static final String JSON = "application/json";

        Answer(HttpResponseStatus status, String contentType, byte[] body) {
            this(status, contentType, body, null);
        }

        static Answer json(HttpResponseStatus status, Object value) {
            return new Answer(status, JSON, Json.bytes(value));
        }

        static Answer json(Object value) {
            return json(HttpResponseStatus.OK, value);
        }

        static Answer error(HttpResponseStatus status, String message) {
            return json(status, Map.of("error", message));
        }
    }

    /** A request that cannot be answered as it is; its message goes to whoever asked. */
    final class BadQuery extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient HttpResponseStatus status;

        BadQuery(String message) {
            this(HttpResponseStatus.BAD_REQUEST, message);
        }

        BadQuery(HttpResponseStatus status, String message) {
            super(message, null, false, false);
            this.status = status;
        }

        static Predicate<Throwable> having(HttpResponseStatus status) {
            return failed -> failed instanceof BadQuery refused && refused.status.equals(status);
        }

        HttpResponseStatus status() {
            return status;
        }
    }
}
