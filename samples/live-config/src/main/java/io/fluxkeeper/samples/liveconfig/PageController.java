package io.fluxkeeper.samples.liveconfig;

import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import org.springframework.core.MethodParameter;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebInputException;
import reactor.core.publisher.Mono;

/**
 * The HTTP endpoints that the web page calls. All changes use PUT or DELETE, which browsers do not send cross-origin by
 * default.
 */
@RestController
class PageController {
    private final Ensemble ensemble;
    private final FluxkeeperClient client;
    private final Pages pages;

    PageController(Ensemble ensemble, Pages pages) {
        this.ensemble = ensemble;
        this.client = ensemble.client();
        this.pages = pages;
    }

    /** Streams the full state: once immediately, then after every change. */
    @GetMapping("/events")
    Mono<Void> events(ServerHttpResponse response) {
        return pages.serve(ServerHttpResponseDecorator.getNativeResponse(response));
    }

    /**
     * Changes a value and responds with the updated entry.
     *
     * @param path the path relative to {@link Settings#PATH}
     * @param version the version that the user saw; the change is rejected if the znode has changed since
     */
    @PutMapping("/settings")
    Mono<State.Entry> change(
            @RequestParam String path, @RequestParam int version, @RequestBody(required = false) Mono<String> value) {
        return value.defaultIfEmpty("").flatMap(text -> {
            if (text.length() > State.VALUE_MAX) {
                throw new IllegalArgumentException(
                        "a value must have at most " + State.VALUE_MAX + " characters, not " + text.length());
            }
            byte[] data = text.getBytes(StandardCharsets.UTF_8);
            ZnodePath znode = ZnodePath.of(Settings.PATH + "/" + path);
            return client.at(znode.value()).set(data, version).map(stat -> State.Entry.of(znode, stat, data));
        });
    }

    @DeleteMapping("/peers/{number}")
    Mono<Void> kill(@PathVariable int number) {
        return ensemble.kill(number);
    }

    @PutMapping("/peers/{number}")
    Mono<Void> restart(@PathVariable int number) {
        return ensemble.restart(number);
    }

    @ExceptionHandler
    ResponseEntity<String> refused(FluxkeeperException failure) {
        if (failure instanceof BadVersionException conflict) {
            return textResponse(
                    HttpStatus.CONFLICT,
                    "Someone else changed this entry: it is at version " + conflict.actual()
                            + ", but you edited version " + conflict.expected() + ".");
        }
        if (failure instanceof NoNodeException) {
            return textResponse(HttpStatus.NOT_FOUND, "Somebody has deleted this entry.");
        }
        if (failure instanceof OutcomeUnknownException) {
            return textResponse(HttpStatus.GATEWAY_TIMEOUT, "The request timed out; the change may still be applied.");
        }
        if (failure instanceof RetryableException) {
            return textResponse(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "Nothing was changed, because a majority of the peers is unavailable.");
        }
        return textResponse(HttpStatus.BAD_REQUEST, String.valueOf(failure.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<String> refused(IllegalArgumentException wrong) {
        return textResponse(HttpStatus.BAD_REQUEST, String.valueOf(wrong.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<String> refused(IllegalStateException notNow) {
        return textResponse(HttpStatus.CONFLICT, String.valueOf(notNow.getMessage()));
    }

    /** Handles requests that Spring rejects as invalid, and requests over the limit on open pages. */
    @ExceptionHandler
    ResponseEntity<String> refused(ResponseStatusException refusal) {
        MethodParameter parameter =
                refusal instanceof ServerWebInputException wrong ? wrong.getMethodParameter() : null;
        String what = parameter == null ? "" : "parameter " + parameter.getParameterName() + ": ";
        return textResponse(refusal.getStatusCode(), what + refusal.getReason());
    }

    private static ResponseEntity<String> textResponse(HttpStatusCode status, String message) {
        return ResponseEntity.status(status)
                .contentType(new MediaType(MediaType.TEXT_PLAIN, StandardCharsets.UTF_8))
                .body(message);
    }
}
