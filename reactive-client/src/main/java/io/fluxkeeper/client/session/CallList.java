package io.fluxkeeper.client.session;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An intrusive doubly linked list of calls, in insertion order, with constant-time removal. A call is in at most one
 * list. The list itself is unbounded; {@link PendingCalls} limits the number of calls. Confined to the client's event
 * loop.
 */
final class CallList {
    private @Nullable ClientCall<?> first;
    private @Nullable ClientCall<?> last;

    /** Returns the first call, or null if the list is empty. */
    @Nullable ClientCall<?> first() {
        return first;
    }

    void addLast(ClientCall<?> operation) {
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

    /** Inserts the call before the first call with a higher {@link ClientCall#order}. */
    void insertInOrder(ClientCall<?> operation) {
        ClientCall<?> behind = first;
        while (behind != null && behind.order <= operation.order) {
            behind = behind.next;
        }
        if (behind == null) {
            addLast(operation);
            return;
        }
        ClientCall<?> before = behind.previous;
        operation.chain = this;
        operation.previous = before;
        operation.next = behind;
        behind.previous = operation;
        if (before == null) {
            first = operation;
        } else {
            before.next = operation;
        }
    }

    /** Removes the call from the list that contains it, if any. */
    static void remove(ClientCall<?> operation) {
        CallList chain = operation.chain;
        if (chain == null) {
            return;
        }
        ClientCall<?> before = operation.previous;
        ClientCall<?> behind = operation.next;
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

    /** Removes and returns the first call; null if the list is empty. */
    @Nullable ClientCall<?> pollFirst() {
        ClientCall<?> operation = first;
        if (operation != null) {
            remove(operation);
        }
        return operation;
    }

    /**
     * Removes each call that is in the list now and passes it to the action. Calls that the action adds stay in the
     * list.
     */
    @SuppressWarnings("ReferenceEquality")
    void drain(Consumer<ClientCall<?>> action) {
        ClientCall<?> end = last;
        ClientCall<?> operation = null;
        while (operation != end) {
            operation = pollFirst();
            if (operation == null) {
                return;
            }
            action.accept(operation);
        }
    }

    /** Passes each call to the action. The action may remove that call from the list. */
    void forEach(Consumer<ClientCall<?>> action) {
        ClientCall<?> operation = first;
        while (operation != null) {
            ClientCall<?> following = operation.next;
            action.accept(operation);
            operation = following;
        }
    }
}
