package io.fluxkeeper.samples.liveconfig;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.http.server.HttpServerResponse;

/**
 * The open pages, each served by a stream of server-sent events. An event is created only after the previous one has
 * been written to the socket. Nothing is queued for a browser that stops reading; it gets the latest state when it
 * resumes.
 */
final class Pages {
    /** The maximum number of open browser pages. Further event streams are rejected. */
    static final int PAGES_MAX = 500;

    /** An idle page is sent an empty event after this long, to detect a browser that has gone away. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    private static final byte[] NOTHING_NEW = ":\n\n".getBytes(StandardCharsets.UTF_8);
    private static final byte[] DATA = "data:".getBytes(StandardCharsets.UTF_8);
    private static final byte[] END = "\n\n".getBytes(StandardCharsets.UTF_8);

    private final Board board;
    private final AtomicInteger open = new AtomicInteger();
    private final Sinks.Many<Integer> counts = Sinks.many().replay().latestOrDefault(0);

    Pages(Board board) {
        this.board = board;
    }

    /** Emits the number of open pages, now and after every change. */
    Flux<Integer> counts() {
        return counts.asFlux();
    }

    /**
     * Streams events until the browser disconnects or the application stops. Events are written directly to Reactor
     * Netty, one at a time. Returning the stream through Spring would make Reactor Netty prefetch up to 128 events for
     * a slow browser.
     */
    Mono<Void> serve(HttpServerResponse browser) {
        return Mono.using(this::open, page -> page.follow(browser), page -> close());
    }

    private Page open() {
        if (open.incrementAndGet() > PAGES_MAX) {
            open.decrementAndGet();
            throw new ResponseStatusException(
                    HttpStatus.SERVICE_UNAVAILABLE, "the limit of " + PAGES_MAX + " open pages has been reached");
        }
        publishCount();
        return new Page();
    }

    private void close() {
        open.decrementAndGet();
        publishCount();
    }

    private synchronized void publishCount() {
        counts.emitNext(open.get(), Sinks.EmitFailureHandler.FAIL_FAST);
    }

    private final class Page {
        /** The number of the last state sent. Events are sent sequentially, so updates never race. */
        private volatile long sent;

        Mono<Void> follow(HttpServerResponse browser) {
            browser.sse().header("Cache-Control", "no-store");
            return next().flatMap(event ->
                            browser.sendObject(new DefaultHttpContent(event)).then())
                    .repeat()
                    .then()
                    .onErrorComplete();
        }

        private Mono<ByteBuf> next() {
            return Mono.defer(() -> board.after(sent))
                    .map(state -> {
                        sent = state.number();
                        return Unpooled.wrappedBuffer(DATA, state.json(), END);
                    })
                    .timeout(SILENCE_MAX, Mono.fromSupplier(() -> Unpooled.wrappedBuffer(NOTHING_NEW)));
        }
    }
}
