package io.fluxkeeper.testing.simulated;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.znode.QuotaLimits;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The queue, the run and the steps that the tests of jobs share. */
final class Jobs {
    static final SharedQueue<Integer> QUEUE = SharedQueue.of("/queue", Integer.class);
    static final Tasks<Integer, Integer> RUN = Tasks.of("/run", Integer.class, Integer.class);
    static final Worker WORKER = Worker.named("a");

    private Jobs() {}

    static void simulate(BiConsumer<SimulatedEnsemble, FluxkeeperClient> scenario) {
        Simulation.peers(1).seed(1).run(ensemble -> scenario.accept(ensemble, ensemble.client()));
    }

    static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    static Mono<Void> fill(FluxkeeperClient client, int count) {
        return Flux.range(0, count).flatMap(n -> QUEUE.put(client, n)).then();
    }

    static Mono<Void> limit(FluxkeeperClient client, String path, long znodes) {
        return client.at(path).put(null).then(client.admin().setQuota(path, new QuotaLimits(null, null, znodes, null)));
    }

    static List<String> logOf(Class<?> source, Runnable action) {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(source);
        lines.start();
        logger.addAppender(lines);
        logger.setAdditive(false);
        try {
            action.run();
        } finally {
            logger.setAdditive(true);
            logger.detachAppender(lines);
        }
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
