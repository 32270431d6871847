package io.fluxkeeper.client.cli;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Signal;
import reactor.core.scheduler.Schedulers;

/**
 * A blocking iterator over a {@code Flux}, for the thread that prints a command's output. A worker thread passes the
 * items to that thread, because passing an item takes a lock and the client's event loop must not block. An error is
 * delivered only after all earlier items: its message may name a position to resume from, and the user must have seen
 * everything before that position.
 */
final class BlockingFluxIterator<T> implements Iterator<T>, AutoCloseable {
    private final Stream<Signal<T>> stream;
    private final Iterator<Signal<T>> signals;
    private @Nullable Signal<T> next;

    /** @param ahead how many items to fetch ahead */
    BlockingFluxIterator(Flux<T> all, int ahead) {
        stream = all.materialize().publishOn(Schedulers.boundedElastic(), ahead).toStream(1);
        signals = stream.iterator();
    }

    /** Cancels the stream. */
    @Override
    public void close() {
        stream.close();
    }

    /** @throws RuntimeException the failure of the stream */
    @Override
    public boolean hasNext() {
        if (next == null) {
            next = signals.next();
        }
        Throwable failure = next.getThrowable();
        if (failure != null) {
            throw Exceptions.propagate(failure);
        }
        return next.hasValue();
    }

    @Override
    public T next() {
        T value = hasNext() && next != null ? next.get() : null;
        if (value == null) {
            throw new NoSuchElementException();
        }
        next = null;
        return value;
    }
}
