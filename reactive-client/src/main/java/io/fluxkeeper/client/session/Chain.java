package io.fluxkeeper.client.session;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An intrusive doubly linked list of operations, in insertion order, with constant-time removal. An operation is in at
 * most one list. The list itself is unbounded; admission limits the number of operations. Confined to the client's
 * event loop.
 */
final class Chain {
    private @Nullable Operation<?> first;
    private @Nullable Operation<?> last;

    /** Null if the list is empty. */
    @Nullable Operation<?> first() {
        return first;
    }

    void addLast(Operation<?> operation) {
        operation.chain = this;
        operation.previous = last;
        operation.next = null;
        if (last == null) {
            first = operation;
        } else {
            last.next = operation;
        }
        last = operation;
    }

    /** Removes the operation from its list, if it is in one. */
    static void remove(Operation<?> operation) {
        Chain chain = operation.chain;
        if (chain == null) {
            return;
        }
        Operation<?> before = operation.previous;
        Operation<?> behind = operation.next;
        if (before == null) {
            chain.first = behind;
        } else {
            before.next = behind;
        }
        if (behind == null) {
            chain.last = before;
        } else {
            behind.previous = before;
        }
        operation.chain = null;
        operation.previous = null;
        operation.next = null;
    }

    /** Removes and returns the first operation; null if the list is empty. */
    @Nullable Operation<?> pollFirst() {
        Operation<?> operation = first;
        if (operation != null) {
            remove(operation);
        }
        return operation;
    }

    /** Removes the current operations one by one and passes each to the action, which may add to the list again. */
    void drain(Consumer<Operation<?>> action) {
        Operation<?> end = last;
        Operation<?> operation = null;
        while (operation != end) {
            operation = pollFirst();
            if (operation == null) {
                return;
            }
            action.accept(operation);
        }
    }

    /** Passes each operation to the action, which may remove it. */
    void forEach(Consumer<Operation<?>> action) {
        Operation<?> operation = first;
        while (operation != null) {
            Operation<?> following = operation.next;
            action.accept(operation);
            operation = following;
        }
    }
}
