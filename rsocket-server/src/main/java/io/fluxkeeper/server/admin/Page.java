package io.fluxkeeper.server.admin;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One endpoint of the admin port. */
public interface Page {
    /**
     * Handles a read on the port's event loop, and must not block. A {@link BadQuery} is sent to the client; other
     * errors are logged.
     */
    Mono<Answer> answer(Query query);

    /** The timeout for the start of the response. */
    default Duration patience() {
        return AdminListener.ANSWER_MAX;
    }

    /** Whether the request needs no authentication. Probes and scrapers have no credentials. */
    default boolean isOpen(Query query) {
        return false;
    }

    /** Whether this endpoint accepts a {@link Change}. */
    default boolean canChange() {
        return false;
    }

    /** Handles a write, under the same rules as {@link #answer}. */
    default Mono<Answer> change(Change change) {
        throw new IllegalStateException("this endpoint is read-only");
    }

    /**
     * An HTTP response.
     *
     * @param body sent verbatim
     * @param parts streamed after the body, with back-pressure; null if there are none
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

    /** A rejected request. The status and the message are sent to the client. */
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
