package io.fluxkeeper.spring.leader;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Invokes a {@link LeaderOnly} method only if this instance is the leader. */
final class LeaderOnlyInterceptor implements MethodInterceptor {
    private final Function<Method, Optional<LeaderTask>> leaderTasks;

    /**
     * @param leaderTasks returns the {@link LeaderTask} for a method's election; empty unless this instance is the
     *     leader
     */
    LeaderOnlyInterceptor(Function<Method, Optional<LeaderTask>> leaderTasks) {
        this.leaderTasks = leaderTasks;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Method method = AopUtils.getMostSpecificMethod(
                call.getMethod(), AopUtils.getTargetClass(Objects.requireNonNull(call.getThis())));
        if (method.getReturnType() == void.class) {
            Optional<LeaderTask> leaderTask = leaderTasks.apply(method);
            if (leaderTask.isPresent()) {
                leaderTask.get().run(call);
            }
            return null;
        }
        // Check leadership on every subscription rather than on this call. Spring's scheduler calls a reactive method
        // only once, and then subscribes to the returned publisher again for each scheduled run.
        Flux<Object> work = Flux.defer(() -> proceed((ProxyMethodInvocation) call));
        Mono<LeaderTask> leading = Mono.defer(() -> Mono.justOrEmpty(leaderTasks.apply(method)));
        return method.getReturnType() == Mono.class
                ? leading.flatMap(task -> task.guardSingle(work))
                : leading.flatMapMany(task -> task.guard(work));
    }

    private static Flux<Object> proceed(ProxyMethodInvocation call) {
        try {
            return Flux.from((Publisher<?>) Objects.requireNonNull(
                    call.invocableClone().proceed(), "a reactive @LeaderOnly method must not return null"));
        } catch (Throwable failed) {
            return Flux.error(failed);
        }
    }
}
