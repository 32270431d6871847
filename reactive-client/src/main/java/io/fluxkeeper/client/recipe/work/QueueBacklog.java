package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.RecipeMeters;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ListedChild;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/** Measures a queue for the client's metrics. The cost grows with the running jobs, but not with the backlog. */
final class QueueBacklog {
    private static final int PAGE_NAMES_MAX = 1_000;

    private QueueBacklog() {}

    static Mono<RecipeMeters.Backlog> of(FluxkeeperClient client, QueueLayout queue) {
        return client.at(queue.claims().value())
                .childNames()
                .collect(Collectors.toSet())
                .flatMap(claimed -> Mono.zip(
                                WorkQueue.count(client, queue.ready()),
                                WorkQueue.count(client, queue.delayed()),
                                WorkQueue.count(client, queue.failed()),
                                age(client, queue, claimed))
                        .map(read -> new RecipeMeters.Backlog(
                                Math.max(0, read.getT1() - claimed.size()), read.getT2(), read.getT3(), read.getT4())));
    }

    private static Mono<Duration> age(FluxkeeperClient client, QueueLayout queue, Set<String> claimed) {
        return client.raw()
                .list(
                        ChildrenSpec.of(queue.ready().value()).pageSize(Math.min(claimed.size() + 1, PAGE_NAMES_MAX)),
                        false)
                .filter(element -> !claimed.contains(element.name()))
                .next()
                .mapNotNull(ListedChild::stat)
                .map(next -> Duration.ofMillis(Math.max(0, WorkQueue.nowMillis() - next.ctime())))
                .defaultIfEmpty(Duration.ZERO);
    }
}
