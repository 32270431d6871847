package io.fluxkeeper.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One endpoint of the admin port. */
public interface AdminEndpoint {
    /**
     * Handles a read on the port's event loop, and must not block. An {@link AdminRequestException} is sent to the
     * client; other errors are logged.
     */
    Mono<AdminResponse> answer(AdminRequest query);

    /** How long this endpoint may take to start its response. */
    default Duration timeout() {
        return AdminListener.RESPONSE_TIMEOUT;
    }

    /** Whether the page has a sign-in form. If TLS is required, such a page is not served over plain HTTP. */
    default boolean asksForCredentials() {
        return false;
    }

    /** Whether the request needs no authentication. Probes and scrapers have no credentials. */
    default boolean isPublic(AdminRequest query) {
        return false;
    }

    /** Whether this endpoint accepts an {@link AdminWrite}. */
    default boolean canChange() {
        return false;
    }

    /**
     * Handles a write request. Like {@link #answer}, this method runs on the admin port's event loop and must not
     * block.
     */
    default Mono<AdminResponse> change(AdminWrite change) {
        throw new IllegalStateException("this endpoint is read-only");
    }

    /**
     * An HTTP response.
     *
     * @param body sent verbatim
     * @param parts further chunks that are streamed after the body, with back-pressure; null if there are none
     */
    record AdminResponse(
            HttpResponseStatus status,
            String contentType,
            byte[] body,
            @Nullable Flux<byte[]> parts,
            Map<String, String> headers) {
        static final String JSON = "application/json";

        AdminResponse(HttpResponseStatus status, String contentType, byte[] body) {
            this(status, contentType, body, null);
        }

        AdminResponse(HttpResponseStatus status, String contentType, byte[] body, @Nullable Flux<byte[]> parts) {
            this(status, contentType, body, parts, Map.of());
        }

        static AdminResponse json(HttpResponseStatus status, Object value) {
            return new AdminResponse(status, JSON, JsonBody.bytes(value));
        }

        static AdminResponse json(Object value) {
            return json(HttpResponseStatus.OK, value);
        }

        /**
         * Builds the response for one page of a listing.
         *
         * @param next the value that the client passes as {@code after} to get the next page; null on the last page
         */
        static AdminResponse page(List<?> items, @Nullable Object next) {
            Map<String, @Nullable Object> json = new LinkedHashMap<>();
            json.put("items", items);
            json.put("next", next);
            return json(json);
        }

        /** Builds a redirect. Its body is the location. */
        static AdminResponse redirect(String location) {
            return new AdminResponse(HttpResponseStatus.FOUND, "text/plain", location.getBytes(UTF_8));
        }

        static AdminResponse error(HttpResponseStatus status, String message) {
            return json(status, Map.of("error", message));
        }
    }

    /** A rejected request. The status and the message are sent to the client. */
    final class AdminRequestException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient HttpResponseStatus status;

        AdminRequestException(String message) {
            this(HttpResponseStatus.BAD_REQUEST, message);
        }

        AdminRequestException(HttpResponseStatus status, String message) {
            super(message, null, false, false);
            this.status = status;
        }

        /** Builds a value from the client's input, and reports an invalid argument as a bad request. */
        static <T> T validated(Supplier<T> builder) {
            try {
                return builder.get();
            } catch (IllegalArgumentException wrong) {
                throw new AdminRequestException(String.valueOf(wrong.getMessage()));
            }
        }

        static AdminRequestException noZnode(ZnodePath path) {
            return new AdminRequestException(HttpResponseStatus.NOT_FOUND, path + " does not exist");
        }

        static Predicate<Throwable> having(HttpResponseStatus status) {
            return failed -> failed instanceof AdminRequestException refused && refused.status.equals(status);
        }

        HttpResponseStatus status() {
            return status;
        }
    }
}
