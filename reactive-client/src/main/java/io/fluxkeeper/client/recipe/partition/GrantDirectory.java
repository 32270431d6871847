package io.fluxkeeper.client.recipe.partition;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The parent of all workers' grant znodes; see {@link Grants}. A grant is named after its worker's znode, followed by a
 * dash and a number.
 *
 * @param workers the parent of the worker znodes
 */
record GrantDirectory(FluxkeeperClient client, ZnodePath workers) {
    private static final int BATCH_ZNODES_MAX = 500;
    private static final int BATCH_CHARACTERS_MAX = 64 << 10;
    private static final int NAME_CHARACTERS_MAX = 44;

    /** How many znodes of a quota the grants leave to further workers and to the application. */
    private static final int HEADROOM_MAX = 100;

    ZnodePath path() {
        return Objects.requireNonNull(workers.parent()).child("grants");
    }

    ZnodePath grant(ZnodePath worker, long number) {
        return path().child(worker.name() + "-" + number);
    }

    private static String workerOf(String grant) {
        int dash = grant.lastIndexOf('-');
        return dash < 0 ? grant : grant.substring(0, dash);
    }

    /** How many grants one transaction creates or deletes. */
    int batchSize() {
        int characters = client.root().value().length() + path().value().length() + NAME_CHARACTERS_MAX;
        return Math.max(1, Math.min(BATCH_ZNODES_MAX, BATCH_CHARACTERS_MAX / characters));
    }

    /** Whether a grant per partition would nearly fill a quota. A quota that cannot be read is noticed only when it is full. */
    Mono<Boolean> isQuotaTight(int partitions) {
        return Flux.fromStream(
                        () -> Stream.iterate(client.root().resolve(path()), at -> !at.isRoot(), ZnodePath::parent))
                .flatMap(at -> client.withoutRoot().admin().quota(at.value()).onErrorComplete())
                .mapNotNull(quota -> quota.limits().hardCount() == null
                        ? null
                        : quota.limits().hardCount() - quota.use().count())
                .reduce(Math::min)
                .flatMap(free -> client.at(path().value())
                        .stat()
                        .map(grants -> free + grants.numChildren())
                        .onErrorComplete()
                        .defaultIfEmpty(free))
                .map(room -> room < partitions + Math.min(partitions, HEADROOM_MAX))
                .defaultIfEmpty(false);
    }

    /** Creates the grants, unless their worker's znode is gone. Idempotent. */
    Mono<Void> create(ZnodePath worker, List<ZnodePath> grants, CreateMode mode) {
        FluxkeeperClient recipe = ClientInternals.forRecipe(client, path());
        MultiBuilder multi = recipe.multi().check(worker.value(), Operation.ANY_VERSION);
        grants.forEach(grant -> multi.create(CreateSpec.of(grant.value()).mode(mode)));
        return multi.run()
                .onErrorResume(
                        failure -> failure instanceof NoNodeException missing
                                && !Integer.valueOf(0).equals(missing.failedOperation()),
                        noDirectory -> Directories.ensure(recipe, path()).then(multi.run()))
                .then()
                .onErrorComplete(NodeExistsException.class);
    }

    /** Deletes the grants that still exist. */
    Mono<Void> delete(List<ZnodePath> grants) {
        if (grants.isEmpty()) {
            return Mono.empty();
        }
        MultiBuilder multi = client.multi();
        grants.forEach(grant -> multi.delete(grant.value(), Operation.ANY_VERSION));
        return multi.run()
                .then()
                .onErrorResume(
                        NoNodeException.class,
                        missing -> Flux.fromIterable(grants)
                                .flatMap(grant -> client.at(grant.value()).delete())
                                .then());
    }

    /** Deletes the grants of workers that are gone. */
    Mono<Void> sweep() {
        return sweepPage(null)
                .expand(this::sweepPage)
                .then()
                .onErrorComplete(NoNodeException.class)
                .retryWhen(Retries.of("removing unused grants from " + path()));
    }

    /**
     * Emits the name to continue after, or nothing at the end. The workers are listed after the grants, because a
     * worker that registered in between would otherwise seem to be gone.
     */
    private Mono<String> sweepPage(@Nullable String after) {
        return client.raw()
                .children(path().value(), after, batchSize(), Freshness.local())
                .map(ServerReply.ChildNames::names)
                .filter(names -> !names.isEmpty())
                .flatMap(names -> client.at(workers.value())
                        .childNames()
                        .collect(Collectors.toSet())
                        .flatMap(live -> deleteOrphans(names, live)));
    }

    private Mono<String> deleteOrphans(List<String> names, Set<String> live) {
        List<ZnodePath> orphans = names.stream()
                .filter(name -> !live.contains(workerOf(name)))
                .map(path()::child)
                .toList();
        String last = names.get(names.size() - 1);
        // A dot sorts directly after a dash, so this skips the remaining grants of a live worker.
        return delete(orphans).thenReturn(live.contains(workerOf(last)) ? workerOf(last) + "." : last);
    }
}
