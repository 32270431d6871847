package io.fluxkeeper.client.session;

import java.util.function.BooleanSupplier;

/**
 * A call that may need several writes, each depending on the result of the one before. All of the writes take the
 * call's place in the client's order, so later calls wait until the sequence ends. The writes find their sequence in
 * the Reactor context. Confined to the client's event loop.
 */
final class WriteSequence {
    /** The absolute path of the znode that the call writes. */
    final String path;

    /**
     * Whether the first write is expected to be the only one. Such a sequence delays only the later writes to its own
     * znode. Evaluated when the first write is about to be sent.
     */
    final BooleanSupplier expectsOneWrite;

    /** The {@link ClientCall#order} of the first write once that write has been sent; 0 before. */
    long order;

    boolean ended;

    WriteSequence(String path, BooleanSupplier expectsOneWrite) {
        this.path = path;
        this.expectsOneWrite = expectsOneWrite;
    }

    boolean isOpen() {
        return order != 0 && !ended;
    }
}
