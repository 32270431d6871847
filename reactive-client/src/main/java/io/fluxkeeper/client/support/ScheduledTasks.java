package io.fluxkeeper.client.support;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Scannable;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Finds the subscriber for which Reactor schedules a task. Most tasks are the operators themselves. The others hold their operator
 * in a field: Reactor's lambdas, and the wrappers with which tracing libraries decorate tasks.
 */
final class ScheduledTasks {
    private static final int WRAPPERS_MAX = 4;

    private static final ClassValue<List<Field>> DELEGATES = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Arrays.stream(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .filter(field -> Stream.of(Runnable.class, Subscriber.class, Subscription.class)
                            .anyMatch(kind -> kind.isAssignableFrom(field.getType())))
                    .filter(Field::trySetAccessible)
                    .toList();
        }
    };

    private ScheduledTasks() {}

    /** Returns the context of the task's subscriber, or an empty one. Never throws, because the task may be anybody's. */
    static ContextView contextOf(Runnable task) {
        try {
            CoreSubscriber<?> subscriber = subscriberOf(task, WRAPPERS_MAX);
            return subscriber == null
                    ? Context.empty()
                    : Objects.requireNonNullElse(subscriber.currentContext(), Context.empty());
        } catch (IllegalAccessException | RuntimeException | LinkageError opaque) {
            return Context.empty();
        }
    }

    private static @Nullable CoreSubscriber<?> subscriberOf(@Nullable Object task, int wrappersLeft)
            throws IllegalAccessException {
        if (task instanceof CoreSubscriber<?> subscriber) {
            return subscriber;
        }
        if (task instanceof Scannable source
                && source.scanUnsafe(Scannable.Attr.ACTUAL) instanceof CoreSubscriber<?> subscriber) {
            return subscriber;
        }
        if (task != null && wrappersLeft > 0) {
            for (Field delegate : DELEGATES.get(task.getClass())) {
                CoreSubscriber<?> subscriber = subscriberOf(delegate.get(task), wrappersLeft - 1);
                if (subscriber != null) {
                    return subscriber;
                }
            }
        }
        return null;
    }
}
