package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.spring.leader.Leadership;
import java.util.List;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Makes Spring destroy its executors before the client and the elections. An executor awaits its jobs while it is destroyed, and
 * Spring does not know that those jobs hold locks of the client's session.
 */
record ShutdownOrder(ConfigurableListableBeanFactory beans) implements ApplicationListener<ContextClosedEvent> {
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        for (Class<?> type : List.of(FluxkeeperClient.class, Leadership.class)) {
            for (String used : beans.getBeanNamesForType(type, false, false)) {
                for (String executor : beans.getBeanNamesForType(Executor.class, false, false)) {
                    beans.registerDependentBean(used, executor);
                }
            }
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
