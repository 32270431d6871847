package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.client.recipe.work.DeadLetters;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.WithData;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** An element of a {@link SharedQueue} that has been set aside. It acts through the client that listed it. Immutable. */
public final class DeadLetter<T> implements WithData {
    private final DeadLetters letters;
    private final FailedElement element;
    private final TypedCodec<T> codec;

    DeadLetter(DeadLetters letters, FailedElement element, TypedCodec<T> codec) {
        this.letters = letters;
        this.element = element;
        this.codec = codec;
    }

    /** Identifies the dead letter within its queue. */
    public String name() {
        return element.name();
    }

    /** @throws IllegalArgumentException if the element is not {@linkplain #isReadable readable} */
    @SuppressWarnings("NullAway") // the value is null only if the producer has put null
    public T value() {
        try {
            return codec.read(element.data());
        } catch (IllegalArgumentException unreadable) {
            throw new IllegalArgumentException("the element " + name() + " " + unreadable.getMessage(), unreadable);
        }
    }

    /** Whether the data is a value of the queue's type. An element may have been set aside because it is not. */
    public boolean isReadable() {
        try {
            codec.read(element.data());
            return true;
        } catch (IllegalArgumentException unreadable) {
            return false;
        }
    }

    /** The data as it was put. */
    @Override
    public byte @Nullable [] data() {
        return element.data();
    }

    /** The last failure; empty if a quota had no room for it. */
    public String reason() {
        return element.reason();
    }

    /**
     * Puts the element back with a fresh attempt count, behind the others of its priority. Emits false if it has already been retried
     * or discarded. If a quota has no room for it, the reasons of dead letters are deleted until it has.
     */
    public Mono<Boolean> retry() {
        return letters.requeue(element);
    }

    /** Deletes the element. Emits false if it has already been retried or discarded. */
    public Mono<Boolean> discard() {
        return letters.discard(element);
    }

    @Override
    public String toString() {
        return "DeadLetter[name=" + name() + ", reason=" + reason() + "]";
    }
}
