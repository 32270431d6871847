package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import reactor.core.publisher.Mono;

/**
 * Numbers queue elements so that their names sort in order of arrival. A queue starts with the directory's 32-bit
 * sequence counter, which producers running older releases also use. Before that counter overflows at 2^31, the queue
 * switches permanently to long sequence numbers derived from the zxid.
 */
final class ElementNumbers {
    /**
     * The queue switches to long sequence numbers once the directory's {@code cversion} exceeds this value. The
     * {@code cversion} counts deletes as well as creates, so it reaches this value before the sequence counter
     * overflows.
     */
    private static final int CHILD_CHANGES_MAX = Integer.MAX_VALUE - (1 << 20);
    /**
     * The prefix of a long (zxid-based) sequence number. The prefix sorts after all digits, so elements with long
     * numbers follow elements with 32-bit numbers.
     */
    private static final String LONG_NUMBER = "z";

    private ElementNumbers() {}

    /** Emits the spec of a new element, whose path is the prefix followed by its number. */
    static Mono<CreateSpec> next(FluxkeeperClient client, String prefix) {
        return directory(client, prefix)
                .stat()
                .filter(stat ->
                        stat.dataLength() > 0 || Integer.compareUnsigned(stat.cversion(), CHILD_CHANGES_MAX) > 0)
                .map(stat -> {
                    if (stat.dataLength() == 0) {
                        recordSwitch(client, prefix).subscribe();
                    }
                    return CreateSpec.of(prefix + LONG_NUMBER).withLongNumber();
                })
                .defaultIfEmpty(CreateSpec.of(prefix))
                .map(spec -> spec.mode(CreateMode.PERSISTENT_SEQUENTIAL));
    }

    /**
     * Switches the queue to long sequence numbers if the new element got a negative number. A negative number is the
     * only sign that the 32-bit counter has already overflowed.
     */
    static Mono<Void> check(FluxkeeperClient client, String prefix, ZnodePath created) {
        return created.value().startsWith(prefix + "-") ? recordSwitch(client, prefix) : Mono.empty();
    }

    /**
     * Records the switch to long sequence numbers in the directory's data. The {@code cversion} alone cannot show the
     * switch, because it eventually wraps around. A failure is ignored, because the next put tries again.
     */
    private static Mono<Void> recordSwitch(FluxkeeperClient client, String prefix) {
        return directory(client, prefix)
                .set("long sequence numbers")
                .onErrorComplete()
                .then();
    }

    private static ZnodeHandle directory(FluxkeeperClient client, String prefix) {
        return client.at(prefix.substring(0, prefix.lastIndexOf('/')));
    }
}
