package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.spring.leader.LeaderOnly;
import io.fluxkeeper.spring.leader.Leadership;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import reactor.core.publisher.Mono;

/** Tests that leadership outlasts a method's work, whichever thread runs it and however the term ends. */
class LeaderHandoverTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
    private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    private ConfigurableApplicationContext application;
    private Leadership leadership;
    private Jobs jobs;

    static class Jobs {
        @LeaderOnly
        @Async
        void async(Runnable work) {
            work.run();
        }

        @LeaderOnly
        void advised(Runnable work) {
            work.run();
        }

        @LeaderOnly
        Mono<Void> reactive(Runnable work) {
            return Work.blocking(() -> work.run());
        }
    }

    @EnableAsync
    @Import(Jobs.class)
    @ImportAutoConfiguration({TaskExecutionAutoConfiguration.class, AopAutoConfiguration.class})
    static class Application {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor otherThread() {
            MethodInterceptor async = new AsyncExecutionInterceptor(work -> new Thread(work).start());
            MethodInterceptor unrecognizable = call -> async.invoke(call);
            NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(unrecognizable);
            advisor.setMappedName("advised");
            return advisor;
        }
    }

    @AfterEach
    void finishWork() {
        mayReturn.complete(null);
    }

    private void lead(String... properties) {
        application = stage.start(Application.class, properties);
        leadership = application.getBean(Leadership.class);
        jobs = application.getBean(Jobs.class);
        eventually(() -> assertThat(leadership.isLeader()).isTrue());
    }

    private void work() {
        begun.complete(null);
        try {
            mayReturn.get();
        } catch (InterruptedException | ExecutionException stopped) {
            interrupted.complete(null);
            mayReturn.join();
        }
    }

    /** Writes in the application's session first, so that any release that it has sent is visible. */
    private List<String> lockNodes() {
        application.getBean(FluxkeeperClient.class).at("/meanwhile").put("").block();
        return stage.client
                .at("/leaders/shop/default")
                .childNames()
                .onErrorComplete(NoNodeException.class)
                .collectList()
                .block();
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "advised", "reactive"})
    void resigningInterruptsTheWorkAndWaitsForIt(String method) {
        lead();
        switch (method) {
            case "async" -> jobs.async(this::work);
            case "advised" -> jobs.advised(this::work);
            default ->
                jobs.reactive(this::work)
                        .onErrorComplete(CancellationException.class)
                        .subscribe();
        }
        assertThat(begun).succeedsWithin(SOON);
        List<String> held = lockNodes();

        CompletableFuture<Void> resigned =
                leadership.term("default").orElseThrow().resign().toFuture();

        assertThat(interrupted).succeedsWithin(SOON);
        assertThat(lockNodes()).isEqualTo(held);
        assertThat(resigned).isNotDone();
        finishWork();
        assertThat(resigned).succeedsWithin(SOON);
    }

    @Test
    void workThatOutlastsTheShutdownTimeoutKeepsLeadership() {
        lead("fluxkeeper.shutdown-timeout=10ms");
        jobs.advised(this::work);
        assertThat(begun).succeedsWithin(SOON);

        application.stop();

        assertThat(lockNodes()).hasSize(1);
        finishWork();
        eventually(() -> assertThat(lockNodes()).isEmpty());
    }

    @Test
    void awaitTerminationLetsTheWorkFinishAsLeader() {
        lead(
                "spring.task.execution.shutdown.await-termination=true",
                "spring.task.execution.shutdown.await-termination-period=1m");
        jobs.async(this::work);
        assertThat(begun).succeedsWithin(SOON);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(application::close);

        eventually(() -> assertThat(leadership.isRunning()).isFalse());
        assertThat(lockNodes()).hasSize(1);
        assertThat(leadership.isLeader()).isTrue();
        finishWork();
        assertThat(closed).succeedsWithin(SOON);
        assertThat(interrupted).isNotDone();
    }
}
