package io.fluxkeeper.spring;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import io.fluxkeeper.client.support.Shutdown;
import io.fluxkeeper.spring.leader.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.StringUtils;

/**
 * Places the stages of the clients' {@link Shutdown} in Spring's. Claiming stops when the context begins to close, and all work has
 * stopped before Spring destroys the beans that it uses. The session closes last, because destroy methods may use the client.
 */
final class ShutdownOrder implements ApplicationListener<ContextClosedEvent>, SmartLifecycle, Ordered {
    /** Stops after the web server, so that requests and jobs finish side by side, and before executors and connection factories. */
    private static final int PHASE = DEFAULT_PHASE - 4096;

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final Duration stopMax;
    private volatile boolean running;

    private volatile boolean begun;

    /** Empty until the shutdown begins. */
    private volatile List<Shutdown> shutdowns = List.of();

    ShutdownOrder(ConfigurableApplicationContext context, Duration stopMax) {
        this.context = context;
        this.beans = context.getBeanFactory();
        this.stopMax = stopMax;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (!event.getApplicationContext().equals(context)) {
            return;
        }
        begin();
        if (beans instanceof DefaultSingletonBeanRegistry registry) {
            // Spring destroys the bean first that was registered last.
            registry.registerDisposableBean(ShutdownOrder.class.getName() + ".work", () -> stopWork(registry));
        }
    }

    /** Goes through the same stages if Spring destroys the beans without having announced it. */
    void beforeDestruction(DefaultSingletonBeanRegistry registry) {
        if (!begun) {
            begin();
            stopWork(registry);
        }
    }

    private void begin() {
        begun = true;
        // A client that this context does not close may outlive it.
        shutdowns = Stream.of(
                        singletons(ClientOwner.class, name -> true).map(ClientOwner::client),
                        singletons(FluxkeeperClient.class, this::hasDestroyMethod),
                        singletons(FluxkeeperConnection.class, this::isAutoClosed)
                                .map(FluxkeeperConnection::client))
                .flatMap(clients -> clients)
                .map(client -> ClientInternals.shutdown(client))
                .toList();
        shutdowns.forEach(Shutdown::begin);

        // Spring does not know that the jobs of its executors hold locks of the client's session.
        Stream.of(FluxkeeperClient.class, FluxkeeperConnection.class, Leadership.class)
                .flatMap(this::namesOf)
                .forEach(used ->
                        namesOf(Executor.class).forEach(executor -> beans.registerDependentBean(used, executor)));
    }

    private boolean hasDestroyMethod(String name) {
        return beans.containsBeanDefinition(name)
                && StringUtils.hasLength(beans.getMergedBeanDefinition(name).getDestroyMethodName());
    }

    /** Spring closes an {@link AutoCloseable} unless its destroy method is set to the empty name. */
    private boolean isAutoClosed(String name) {
        return beans.containsBeanDefinition(name)
                && !"".equals(beans.getMergedBeanDefinition(name).getDestroyMethodName());
    }

    private <T> Stream<T> singletons(Class<T> type, Predicate<String> named) {
        return namesOf(type).filter(beans::containsSingleton).filter(named).map(name -> beans.getBean(name, type));
    }

    private Stream<String> namesOf(Class<?> type) {
        return Stream.of(beans.getBeanNamesForType(type, false, false));
    }

    private void stopWork(DefaultSingletonBeanRegistry registry) {
        shutdowns.forEach(Shutdown::awaitJobs);
        namesOf(Executor.class)
                .filter(name -> awaitsJobsWhenDestroyed(registry.getSingleton(name)))
                .forEach(registry::destroySingleton);
        shutdowns.forEach(shutdown -> shutdown.stopWork(stopMax));
    }

    /** The jobs of such an executor keep their locks until then. Spring has already awaited those of a pool that it has stopped. */
    private static boolean awaitsJobsWhenDestroyed(@Nullable Object executor) {
        return executor instanceof SimpleAsyncTaskExecutor
                || executor instanceof ExecutorConfigurationSupport pool && pool.isRunning();
    }

    /** The same event makes Spring's executors reject work, and such failures must not count against a job. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        shutdowns.forEach(Shutdown::awaitConsumers);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
