package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import reactor.core.publisher.Mono;

/**
 * Numbers elements so that their names sort in order of arrival. A directory's 32-bit counter overflows after 2^31
 * elements, so well before that, the queue switches for good to numbers made from the zxid. Until then it uses the
 * counter, to stay in order with producers of earlier releases.
 */
final class ElementNumbers {
    /** A directory's {@code cversion} counts both creates and deletes. */
    private static final int CHILD_CHANGES_MAX = Integer.MAX_VALUE - (1 << 20);
    /** Sorts after every digit, and thus after the elements that the counter numbered. */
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

    /** Switches a queue whose counter has already overflowed, which only a new element's negative number reveals. */
    static Mono<Void> check(FluxkeeperClient client, String prefix, ZnodePath created) {
        return created.value().startsWith(prefix + "-") ? recordSwitch(client, prefix) : Mono.empty();
    }

    /** Uses the directory's data, since cversion wraps around too. The next put repeats a failed write. */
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
